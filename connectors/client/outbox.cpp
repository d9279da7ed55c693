#include <weir/connectors/outbox.hpp>

#include <algorithm>
#include <iterator>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/block_codec.hpp>
#include <weir/connectors/refusals.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/dataflow/lane_progress.hpp>
#include <weir/dataflow/task_services.hpp>

namespace weir {

Outbox::Outbox(OutboxOptions options, OperatorContext& context)
    : options_(std::move(options)),
      sink_(context.name()),
      group_(CommitGroup::of(context)),
      thread_(group_->thread()),
      progress_(context.task_services().job().lane_progress(sink_)),
      shared_(group_->shared()),
      published_(options_.published) {
  for (SharedRows& staged : std::exchange(options_.restored, {})) {
    // Other rows are released when the task hears that the restored checkpoint is complete.
    const CheckpointId checkpoint = staged->held && options_.whole ? kHeld : 1;
    const bool kept = staged->place.lane != options_.lane;
    push({std::move(staged), checkpoint, kept});
  }
  if (progress_ != nullptr) announce_lanes();
  group_->join(*this);
}

Outbox::~Outbox() { group_->stop(); }

void Outbox::announce_lanes() {
  for (const LanePlace& end : options_.others) progress_->add_restored(end.lane);
  for (const Entry& entry : entries_) progress_->add_restored(entry.staged->place.lane);
  for (const std::string& lane : lanes()) progress_->set_published(lane, 0);
}

void Outbox::push(Entry entry) {
  bytes_ += entry.staged->rows.size();
  if (entry.checkpoint == kHeld) held_bytes_ += entry.staged->rows.size();
  entries_.push_back(std::move(entry));
}

void Outbox::add(StagedRows rows, CheckpointId checkpoint) {
  const auto lock = thread_.lock_despite_failure();
  push({std::make_shared<const StagedRows>(std::move(rows)), checkpoint});
  if (has_due() || must_spill()) thread_.notify();
}

void Outbox::release(CheckpointId checkpoint) {
  const auto lock = thread_.lock_despite_failure();
  shared_.released = std::max(shared_.released, checkpoint);
  if (progress_ != nullptr) progress_->on_complete(checkpoint);
  if (has_due()) thread_.notify();
}

void Outbox::end_transaction(CheckpointId checkpoint, std::size_t buffer_bytes) {
  const auto lock = thread_.lock_despite_failure();
  divide_above(buffer_bytes);
  assign_held(checkpoint);
  divides_ = false;
  spill_bytes_.reset();
}

void Outbox::continue_transaction(CheckpointId checkpoint, std::size_t buffer_bytes) {
  start_spilling(buffer_bytes);  // otherwise every checkpoint would store the held rows again
  const auto lock = thread_.lock_despite_failure();
  divide_above(buffer_bytes / 2);
  if (divides_) assign_held(checkpoint);
}

void Outbox::start_spilling(std::size_t buffer_bytes) {
  const auto lock = thread_.lock_despite_failure();
  spill_bytes_ = std::min(options_.parcel_bytes, buffer_bytes / 4);
  if (must_spill()) thread_.notify();
}

void Outbox::divide_above(std::size_t limit_bytes) {
  if (shared_.can_spill || held_bytes_ <= limit_bytes || std::exchange(divides_, true)) return;
  warn(sink_, "an initial snapshot or a source transaction has more than " + bytes_text(limit_bytes) +
                  " of rows for this sink, so it is published in several transactions, and readers may see a part of it");
}

void Outbox::assign_held(CheckpointId checkpoint) {
  for (auto entry = entries_.rbegin(); entry != entries_.rend() && entry->checkpoint == kHeld; ++entry) {
    entry->checkpoint = checkpoint;
    entry->divisible = divides_;
  }
  held_bytes_ = 0;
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
  for (Entry& entry : entries_) entry.stored_in = checkpoint;
  for (Noted& noted : noted_) noted.needless_from = noted.needless_from.value_or(checkpoint);
  return {mapped(entries_, &Entry::staged), std::exchange(refused_, {}), published_,
          static_cast<std::size_t>(std::ranges::count(entries_, kHeld, &Entry::checkpoint))};
}

void Outbox::keep_refusals() {
  const auto lock = thread_.lock_despite_failure();
  for (Entry& entry : entries_) entry.kept = true;
}

Outbox::Status Outbox::status() const {
  const auto lock = thread_.lock_despite_failure();
  if (group_->is_serving(*this)) thread_.throw_failure();
  return {.bytes = bytes_,
          .checking = thread_.checking(),
          .due = has_due() ? std::optional(entries_.front().checkpoint) : std::nullopt,
          .has_refused = !refused_.empty(),
          .held_bytes = held_bytes_,
          .empty = entries_.empty(),
          .makes_room = has_due() || must_spill()};
}

std::vector<std::string> Outbox::lanes() const {
  auto names = mapped(unpublished(), [](const SharedRows& staged) { return staged->place.lane; });
  names.push_back(options_.lane);
  names.erase(std::unique(names.begin(), names.end()), names.end());
  return names;
}

std::vector<SharedRows> Outbox::rows_to_spill() const {
  const auto lock = thread_.lock();
  std::vector<SharedRows> held;
  if (!must_spill()) return held;
  for (const Entry& entry : entries_) {
    if (entry.checkpoint == kHeld && entry.staged->spilled == 0) held.push_back(entry.staged);
  }
  return held;
}

/// The pieces may have been assigned to a checkpoint meanwhile, but then all to the same one.
bool Outbox::replace_by_spilled(std::span<const SharedRows> pieces) {
  const auto lock = thread_.lock();
  const auto first = std::ranges::find(entries_, pieces.front(), &Entry::staged);
  const bool begins = first == entries_.begin() || std::prev(first)->staged->spilled == 0;
  for (const SharedRows& piece : pieces) {
    bytes_ -= piece->rows.size();
    if (first->checkpoint == kHeld) held_bytes_ -= piece->rows.size();
  }
  first->staged = std::make_shared<const StagedRows>(StagedRows{pieces.back()->place, {}, pieces.back()->layout, pieces.size()});
  entries_.erase(first + 1, first + std::ssize(pieces));
  return begins;
}

/// The refusals are among the oldest entries. Other tasks need them only if this task has already taken its snapshot with these entries.
void Outbox::report_refusals(const std::string& lane, const std::vector<Refusal>& refusals) {
  if (progress_ == nullptr || refusals.empty() || entries_.front().stored_in <= shared_.released) return;
  progress_->add_note(lane, entries_.front().stored_in, compress_block(BlockCodec::Zstandard, note_of(refusals)));
}

void Outbox::remove_published(const LaneRange& range, std::vector<RefusedRow> refused) {
  if (progress_ != nullptr) progress_->set_published(range.lane, range.number);
  // Kept rows are the oldest. Rows that wait for no checkpoint are in none.
  if (const Entry& first = entries_.front(); !refused.empty() && !first.kept)
    noted_.push_back({range, first.checkpoint == 0 ? std::optional<CheckpointId>(0) : std::nullopt});
  std::ranges::move(refused, std::back_inserter(refused_));
  while (has_due() && entries_.front().staged->is_within(range)) {
    if (!options_.at_once) published_ = {entries_.front().staged->place};
    bytes_ -= entries_.front().staged->rows.size();
    entries_.pop_front();
  }
}

}  // namespace weir
