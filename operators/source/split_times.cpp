#include <weir/operators/split_times.hpp>

#include <algorithm>

namespace weir {

SplitTimes::SplitTimes(std::optional<Duration> idle_after) : idle_after_(idle_after) {}

Duration SplitTimes::ask_every() const { return std::max(Duration(1), *idle_after_ / 4); }

SplitTimes::Entry* SplitTimes::find(const std::string& name) {
  const auto found = splits_.find(name);
  return found == splits_.end() ? nullptr : &*found;
}

SplitTimes::Entry& SplitTimes::open(const std::string& name, EventTime from, ProcessingTime now) {
  const auto [entry, added] = splits_.try_emplace(name, Split{.greatest = from, .asked = {}, .heard = now});
  if (added) active_.emplace(from, &*entry);
  if (added && name.empty()) ask(*entry, now);
  return *entry;
}

void SplitTimes::close(const std::string& name) {
  const auto entry = splits_.find(name);
  if (entry == splits_.end()) return;
  active_.erase({entry->second.greatest, &*entry});
  splits_.erase(entry);
}

void SplitTimes::ask(Entry& entry, ProcessingTime now) {
  if (!idle_after_) return;
  Split& split = entry.second;
  // Twice the usual gap, since timers are late. The clock may also have been set back.
  if (split.asked) split.silence += std::clamp(now - *split.asked, Duration(0), 2 * ask_every());
  split.asked = now;
}

bool SplitTimes::overdue(const Entry& entry) const {
  const Split& split = entry.second;
  return !split.idle && split.asked && split.silence >= *idle_after_;
}

void SplitTimes::stop_asking(Entry& entry) {
  entry.second.asked.reset();
  entry.second.silence = Duration(0);
}

void SplitTimes::answer(Entry& entry, ProcessingTime now) {
  stop_asking(entry);
  if (entry.first.empty()) ask(entry, now);
  if (std::exchange(entry.second.idle, false)) active_.emplace(entry.second.greatest, &entry);
}

void SplitTimes::advance(Entry& entry, EventTime greatest) {
  if (greatest <= entry.second.greatest) return;
  if (auto place = active_.extract({entry.second.greatest, &entry})) {
    place.value().first = greatest;
    active_.insert(std::move(place));
  }
  entry.second.greatest = greatest;
}

void SplitTimes::make_idle(Entry& entry) {
  if (!std::exchange(entry.second.idle, true)) active_.erase({entry.second.greatest, &entry});
}

void SplitTimes::make_all_idle() {
  for (Entry& entry : splits_) make_idle(entry);
}

bool SplitTimes::find_idle(ProcessingTime now) {
  for (Entry& entry : splits_) {
    if (entry.first.empty()) ask(entry, now);
    if (overdue(entry)) make_idle(entry);
  }
  return active_.empty();
}

}  // namespace weir
