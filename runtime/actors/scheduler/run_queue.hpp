// The queue of runnable actors, which all scheduler threads share.
//
// Passing a batch to another core costs a wake-up and cache misses. If one task has most of the work, a second thread gains little for that
// cost. So while one actor is dominant (actor_loads.hpp), an actor that receives a message may wait for the sender's thread, as with
// Tokio's LIFO slot or Go's runnext. That thread may block in user code, so one idle thread takes any actor that has waited for kPatience.
//
// Does not own the actors. Thread-safe.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <mutex>
#include <vector>

#include <caf/fwd.hpp>

#include <weir/actors/actor_loads.hpp>

namespace weir {

class RunQueue {
 public:
  using Actor = caf::resumable*;
  enum class Aim : std::uint8_t {
    Speed,    // every actor gets an idle thread at once
    Economy,  // actors may wait for the sender's thread, as described above
  };

  /// Longer than most tasks take to use up their credit.
  static constexpr std::chrono::milliseconds kPatience{2};

  void aim_at(Aim aim);

  /// Enqueues the actor, and wakes a thread for it.
  void add(Actor actor);
  /// Enqueues the actor from within another actor's turn.
  void hand_on(Actor actor);
  /// Enqueues the actor again after its own turn. The calling thread must call take() next.
  void put_back(Actor actor);
  /// The same, and the actor goes before all others.
  void put_first(Actor actor);

  /// Blocks until there is an actor, whose turn then begins.
  Actor take();
  void end_turn(Actor actor);

  /// Registers a thread that runs actors while another blocks within a turn (stand_in.hpp). Meanwhile no actor waits for its sender.
  struct StandInPlace {
    bool is_open = false;  // guarded by the queue
  };
  void open(StandInPlace& place);
  void close(StandInPlace& place);
  /// Returns null once the place is closed.
  Actor take(const StandInPlace& place);

  /// Call it after all threads have ended.
  std::vector<Actor> take_all();

 private:
  using Clock = std::chrono::steady_clock;
  struct Entry {
    Actor actor;
    Clock::time_point due;  // when an idle thread may take it
  };

  bool shares_threads() const;
  Actor begin_turn(const std::deque<Entry>::iterator& entry);
  void wait(std::unique_lock<std::mutex>& lock);

  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<Entry> entries_;
  ActorLoads loads_;
  Aim aim_ = Aim::Speed;
  int stand_ins_ = 0;
  std::size_t idle_threads_ = 0;
  bool is_watched_ = false;     // an idle thread will look again within kPatience
  bool was_handed_on_ = false;  // since the last timed wait began
};

}  // namespace weir
