// What a task shows of its load: the times for which it does not run, and the keys that it sends.
#include <doctest/doctest.h>

#include <numeric>

#include <weir/actors/job_board.hpp>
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

TEST_CASE("a hot key has its true share of the records at any rate") {
  for (const std::uint32_t scale : {1U, 1000U}) {
    KeyLoadBoard board;
    std::vector<std::uint64_t> bins;
    for (std::uint32_t look = 0; look < 1000; ++look) {
      std::vector<std::uint32_t> sent(128);
      sent[7] = 3 * scale;
      sent[8 + look % 120] = 2 * scale;
      board.add(1, sent);
      bins = board.look().at(1);
    }
    CHECK(static_cast<double>(bins[7]) / std::accumulate(bins.begin(), bins.end(), 0.0) == doctest::Approx(0.6).epsilon(0.01));
  }
}
