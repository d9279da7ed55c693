#include <weir/connectors/outbox.hpp>

#include <algorithm>

namespace weir {
namespace {

constexpr Duration kLookAgain{50};  // at the marker of another task's lane, which is being published at that moment

Parcel parcel_of(const std::vector<SharedRows>& due) {
  Parcel parcel{due.front()->place.lane, due.front()->place.number - 1, due.back()->place.number, {}};
  for (const SharedRows& staged : due) parcel.rows += staged->rows;
  return parcel;
}

}  // namespace

Outbox::Outbox(OutboxOptions options, OperatorContext& context) : options_(std::move(options)), sink_(context.name()), thread_(context) {
  for (SharedRows& staged : std::exchange(options_.restored, {})) {
    bytes_ += staged->rows.size();
    entries_.push_back({std::move(staged), 1});  // released when the task hears that the restored checkpoint is complete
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
  std::vector<SharedRows> all;
  all.reserve(entries_.size());
  for (const Entry& entry : entries_) all.push_back(entry.staged);
  return all;
}

Outbox::Status Outbox::status() const {
  const auto lock = thread_.lock();
  return {bytes_, thread_.checking(), has_due() ? std::optional(entries_.front().checkpoint) : std::nullopt};
}

/// Publishes over one connection until the task ends.
void Outbox::serve() {
  const std::unique_ptr<Publisher> publisher = options_.connect({thread_.stop(), sink_, lanes()});
  thread_.end_checking();
  if (!status().due) thread_.end_wait();  // otherwise not yet: a server that is full accepts connections
  thread_.wake();
  for (auto due = await_due(); !due.empty(); due = await_due()) {
    if (!await_older_lanes(*publisher, due.front()->place.generation)) return;
    const Parcel parcel = parcel_of(std::exchange(due, {}));
    const std::uint64_t marker = publisher->publish(parcel);
    WEIR_CHECK(marker > parcel.after, "a publisher neither wrote nor found the rows behind", parcel.after);
    remove_published(parcel.lane, marker);
    thread_.answered();
  }
}

std::vector<std::string> Outbox::lanes() const {
  std::vector<std::string> names;
  for (const SharedRows& staged : unpublished()) names.push_back(staged->place.lane);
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
    if (entry.checkpoint > released_) break;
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

void Outbox::remove_published(const std::string& lane, std::uint64_t marker) {
  const auto lock = thread_.lock();
  while (has_due() && entries_.front().staged->place.lane == lane && entries_.front().staged->place.number <= marker) {
    bytes_ -= entries_.front().staged->rows.size();
    entries_.pop_front();
  }
}

}  // namespace weir
