#include <weir/connectors/outbox.hpp>

#include <algorithm>
#include <iterator>

#include <weir/base/mapped.hpp>
#include <weir/connectors/refusals.hpp>

namespace weir {
namespace {

constexpr Duration kLookAgain{50};  // at the marker of another task's lane, which is being published at that moment

}  // namespace

Outbox::Outbox(OutboxOptions options, OperatorContext& context)
    : options_(std::move(options)), sink_(context.name()), published_(options_.published), thread_(context) {
  for (SharedRows& staged : std::exchange(options_.restored, {})) {
    bytes_ += staged->rows.size();
    entries_.push_back({std::move(staged), 1, true});  // released when the task hears that the restored checkpoint is complete
  }
  thread_.start([this] { serve(); });
}

void Outbox::add(StagedRows rows, CheckpointId checkpoint) {
  const auto lock = thread_.lock_despite_failure();
  bytes_ += rows.rows.size();
  entries_.push_back({std::make_shared<const StagedRows>(std::move(rows)), checkpoint});
  if (has_due()) thread_.notify();
}

void Outbox::release(CheckpointId checkpoint) {
  const auto lock = thread_.lock_despite_failure();
  released_ = std::max(released_, checkpoint);
  if (has_due()) thread_.notify();
}

std::vector<SharedRows> Outbox::unpublished() const {
  const auto lock = thread_.lock_despite_failure();
  return mapped(entries_, &Entry::staged);
}

std::vector<RefusedRow> Outbox::take_refused() {
  const auto lock = thread_.lock_despite_failure();
  return std::exchange(refused_, {});
}

Outbox::Snapshot Outbox::snapshot(CheckpointId checkpoint) {
  const auto lock = thread_.lock_despite_failure();
  for (Noted& noted : noted_) noted.needless_from = noted.needless_from.value_or(checkpoint);
  Snapshot held{{}, std::exchange(refused_, {}), published_};
  held.staged.reserve(entries_.size());
  for (const Entry& entry : entries_) held.staged.push_back(entry.staged);
  return held;
}

void Outbox::keep_refusals() {
  const auto lock = thread_.lock_despite_failure();
  for (Entry& entry : entries_) entry.kept = true;
}

Outbox::Status Outbox::status() const {
  const auto lock = thread_.lock();
  return {bytes_, thread_.checking(), has_due() ? std::optional(entries_.front().checkpoint) : std::nullopt, !refused_.empty()};
}

/// Publishes over one connection until the task ends.
void Outbox::serve() {
  const std::unique_ptr<Publisher> publisher = options_.connect({thread_.stop(), sink_, lanes()});
  thread_.show_peer(publisher->peer());
  thread_.end_checking();
  if (!status().due) thread_.end_wait();  // otherwise not yet: a server that is full accepts connections
  thread_.wake();
  if (!looked_) look_for_lost_rows(*publisher);
  while (true) {
    // Wait for older lanes before any rows are due: a marker that the server loses later is never set again.
    const bool has_only_own_rows = options_.others.empty() || lanes().size() == 1;
    if (has_only_own_rows && !await_older_lanes(*publisher, UINT64_MAX)) return;
    std::vector<SharedRows> due = await_due();
    if (due.empty() || !await_older_lanes(*publisher, due.front()->place.generation)) return;
    publish(*publisher, parcel_of(std::exchange(due, {})));
    thread_.answered();
  }
}

/// A publisher notices a marker that has gone back when it continues the lane. These lanes are never continued.
void Outbox::look_for_lost_rows(Publisher& publisher) {
  const auto is_there = [&](const LanePlace& end) { return publisher.has_reached(end.lane, end.number); };
  if (!std::ranges::all_of(options_.published, is_there)) {
    warn_of_lost_rows(sink_, options_.place.empty() ? "the server" : "the server of " + options_.place);
    const auto lock = thread_.lock();
    published_.clear();
  }
  looked_ = true;
}

Parcel Outbox::parcel_of(const std::vector<SharedRows>& due) const {
  const StagedRows& first = *due.front();
  Parcel parcel{first.place.lane, first.place.number - 1, due.back()->place.number, {}, first.layout, options_.errors};
  std::size_t bytes = 0;
  for (const SharedRows& staged : due) bytes += staged->rows.size();
  parcel.rows.reserve(bytes);
  for (const SharedRows& staged : due) parcel.rows += staged->rows;
  const auto lock = thread_.lock();
  for (const Noted& noted : noted_) {
    if (noted.needless_from && *noted.needless_from <= released_) parcel.settled.push_back(noted.after);
  }
  return parcel;
}

void Outbox::publish(Publisher& publisher, const Parcel& parcel) {
  const auto staged_in_lane = [&] {
    std::vector<SharedRows> staged = unpublished();
    std::erase_if(staged, [&](const SharedRows& piece) { return piece->place.lane != parcel.lane; });
    return staged;
  };
  std::uint64_t marker = 0;
  try {
    marker = publisher.publish(parcel);
  } catch (const RowRefused& refused) {
    if (const auto row = refused_row(refused.refusal(), staged_in_lane())) fail_for(*row);
    throw;
  }
  WEIR_CHECK(marker > parcel.after, "a publisher neither wrote nor found the rows after", parcel.after);
  std::vector<RefusedRow> refused;
  if (std::vector<Refusal> refusals = publisher.take_refusals(); !refusals.empty()) {
    std::ranges::sort(refusals, {}, [](const Refusal& refusal) { return std::pair(refusal.after, refusal.offset); });
    const std::vector<SharedRows> staged = staged_in_lane();
    for (const Refusal& refusal : refusals) {
      if (auto row = refusal.after < marker ? refused_row(refusal, staged) : std::nullopt) refused.push_back(*std::move(row));
    }
  }
  remove_published(parcel, marker, std::move(refused));
}

/// Empty when the row is not among the staged ones of its lane: it was given out before, or it came after the restored checkpoint.
std::optional<RefusedRow> Outbox::refused_row(const Refusal& refusal, const std::vector<SharedRows>& staged) const {
  if (refusal.after + 1 < staged.front()->place.number) return std::nullopt;
  std::uint64_t offset = refusal.offset;
  for (const SharedRows& piece : staged) {
    if (piece->place.number <= refusal.after) continue;
    if (offset < piece->rows.size()) {
      const std::string_view row = std::string_view(piece->rows).substr(offset);
      return RefusedRow{options_.place, refusal.column, refusal.reason, options_.describe ? options_.describe(row, piece->layout) : ""};
    }
    offset -= piece->rows.size();
  }
  return std::nullopt;
}

std::vector<std::string> Outbox::lanes() const {
  auto names = mapped(unpublished(), [](const SharedRows& staged) { return staged->place.lane; });
  names.push_back(options_.lane);
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

/// The rows for the next transaction; none when the task ends. The rows of several checkpoints go together when the server is behind.
std::vector<SharedRows> Outbox::await_due() {
  auto lock = thread_.lock();
  if (!thread_.await(lock, [this] { return has_due(); })) return {};
  std::vector<SharedRows> due;
  std::size_t bytes = 0;
  for (const Entry& entry : entries_) {
    bytes += entry.staged->rows.size();
    if (!is_due(entry)) break;
    if (!due.empty() && (bytes > options_.parcel_bytes || entry.staged->place.lane != due.front()->place.lane)) break;
    due.push_back(entry.staged);
  }
  return due;
}

/// False when the task ends. Every task publishes its oldest generation first, so no two wait for each other.
bool Outbox::await_older_lanes(Publisher& publisher, std::uint64_t generation) {
  const auto is_older = [&](const LanePlace& end) { return end.generation < generation; };
  for (const LanePlace& end : options_.others) {
    while (is_older(end) && !publisher.has_reached(end.lane, end.number)) {
      if (!thread_.stop().sleep(kLookAgain)) return false;
    }
  }
  std::erase_if(options_.others, is_older);
  return true;
}

void Outbox::remove_published(const Parcel& parcel, std::uint64_t marker, std::vector<RefusedRow> refused) {
  const auto lock = thread_.lock();
  std::erase_if(noted_, [&](const Noted& noted) { return std::ranges::count(parcel.settled, noted.after) > 0; });
  // Kept rows are the oldest. Rows that wait for no checkpoint are in none.
  if (const Entry& first = entries_.front(); !refused.empty() && !first.kept)
    noted_.push_back({parcel.after, first.checkpoint == 0 ? std::optional<CheckpointId>(0) : std::nullopt});
  std::ranges::move(refused, std::back_inserter(refused_));
  while (has_due() && entries_.front().staged->place.lane == parcel.lane && entries_.front().staged->place.number <= marker) {
    if (!options_.at_once) published_ = {entries_.front().staged->place};
    bytes_ -= entries_.front().staged->rows.size();
    entries_.pop_front();
  }
}

}  // namespace weir
