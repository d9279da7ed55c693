// Which thread an actor waits for.
#include <doctest/doctest.h>

#include <array>
#include <atomic>
#include <semaphore>
#include <thread>

#include <weir/actors/run_queue.hpp>

using namespace weir;
using namespace std::chrono_literals;

namespace run_queue_test {

/// The queue never looks into an actor.
std::array<char, 16> places;
RunQueue::Actor actor(std::size_t number) { return reinterpret_cast<RunQueue::Actor>(&places.at(number)); }
std::size_t number_of(RunQueue::Actor one) { return static_cast<std::size_t>(reinterpret_cast<char*>(one) - places.data()); }

/// Actors take turns of these lengths on one thread, for three periods.
bool has_dominant_actor(std::initializer_list<std::chrono::microseconds> turns, std::chrono::microseconds pause = {}) {
  ActorLoads loads;
  for (ActorLoads::Time now; now < ActorLoads::Time(3 * ActorLoads::kPeriod); now += pause) {
    for (std::size_t number = 0; const auto length : turns) {
      loads.begin_turn(actor(number), now);
      loads.end_turn(actor(number++), now += length);
    }
  }
  return loads.has_dominant_actor();
}

/// Calls `step` until the queue has had the time to measure its loads.
void for_three_periods(const auto& step) {
  for (const auto end = std::chrono::steady_clock::now() + 3 * ActorLoads::kPeriod; std::chrono::steady_clock::now() < end;) step();
}

}  // namespace run_queue_test

TEST_CASE("an actor is dominant while it is busy and the others together have much less to do") {
  using run_queue_test::has_dominant_actor;
  CHECK(has_dominant_actor({600us, 150us}, 200us));
  CHECK(has_dominant_actor({600us, 100us, 100us, 100us}, 200us));
  CHECK_FALSE(has_dominant_actor({600us, 500us}));
  CHECK_FALSE(has_dominant_actor({600us, 150us, 150us, 150us}, 130us));
  CHECK_FALSE(has_dominant_actor({600us, 10us}, 1000us));
}

TEST_CASE("actors that never pause get a second thread if it raises their throughput by a quarter") {
  using run_queue_test::has_dominant_actor;
  CHECK(has_dominant_actor({600us, 100us}));
  CHECK_FALSE(has_dominant_actor({600us, 200us}));
  CHECK_FALSE(has_dominant_actor({600us, 100us, 100us}));
}

TEST_CASE("a turn counts while it lasts, and a pause ends the dominance") {
  using run_queue_test::actor;
  ActorLoads loads;
  ActorLoads::Time now;
  loads.begin_turn(actor(0), now);
  for (int turn = 0; turn < 50; ++turn) {
    loads.begin_turn(actor(1), now += 900us);
    loads.end_turn(actor(1), now += 100us);
  }
  CHECK(loads.has_dominant_actor());
  loads.end_turn(actor(0), now);
  loads.begin_turn(actor(1), now + 1s);
  CHECK_FALSE(loads.has_dominant_actor());
}

TEST_CASE("an idle thread runs the actors that wait for a sender whose turn never ends") {
  using namespace run_queue_test;
  RunQueue queue;
  queue.aim_at(RunQueue::Aim::Economy);
  queue.add(actor(0));
  REQUIRE(queue.take() == actor(0));
  std::counting_semaphore ran(0);
  std::size_t turns = 0;
  std::thread idle([&] {
    for (; queue.take() == actor(1); ++turns) {
      queue.end_turn(actor(1));
      ran.release();
    }
  });
  std::size_t sent = 0;
  for_three_periods([&] {
    queue.hand_on(actor(1));
    ++sent;
    ran.acquire();
  });
  queue.add(actor(2));
  idle.join();
  CHECK(turns == sent);
}

TEST_CASE("every actor gets as many turns as it was queued, while stand-ins come and go") {
  using namespace run_queue_test;
  RunQueue queue;
  queue.aim_at(RunQueue::Aim::Economy);
  std::atomic<std::size_t> queued = 0;
  std::atomic<std::size_t> turns = 0;
  std::counting_semaphore chains_ended(0);
  // Actor 1 ends a thread. Each of a higher number wakes the next lower one, down to 2.
  const auto run = [&](const RunQueue::StandInPlace& place) {
    for (RunQueue::Actor next; (next = queue.take(place)) != nullptr && next != actor(1); ++turns) {
      const std::size_t number = number_of(next);
      if (number > 2 && number % 3 != 0) queue.hand_on(actor(number - 1));
      queue.end_turn(next);
      if (number > 2 && number % 3 == 0) queue.put_back(actor(number - 1));
      if (number == 2) chains_ended.release();
    }
  };
  queue.add(actor(0));
  REQUIRE(queue.take() == actor(0));
  const RunQueue::StandInPlace always{.is_open = true};
  std::array threads{std::thread(run, always), std::thread(run, always), std::thread(run, always)};
  std::size_t round = 0;
  for_three_periods([&] {
    RunQueue::StandInPlace place;
    if (++round % 3 == 0) queue.open(place);
    const bool has_stand_in = place.is_open;
    std::thread stand_in(run, std::cref(place));
    const std::size_t first = 2 + round % (places.size() - 2);
    queued += first - 1;
    queue.hand_on(actor(first));
    if (has_stand_in) queue.close(place);
    chains_ended.acquire();
    stand_in.join();
  });
  for (std::size_t i = 0; i < threads.size(); ++i) queue.add(actor(1));
  for (std::thread& thread : threads) thread.join();
  CHECK(turns == queued);
  CHECK(queue.take_all().empty());
}
