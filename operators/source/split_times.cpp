#include <weir/operators/split_times.hpp>

namespace weir {

SplitTimes::Entry* SplitTimes::find(const std::string& name) {
  const auto found = splits_.find(name);
  return found == splits_.end() ? nullptr : &*found;
}

SplitTimes::Entry& SplitTimes::open(const std::string& name, EventTime from, ProcessingTime now) {
  const auto [entry, added] = splits_.try_emplace(name, Split{.greatest = from, .asked = {}});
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
  if (!entry.second.asked) entry.second.asked = now;
}

void SplitTimes::answer(Entry& entry, ProcessingTime now) {
  entry.second.asked.reset();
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

bool SplitTimes::find_idle(ProcessingTime now, Duration idle_after) {
  for (Entry& entry : splits_) {
    if (entry.second.asked && now >= *entry.second.asked + idle_after) make_idle(entry);
  }
  return active_.empty();
}

}  // namespace weir
