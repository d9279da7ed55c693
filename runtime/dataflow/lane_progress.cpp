#include <weir/dataflow/lane_progress.hpp>

#include <algorithm>
#include <utility>

namespace weir {

void LaneProgress::add_restored(const std::string& lane) {
  const std::lock_guard lock(mutex_);
  restored_.insert(lane);
}

void LaneProgress::set_published(const std::string& lane, std::uint64_t number) {
  const std::lock_guard lock(mutex_);
  own_[lane].published = number;
}

void LaneProgress::ask(const std::string& lane, std::uint64_t number) {
  const std::lock_guard lock(mutex_);
  if (answers_[lane] < number) unsent_.wanted[lane] = number;
}

bool LaneProgress::has_reached(const std::string& lane, std::uint64_t number) const {
  const std::lock_guard lock(mutex_);
  const auto answer = answers_.find(lane);
  return answer != answers_.end() && answer->second >= number;
}

void LaneProgress::receive(const LaneNotice& notice, ProcessingTime now) {
  const std::lock_guard lock(mutex_);
  for (const auto& [lane, number] : notice.published) {
    if (restored_.contains(lane)) answers_[lane] = std::max(answers_[lane], number);
  }
  for (const auto& [lane, number] : notice.wanted) {
    if (notice.attempt < unsent_.attempt && !restored_.contains(lane)) unsent_.published[lane] = number;
    const auto own = own_.find(lane);
    if (own == own_.end() || now < own->second.quiet_until) continue;
    own->second.wanted = own->second.wanted == 0 ? number : std::min(own->second.wanted, number);
  }
}

LaneNotice LaneProgress::take_notice(ProcessingTime now) {
  const std::lock_guard lock(mutex_);
  for (auto& [lane, own] : own_) {
    if (own.wanted == 0 || own.published < own.wanted) continue;
    unsent_.published[lane] = own.published;
    own.wanted = 0;
    own.quiet_until = now + kAnswerInterval;
  }
  return unsent_.empty() ? LaneNotice() : std::exchange(unsent_, {unsent_.sink, unsent_.attempt});
}

}  // namespace weir
