#include <weir/operators/firing_progress.hpp>

#include <algorithm>

#include <weir/base/text.hpp>
#include <weir/operators/window_grid.hpp>

namespace weir {

void FiringProgress::open(OperatorContext& context) {
  stored_ = &context.state().list<FiredUpTo>("fired", ChunkKind::Union);
  ownership_ = context.state().scope().ownership;
  read();
}

void FiringProgress::read() {
  restored_.clear();
  last_forgotten_ = EventTime::min();
  for (FiredUpTo row : *stored_) {
    // Earlier releases stored the final watermark, which would close all windows of a job that is resumed after the end of its input.
    if (row.fired_before >= WindowGrid::clamp(EventTime::max())) continue;
    row.first_group = std::max<std::uint32_t>(row.first_group, ownership_.range.first);
    row.end_group = std::min<std::uint32_t>(row.end_group, ownership_.range.end);
    if (row.first_group >= row.end_group) continue;
    restored_.push_back(row);
    last_forgotten_ = std::max(last_forgotten_, row.forgotten);
  }
}

std::optional<EventTime> FiringProgress::resumed() const {
  std::optional<EventTime> least;
  for (const FiredUpTo& row : restored_) least = least ? std::min(*least, row.fired_before) : row.fired_before;
  return least;
}

EventTime FiringProgress::furthest() const {
  EventTime most = EventTime::min();
  for (const FiredUpTo& row : restored_) most = std::max(most, row.order > 0 ? row.fired_before + Duration(1) : row.fired_before);
  return most;
}

EventTime FiringProgress::first_unfired(std::uint32_t order) const {
  EventTime first = EventTime::min();
  const KeyGroup group = key_group_of(std::uint64_t{order} << 32, ownership_.groups);
  for (const FiredUpTo& row : restored_) {
    if (group < row.first_group || group >= row.end_group) continue;
    first = std::max(first, order < row.order ? row.fired_before + Duration(1) : row.fired_before);
  }
  return first;
}

EventTime FiringProgress::forgotten_until(std::uint64_t key_hash) const {
  const KeyGroup group = key_group_of(key_hash, ownership_.groups);
  EventTime until = EventTime::min();
  for (const FiredUpTo& row : restored_) {
    if (row.first_group <= group && group < row.end_group) until = std::max(until, row.forgotten);
  }
  return until;
}

void FiringProgress::save(EventTime fired_before, std::uint32_t order, EventTime forgotten) {
  std::erase_if(restored_, [&](const FiredUpTo& row) { return row.fired_before < fired_before && row.forgotten <= forgotten; });
  *stored_ = restored_;
  for (FiredUpTo& row : *stored_) {
    // A row that is kept only for its `forgotten` time must not hold back the next restore.
    if (row.fired_before < fired_before) row = {row.first_group, row.end_group, fired_before, 0, row.forgotten};
  }
  stored_->push_back({ownership_.range.first, ownership_.range.end, fired_before, order, forgotten});
}

void declare_lateness(OperatorContext& context, Duration lateness) {
  context.state().setting("allowed lateness", to_text(lateness), "the change fires no window again, and dropped windows stay closed");
}

}  // namespace weir
