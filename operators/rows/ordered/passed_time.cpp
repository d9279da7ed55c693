#include <weir/rows/passed_time.hpp>

#include <algorithm>

namespace weir::rows {
namespace {

constexpr std::uint32_t kPortOfLateRows = 1;  // only for the metric; nothing is connected to it

}  // namespace

void PassedTime::open(OperatorContext& context) {
  metrics_ = context.metrics();
  if (metrics_ != nullptr) metrics_->mark_late(kPortOfLateRows);
  ownership_ = context.state().scope().ownership;
  stored_ = &context.state().list<std::vector<std::int64_t>>("passed", ChunkKind::Union);
  read();
}

void PassedTime::read() {
  restored_.clear();
  furthest_restored_ = EventTime::min().ms;
  for (const std::vector<std::int64_t>& item : *stored_) {
    const KeyGroupRange range{std::max(static_cast<KeyGroup>(item.at(0)), ownership_.range.first),
                              std::min(static_cast<KeyGroup>(item.at(1)), ownership_.range.end)};
    if (range.first >= range.end) continue;
    restored_.push_back({range, item.at(2)});
    furthest_restored_ = std::max(furthest_restored_, item.at(2));
  }
}

void PassedTime::save() {
  std::erase_if(restored_, [&](const Groups& groups) { return groups.passed <= passed_; });
  stored_->assign(1, {ownership_.range.first, ownership_.range.end, passed_});
  for (const Groups& groups : restored_) stored_->push_back({groups.range.first, groups.range.end, groups.passed});
}

void PassedTime::advance(EventTime watermark) {
  if (watermark != EventTime::max()) passed_ = std::max(passed_, watermark.ms);
}

bool PassedTime::had_passed(std::int64_t time, std::uint64_t hash) const {
  const KeyGroup group = key_group_of(hash, ownership_.groups);
  return std::ranges::any_of(restored_, [&](const Groups& groups) { return groups.range.contains(group) && time <= groups.passed; });
}

void PassedTime::count_late(std::size_t rows, std::int64_t earliest) {
  if (rows == 0 || metrics_ == nullptr) return;
  metrics_->drop_late(kPortOfLateRows, rows);
  metrics_->count_lateness({earliest}, {passed_});
}

}  // namespace weir::rows
