// The times for which a task does not run.
#include <doctest/doctest.h>

#include <weir/actors/wait_board.hpp>

using namespace weir;

TEST_CASE("a wait counts while it lasts, and only as what it is") {
  WaitBoard board;
  board.note(100, TaskWait::Credit, 0);
  CHECK(board.look(130).held_back_ns == 30);
  board.note(150, TaskWait::Nothing, 0);
  board.note(200, TaskWait::Input, 0.25);
  board.note(240, TaskWait::Operator, 1);
  const WaitTimes times = board.look(300);
  CHECK(times.held_back_ns == 50);
  CHECK(times.idle_ns == 40);
  CHECK(times.refusing_ns == 60);
  CHECK(times.capacity_used_ns == 70);
}

TEST_CASE("a wait does not shrink when the task read the clock before the reader did") {
  WaitBoard board;
  board.note(100, TaskWait::Credit, 0);
  CHECK(board.look(130).held_back_ns == 30);
  board.note(120, TaskWait::Nothing, 0);
  CHECK(board.look(200).held_back_ns == 30);
}
