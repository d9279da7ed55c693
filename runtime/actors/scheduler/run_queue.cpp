#include <weir/actors/run_queue.hpp>

#include <algorithm>
#include <utility>

namespace weir {

void RunQueue::aim_at(Aim aim) {
  const std::lock_guard lock(mutex_);
  aim_ = aim;
}

bool RunQueue::shares_threads() const { return aim_ == Aim::Economy && loads_.has_dominant_actor() && stand_ins_ == 0; }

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
    // It keeps its thread, and with that its cache, unless another actor needs that thread.
    if (entries_.size() <= (shares_threads() ? 0 : idle_threads_)) return entries_.push_front({actor, {}});
  }
  hand_on(actor);
}

void RunQueue::put_first(Actor actor) {
  const std::lock_guard lock(mutex_);
  entries_.push_front({actor, {}});
}

RunQueue::Actor RunQueue::take() { return take({.is_open = true}); }

RunQueue::Actor RunQueue::take(const StandInPlace& place) {
  std::unique_lock lock(mutex_);
  for (auto next = entries_.begin(); place.is_open;) {
    if (next != entries_.end()) return begin_turn(next);
    ++idle_threads_;
    wait(lock);
    --idle_threads_;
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
