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

void LaneProgress::add_note(const std::string& lane, CheckpointId checkpoint, std::string note) {
  const std::lock_guard lock(mutex_);
  own_[lane].notes.emplace(checkpoint, std::move(note));
}

void LaneProgress::on_complete(CheckpointId checkpoint) {
  const std::lock_guard lock(mutex_);
  for (auto& [lane, own] : own_) own.notes.erase(own.notes.begin(), own.notes.upper_bound(checkpoint));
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

std::vector<std::string> LaneProgress::received_notes(const std::string& lane) const {
  const std::lock_guard lock(mutex_);
  const auto notes = received_notes_.find(lane);
  return notes != received_notes_.end() ? notes->second : std::vector<std::string>();
}

void LaneProgress::receive(const LaneNotice& notice, ProcessingTime now) {
  const std::lock_guard lock(mutex_);
  for (const auto& [lane, number] : notice.published) {
    if (!restored_.contains(lane) || number <= answers_[lane]) continue;
    answers_[lane] = number;
    if (notice.notes.contains(lane)) received_notes_[lane] = notice.notes.at(lane);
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
    for (const auto& [checkpoint, note] : own.notes) unsent_.notes[lane].push_back(note);
    own.wanted = 0;
    own.quiet_until = now + kAnswerInterval;
  }
  return unsent_.empty() ? LaneNotice() : std::exchange(unsent_, {unsent_.sink, unsent_.attempt});
}

}  // namespace weir
