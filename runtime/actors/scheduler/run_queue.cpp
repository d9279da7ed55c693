#include <weir/actors/run_queue.hpp>

#include <algorithm>
#include <ctime>
#include <utility>

namespace weir {

void RunQueue::aim_at(Aim aim) {
  const std::lock_guard lock(mutex_);
  aim_ = aim;
}

void RunQueue::count_read(std::uint64_t records) {
  const std::lock_guard lock(mutex_);
  records_read_ += records;
  if (aim_ != Aim::Economy || (!trial_.is_running() && !loads_.has_work_to_spread())) return;
  const Clock::time_point now = Clock::now();
  if (now < trial_.due()) return;
  const std::chrono::duration<std::clock_t, std::ratio<1, CLOCKS_PER_SEC>> processor(std::clock());
  trial_.advance({now, processor, records_read_});
}

bool RunQueue::shares_threads() const {
  if (aim_ != Aim::Economy || stand_ins_ > 0) return false;
  const bool spreads = trial_.placement() == SpreadingTrial::Placement::Spread;
  // Only a source advances a trial, and the sources may have paused or ended.
  if (trial_.is_running() && Clock::now() < trial_.due() + ActorLoads::kPeriod) return !spreads;
  return loads_.has_dominant_actor() && !(spreads && loads_.has_work_to_spread());
}

void RunQueue::add(Actor actor) {
  const std::lock_guard lock(mutex_);
  entries_.push_back({actor, {}});
  changed_.notify_one();
}

void RunQueue::hand_on(Actor actor) {
  const std::lock_guard lock(mutex_);
  const bool may_wait = shares_threads();
  entries_.push_back({actor, may_wait ? Clock::now() + kPatience : Clock::time_point()});
  was_handed_on_ |= may_wait;
  if (!may_wait || !is_watched_) changed_.notify_one();
}

void RunQueue::put_back(Actor actor) {
  {
    const std::lock_guard lock(mutex_);
    if (entries_.empty()) return entries_.push_back({actor, {}});  // it keeps its thread, and with that its cache
  }
  hand_on(actor);
}

RunQueue::Actor RunQueue::take() { return take({.is_open = true}); }

RunQueue::Actor RunQueue::take(const StandInPlace& place) {
  std::unique_lock lock(mutex_);
  for (auto next = entries_.begin(); place.is_open;) {
    if (next != entries_.end()) return begin_turn(next);
    wait(lock);
    next = std::ranges::find_if(entries_, [now = Clock::now()](const Entry& entry) { return entry.due <= now; });
  }
  if (!entries_.empty()) changed_.notify_one();  // this thread may have been woken for them, or have watched them
  return nullptr;
}

void RunQueue::wait(std::unique_lock<std::mutex>& lock) {
  if (is_watched_ || (entries_.empty() && !was_handed_on_)) return changed_.wait(lock);
  is_watched_ = true;
  was_handed_on_ = false;
  changed_.wait_until(lock, entries_.empty() ? Clock::now() + kPatience : entries_.front().due);
  is_watched_ = false;
}

RunQueue::Actor RunQueue::begin_turn(const std::deque<Entry>::iterator& entry) {
  Actor actor = entry->actor;
  entries_.erase(entry);
  if (!entries_.empty() && !is_watched_) changed_.notify_one();
  loads_.begin_turn(actor, Clock::now());
  return actor;
}

void RunQueue::end_turn(Actor actor) {
  const std::lock_guard lock(mutex_);
  loads_.end_turn(actor, Clock::now());
}

void RunQueue::open(StandInPlace& place) {
  const std::lock_guard lock(mutex_);
  place.is_open = true;
  ++stand_ins_;
}

void RunQueue::close(StandInPlace& place) {
  const std::lock_guard lock(mutex_);
  place.is_open = false;
  --stand_ins_;
  changed_.notify_all();
}

std::vector<RunQueue::Actor> RunQueue::take_all() {
  const std::lock_guard lock(mutex_);
  std::vector<Actor> actors;
  for (const Entry& entry : std::exchange(entries_, {})) actors.push_back(entry.actor);
  return actors;
}

}  // namespace weir
