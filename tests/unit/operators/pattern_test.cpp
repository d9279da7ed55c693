#include <weir/operators/find_pattern.hpp>

#include <doctest/doctest.h>

#include "support/printed_errors.hpp"
#include "support/task_harness.hpp"

namespace weir::testing {
namespace {

using Move = std::pair<std::int64_t, std::string>;  // whose, and what
using Moves = Pattern<Move>;

std::function<bool(const Move&)> is(const std::string& what) {
  return [what](const Move& move) { return move.second == what; };
}
Moves a_then_b() { return Moves::begin("a").where(is("a")).followed_by("b").where(is("b")); }
std::int64_t whose(const Match<Move>& match) { return match.first("a").first; }

/// Matches on port 0, late records on 1, timeouts on 2.
OperatorFactory finder(const Moves& pattern, const PatternOptions<Move>& options = {}) {
  return operator_of<Move>(
      [&](const auto& moves) { return find_pattern(moves.key_by(&Move::first), "find", pattern, &whose, options).timed_out(&whose); });
}

std::size_t stored_bytes(const Snapshot& snapshot) {
  std::size_t bytes = 0;
  for (const Snapshot::Part& part : snapshot.parts) bytes += part.chunk.block.size_bytes();
  return bytes;
}

TEST_CASE("records are matched by key in order of time, and late ones and timeouts go to their outputs") {
  TaskHarness task(finder(a_then_b().within(10ms)), {.ports = 3});
  task.push<Move>({{{1, "b"}, 5}, {{2, "a"}, 4}, {{1, "a"}, 3}});
  CHECK(task.take<std::int64_t>().empty());
  task.watermark(13);
  CHECK(task.take<std::int64_t>() == rows<std::int64_t>({{1, 5}}));
  CHECK(task.take<std::int64_t>(2).empty());
  task.push<Move>({{{2, "b"}, 13}});
  CHECK(task.take<Move>(1) == rows<Move>({{{2, "b"}, 13}}));
  task.watermark(14);
  CHECK(task.take<std::int64_t>(2) == rows<std::int64_t>({{2, 14}}));
}

TEST_CASE("by processing time records are tried as they come, and the clock ends a restored partial match") {
  const OperatorFactory make = finder(a_then_b().within(10ms), {.time = TimeDomain::Processing});
  TaskHarness before(make, {.ports = 3});
  before.push<Move>({{{1, "a"}}, {{2, "a"}}, {{1, "b"}}});
  CHECK(before.take<std::int64_t>() == rows<std::int64_t>({{1, 0}}));
  const Snapshot snapshot = before.snapshot();
  TaskHarness after(make, {.ports = 3}, {&snapshot});
  after.advance(9ms);
  CHECK(after.take<std::int64_t>(2).empty());
  after.advance(1ms);
  CHECK(after.take<std::int64_t>(2) == rows<std::int64_t>({{2, 10}}));
}

TEST_CASE("comes_before orders records of one time, or_where widens a step, and a loop's gap ends it") {
  const Moves pattern = Moves::begin("a").where(is("a")).or_where(is("b")).times(2, 5ms).next("c").where(is("c"));
  TaskHarness task(finder(pattern, {.comes_before = std::less<Move>()}), {.ports = 3});
  task.push<Move>({{{1, "a"}, 1}, {{1, "c"}, 5}, {{1, "b"}, 5}, {{2, "a"}, 1}, {{2, "b"}, 6}, {{2, "c"}, 7}});
  task.end_of_input();
  CHECK(task.take<std::int64_t>() == rows<std::int64_t>({{1, 5}}));
}

TEST_CASE("state does not grow for a busy key, and is gone after within") {
  TaskHarness task(finder(a_then_b().within(20ms)), {.ports = 3});
  const std::size_t empty = stored_bytes(task.snapshot());
  for (std::int64_t time = 0; time < 20'000; time += 2) {
    task.push<Move>({{{1, "a"}, time}, {{time + 2, "a"}, time + 1}});
    task.watermark(time + 1);
  }
  CHECK(stored_bytes(task.snapshot()) < empty + 10'000);
  task.watermark(30'000);
  CHECK(stored_bytes(task.snapshot()) == empty);
  CHECK(task.take<std::int64_t>(2).size() == 20'000);
}

TEST_CASE("a key with too many partial matches fails the job by name") {
  TaskHarness task(finder(Moves::begin("a").one_or_more().allow_combinations().next("b").where(is("b"))), {.ports = 3});
  for (std::int64_t time = 0; time < 20; ++time) task.push<Move>({{{42, "a"}, time}});
  CHECK_THROWS_WITH_AS(task.end_of_input(), doctest::Contains("more than 10000 partial matches for the key 42"), PermanentFailure);
}

TEST_CASE("a changed pattern refuses the old partial matches") {
  TaskHarness before(finder(a_then_b()), {.ports = 3});
  const Snapshot snapshot = before.snapshot();
  CHECK_THROWS_WITH_AS(TaskHarness(finder(a_then_b().times(2)), {.ports = 3}, {&snapshot}).run(),
                       doctest::Contains("the pattern 'a' followed_by 'b', and now it is 'a' followed_by 'b'{2,2}"), Failure);
}

TEST_CASE("the records of a long match are gone after it, also while later ones wait") {
  const Moves pattern = Moves::begin("a").where(is("a")).next("x").where(is("x")).one_or_more().consecutive().next("b").where(is("b"));
  TaskHarness task(finder(pattern), {.ports = 3});
  task.push<Move>({{{1, "a"}, 0}, {{1, "a"}, 9000}});
  for (std::int64_t time = 1; time < 5000; ++time) task.push<Move>({{{1, "x"}, time}});
  task.push<Move>({{{1, "b"}, 5000}});
  task.watermark(5000);
  CHECK(task.take<std::int64_t>().size() == 1);
  CHECK(stored_bytes(task.snapshot()) < 1000);
}

TEST_CASE("a condition sees the count, the first and the last of steps far back in a long match") {
  std::size_t wrong = 0;
  std::size_t asked = 0;
  const auto looks_back = [&](const Move& move, const Match<Move>& so_far) {
    ++asked;
    for (const char* step : {"a", "y", "x"}) {
      const std::vector<Move> all = so_far.all(step);
      if (so_far.count(step) != all.size() || (!all.empty() && (so_far.first(step) != all.front() || so_far.last(step) != all.back())))
        ++wrong;
    }
    return move.second[0] == 'x';
  };
  const auto is_y = [](const Move& move) { return move.second[0] == 'y'; };
  const Moves round = Moves::begin("y").where(is_y).times(3).consecutive().next("x").where(looks_back).times(50).consecutive();
  TaskHarness task(finder(Moves::begin("a").where(is("a")).next(round).times(4).consecutive()), {.ports = 3});
  task.push<Move>({{{1, "a"}, 0}});
  for (std::int64_t i = 0; i < 4 * 53; ++i) task.push<Move>({{{1, (i % 53 < 3 ? "y" : "x") + std::to_string(i)}, i + 1}});
  task.end_of_input();
  CHECK(task.take<std::int64_t>().size() == 1);
  CHECK(asked >= 200);
  CHECK(wrong == 0);
}

TEST_CASE("matches that a skip strategy holds back at the end of the input are counted in a warning") {
  const Moves pattern = Moves::begin("s").where(is("s")).times(2).optional().followed_by(a_then_b()).skip_past_last();
  const PrintedErrors printed;
  TaskHarness task(finder(pattern), {.ports = 3});
  task.push<Move>({{{1, "s"}, 1}, {{1, "a"}, 2}, {{1, "b"}, 3}, {{1, "a"}, 4}, {{1, "b"}, 5}});
  task.end_of_input();
  CHECK(task.take<std::int64_t>().empty());
  CHECK(printed.has("holds back 2 complete matches"));
}

TEST_CASE("a step that is missing is named") {
  const auto run = [](const Moves& pattern) {
    TaskHarness task(finder(pattern), {.ports = 3});
    task.push<Move>({{{1, "a"}, 1}, {{1, "b"}, 2}});
    task.end_of_input();
  };
  CHECK_THROWS_WITH(run(Moves::begin("first")), doctest::Contains("has no step 'a'"));
  CHECK_THROWS_WITH(run(Moves::begin("a").optional().next("b")), doctest::Contains("no record of the step 'a'"));
  CHECK_THROWS_WITH(run(a_then_b().skip_to_first("a", OnMiss::Fail)), doctest::Contains("cannot skip to 'a'"));
}

TEST_CASE("mistakes in a pattern are refused when it is built") {
  CHECK_THROWS_WITH((void)a_then_b().next("a"), doctest::Contains("two steps are called 'a'"));
  CHECK_THROWS_WITH((void)a_then_b().greedy(), doctest::Contains("call one_or_more() or times() first"));
  CHECK_THROWS_WITH((void)a_then_b().times(3, 2), doctest::Contains("use times(from, to)"));
  CHECK_THROWS_WITH((void)a_then_b().until(is("x")), doctest::Contains("'b' is not an unbounded loop"));
  CHECK_THROWS_WITH((void)Moves::begin(a_then_b()).where(is("x")), doctest::Contains("call where() on its steps"));
  CHECK_THROWS_WITH((void)Moves::begin(Moves::begin("a").optional()).one_or_more(), doctest::Contains("can match zero records"));
  CHECK_THROWS_WITH(finder(a_then_b().not_followed_by("c")), doctest::Contains("add within()"));
  CHECK_THROWS_WITH(finder(a_then_b().skip_to_last("c")), doctest::Contains("no non-negative step named 'c'"));
  CHECK_THROWS_WITH(finder(Moves::begin(a_then_b().times(1000)).times(1000)), doctest::Contains("more than 10000"));
}

TEST_CASE("states keep the numbers that checkpoints hold") {
  const auto next = patterns::Contiguity::Next;
  const std::vector<patterns::Step> steps{{.condition = 0, .inner_link = next, .least = 2, .most = 2},
                                          {.condition = 1, .inner_link = next, .most = std::nullopt},
                                          {.condition = 2}};
  const patterns::Automaton automaton(steps);
  std::vector<patterns::State> path{automaton.start()};
  std::vector<patterns::Automaton::Move> moves;
  for (const patterns::Conditions holding : {1U, 1U, 2U, 2U, 4U}) {
    automaton.moves(path.back(), holding, moves);
    path.push_back(moves.at(0).to);
  }
  CHECK(path == std::vector<patterns::State>{5, 4, 3, 2, 2, 0});
}

}  // namespace
}  // namespace weir::testing
