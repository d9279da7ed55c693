#include <doctest/doctest.h>

#include <weir/dataflow/lane_progress.hpp>

using namespace weir;

namespace {

/// Two tasks of attempt 2, restored from a checkpoint in which the lane "old" ends at number 7.
struct RestoredTasks {
  RestoredTasks() {
    for (LaneProgress* task : {&holder, &waiter}) task->add_restored("old");
    holder.set_published("old", 0);
  }

  void ask(LaneProgress& task) {
    waiter.ask("old", 7);
    task.receive(waiter.take_notice(now), now);
  }
  bool is_released_by(LaneProgress& task) {
    waiter.receive(task.take_notice(now), now);
    return waiter.has_reached("old", 7);
  }

  LaneProgress holder{"sink", 2};
  LaneProgress waiter{"sink", 2};
  ProcessingTime now{1000};
};

}  // namespace

TEST_CASE_FIXTURE(RestoredTasks, "a question about a lane is answered when its last restored row is published") {
  ask(holder);
  holder.set_published("old", 6);
  CHECK_FALSE(is_released_by(holder));
  holder.set_published("old", 7);
  CHECK(is_released_by(holder));
  waiter.ask("old", 7);
  CHECK(waiter.take_notice(now).empty());
  CHECK(holder.take_notice(now).empty());
}

TEST_CASE_FIXTURE(RestoredTasks, "a lost answer is repeated, but simultaneous questions share one") {
  holder.set_published("old", 7);
  ask(holder);
  CHECK_FALSE(holder.take_notice(now).empty());
  ask(holder);
  CHECK_FALSE(is_released_by(holder));
  now = now + LaneProgress::kAnswerInterval;
  ask(holder);
  CHECK(is_released_by(holder));
}

TEST_CASE_FIXTURE(RestoredTasks, "only a task from a later checkpoint without the lane answers for a retired task") {
  LaneProgress earlier("sink", 1);
  LaneProgress later_with_lane("sink", 3);
  later_with_lane.add_restored("old");
  LaneProgress later("sink", 3);
  for (LaneProgress* task : {&earlier, &later_with_lane, &later}) {
    ask(*task);
    CHECK(is_released_by(*task) == (task == &later));
  }
}

TEST_CASE_FIXTURE(RestoredTasks, "an answer carries the notes for checkpoints that are still in progress") {
  holder.add_note("old", 4, "obsolete");
  holder.add_note("old", 5, "first");
  holder.add_note("old", 5, "second");
  holder.set_published("old", 7);
  holder.on_complete(4);
  ask(holder);
  REQUIRE(is_released_by(holder));
  CHECK(waiter.received_notes("old") == std::vector<std::string>{"first", "second"});
}
