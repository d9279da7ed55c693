// The actors that have messages and wait for a thread, in one queue for all threads.
//
// A batch that goes to another core costs a wake-up, and its records travel from one cache to the other. Where one task has most of the work,
// a second thread wins little time for much work. So while one actor is dominant (actor_loads.hpp), an actor that gets a message from another
// one may wait for the sender's thread, as in Tokio's LIFO slot or Go's runnext. That thread may be held up in user code, so one idle thread
// watches, and takes whatever has waited for kPatience.
//
// Owns no actor. All functions are for any thread.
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
    Economy,  // as above
  };

  /// Longer than most tasks take to use up their credit.
  static constexpr std::chrono::milliseconds kPatience{2};

  void aim_at(Aim aim);

  /// Wakes a thread for it.
  void add(Actor actor);
  /// From within another actor's turn.
  void hand_on(Actor actor);
  /// After its own turn, by a thread that calls take() next.
  void put_back(Actor actor);

  /// Blocks until there is an actor, whose turn then begins.
  Actor take();
  void end_turn(Actor actor);

  /// A thread that runs actors while another one waits within a turn (stand_in.hpp). Nothing is left for the sender's thread meanwhile.
  struct StandInPlace {
    bool is_open = false;  // guarded by the queue
  };
  void open(StandInPlace& place);
  void close(StandInPlace& place);
  /// Null once the place is closed.
  Actor take(const StandInPlace& place);

  /// When all threads have ended.
  std::vector<Actor> take_all();

 private:
  using Clock = std::chrono::steady_clock;
  struct Entry {
    Actor actor;
    Clock::time_point due;  // for a thread that was idle
  };

  Actor begin_turn(const std::deque<Entry>::iterator& entry);
  void wait(std::unique_lock<std::mutex>& lock);

  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<Entry> entries_;
  ActorLoads loads_;
  Aim aim_ = Aim::Speed;
  int stand_ins_ = 0;
  bool is_watched_ = false;     // an idle thread will look again within kPatience
  bool was_handed_on_ = false;  // since the watch began
};

}  // namespace weir
