#include <weir/operators/interval_join.hpp>
#include <weir/operators/operators.hpp>

#include <doctest/doctest.h>

#include "support/task_group.hpp"

namespace weir::testing {
namespace {

using Left = std::pair<std::string, std::int64_t>;
using Right = std::pair<std::string, double>;

struct Text {
  std::string operator()(const Left* left, const Right* right) const {
    return (left ? left->first + std::to_string(left->second) : "-") + "+" +
           (right ? right->first + std::to_string(static_cast<int>(right->second)) : "-");
  }
};

OperatorFactory join(Interval interval, JoinKind kind) {
  return operator_of<Left, Right>([&](auto left, auto right) {
    return left.key_by(&Left::first).interval_join("join", right.key_by(&Right::first), interval, kind, Text{});
  });
}

const HarnessOptions kOptions{.inputs = 2, .ports = 3};
constexpr Interval kAround{.lower = Duration(-5), .upper = Duration(10)};

TEST_CASE("records of a key match when their times are within the interval, ends included") {
  TaskHarness task(join(kAround, JoinKind::Inner), kOptions);
  task.push<Left>({{{"a", 1}, 100}, {{"b", 1}, 100}}, 0);
  task.push<Right>({{{"a", 1}, 94}, {{"a", 2}, 95}, {{"a", 3}, 110}, {{"a", 4}, 111}}, 1);
  CHECK(task.take<std::string>() == rows<std::string>({{"a1+a2", 100}, {"a1+a3", 110}}));
  task.push<Left>({{{"a", 2}, 99}}, 0);
  CHECK(task.take<std::string>() == rows<std::string>({{"a2+a1", 99}, {"a2+a2", 99}}));
}

TEST_CASE("bounds may be exclusive") {
  Interval open = kAround;
  open.lower_bound = open.upper_bound = Bound::Exclusive;
  TaskHarness task(join(open, JoinKind::Inner), kOptions);
  task.push<Left>({{{"a", 1}, 100}}, 0);
  task.push<Right>({{{"a", 1}, 95}, {{"a", 2}, 96}, {{"a", 3}, 109}, {{"a", 4}, 110}}, 1);
  CHECK(task.take<std::string>() == rows<std::string>({{"a1+a2", 100}, {"a1+a3", 109}}));
}

TEST_CASE("a function of two records serves an inner join, and is refused for an outer one") {
  const auto build = [](JoinKind kind) {
    return operator_of<Left, Right>([kind](auto left, auto right) {
      return left.key_by(&Left::first).interval_join("join", right.key_by(&Right::first), kAround, kind,
                                                     [](const Left& l, const Right& r) { return double(l.second) + r.second; });
    });
  };
  TaskHarness task(build(JoinKind::Inner), kOptions);
  task.push<Left>({{{"a", 1}, 100}}, 0);
  task.push<Right>({{{"a", 0.5}, 100}}, 1);
  CHECK(task.take<double>() == rows<double>({{1.5, 100}}));
  CHECK_THROWS_WITH_AS(build(JoinKind::Left),
                       "interval_join: an outer join has records without a match; its function must take (const Left*, const Right*)",
                       Failure);
}

TEST_CASE("an interval that ends before it begins is refused") {
  CHECK_THROWS_AS(join({.lower = Duration(1), .upper = Duration(0)}, JoinKind::Inner), Failure);
}

TEST_CASE("an outer join yields a record without a partner when none can come any more") {
  TaskHarness task(join(kAround, JoinKind::Full), kOptions);
  task.push<Left>({{{"a", 1}, 100}, {{"a", 2}, 200}}, 0);
  task.push<Right>({{{"a", 1}, 103}, {{"a", 2}, 150}}, 1);
  CHECK(task.take<std::string>() == rows<std::string>({{"a1+a1", 103}}));
  task.watermark(154);
  CHECK(task.take<std::string>().empty());
  task.watermark(155);
  CHECK(task.take_log<std::string>() == std::vector<std::string>{"-+a2@155", "watermark 155"});
  task.end_of_input();
  CHECK(task.take_log<std::string>() == std::vector<std::string>{"a2+-@210", "watermark end", "end"});
}

TEST_CASE("left and right joins keep their own side only") {
  for (const JoinKind kind : {JoinKind::Left, JoinKind::Right}) {
    TaskHarness task(join(kAround, kind), kOptions);
    task.push<Left>({{{"a", 1}, 100}}, 0);
    task.push<Right>({{{"b", 1}, 100}}, 1);
    task.end_of_input();
    CHECK(task.take<std::string>() == (kind == JoinKind::Left ? rows<std::string>({{"a1+-", 110}}) : rows<std::string>({{"-+b1", 105}})));
  }
}

TEST_CASE("results are never late") {
  // The partners of a left record lie before it: it is alone as soon as it comes, and not before its own time.
  TaskHarness task(join({.lower = Duration(-20), .upper = Duration(-10)}, JoinKind::Left), kOptions);
  task.watermark(95);
  task.push<Left>({{{"a", 1}, 100}, {{"a", 2}, 120}}, 0);
  CHECK(task.take<std::string>() == rows<std::string>({{"a1+-", 100}}));
  task.watermark(110);
  CHECK(task.take<std::string>() == rows<std::string>({{"a2+-", 120}}));
}

TEST_CASE("records at or before the watermark are late and go to the side") {
  TaskHarness task(join(kAround, JoinKind::Full), kOptions);
  task.watermark(100);
  task.push<Left>({{{"a", 1}, 100}, {{"a", 2}, 101}}, 0);
  task.push<Right>({{{"a", 1}, 99}}, 1);
  CHECK(task.take<Left>(1) == rows<Left>({{{"a", 1}, 100}}));
  CHECK(task.take<Right>(2) == rows<Right>({{{"a", 1}, 99}}));
  task.end_of_input();
  CHECK(task.take<std::string>() == rows<std::string>({{"a2+-", 111}}));
}

TEST_CASE("records leave the state when they can match no more") {
  TaskHarness task(join({.lower = Duration(-5000), .upper = Duration(10000)}, JoinKind::Inner), kOptions);
  for (std::int64_t at = 0; at < 100'000; at += 100) {
    task.push<Left>({{{"a", at}, at}}, 0);
    task.push<Right>({{{"b", 0}, at}}, 1);
    task.watermark(at);
    CHECK(task.snapshot().rows() <= 2 + 101 + 51);
  }
  task.end_of_input();
  CHECK(task.snapshot().rows() == 2);  // how far each side is
}

TEST_CASE("a delta holds the records that are new, and those that have found a partner where that matters") {
  for (const JoinKind kind : {JoinKind::Inner, JoinKind::Left}) {
    TaskHarness task(join(kAround, kind), kOptions);
    task.push<Left>({{{"a", 1}, 100}, {{"b", 2}, 100}, {{"c", 3}, 100}}, 0);
    CHECK(task.snapshot().summary() == "left: 3 entries, left: 1 shared items, right: 1 shared items");
    task.push<Right>({{{"a", 1}, 100}}, 1);
    const std::string changed = kind == JoinKind::Inner ? "" : "left: 1 entries, ";
    CHECK(task.snapshot(SnapshotMode::Delta).summary() == changed + "left: 1 shared items, right: 1 entries, right: 1 shared items");
  }
}

/// A name that counts how often it is compared.
struct CountedName {
  std::string name;
  static inline std::size_t comparisons = 0;
  friend bool operator==(const CountedName& a, const CountedName& b) {
    ++comparisons;
    return a.name == b.name;
  }
};
WEIR_RECORD(CountedName, name);

TEST_CASE("a search among many records of a key costs what it finds") {
  const auto key_of = [](std::int64_t) { return CountedName{"hot"}; };
  TaskHarness task(operator_of<std::int64_t, std::int64_t>([&](auto left, auto right) {
                     return left.key_by(key_of).interval_join("join", right.key_by(key_of), {.lower = Duration(0), .upper = Duration(1)},
                                                              JoinKind::Inner, [](std::int64_t l, std::int64_t) { return l; });
                   }),
                   kOptions);
  constexpr std::int64_t kRecords = 5000;
  Rows<std::int64_t> left;
  for (std::int64_t i = 0; i < kRecords; ++i) left.push_back({i, i * 3877 % kRecords});  // in no order
  task.push(left, 0);
  CountedName::comparisons = 0;
  for (std::int64_t i = 0; i < kRecords; ++i) task.push<std::int64_t>({{i, i}}, 1);
  CHECK(task.take<std::int64_t>().size() == 2 * kRecords - 1);
  CHECK(CountedName::comparisons <= 3 * kRecords);
}

StateChunk stored(const std::string& side, ChunkKind kind, const std::string& hex) {
  std::vector<std::byte> bytes;
  for (std::size_t i = 0; i < hex.size(); i += 2) bytes.push_back(static_cast<std::byte>(std::stoi(hex.substr(i, 2), nullptr, 16)));
  const std::string place = "record:Scoped{key text,scope record:BufferPlace{time time,number uint64}}";
  const std::string record = "record tuple{text," + std::string(side == "left" ? "int64" : "float64") + "}";
  const bool entries = kind == ChunkKind::Entries;
  return {side, kind, entries ? "tuple{" + place + ",record:Buffered{" + record + ",matched bool}}" : place, unpack(bytes).or_throw()};
}

Snapshot snapshot_of(std::vector<StateChunk> chunks) {
  Snapshot snapshot;
  for (StateChunk& chunk : chunks) snapshot.parts.push_back({0, std::move(chunk)});
  return snapshot;
}

TEST_CASE("a join goes on from state in which every record was an entry that came and went by itself") {
  // Of a full join around kAround: left a1@100, a2@100 and b3@104, right b1@98 and c2@120; then watermark 103, right a4@110 and c5@120,
  // watermark 110, left c6@130.
  std::vector<StateChunk> full;
  full.push_back(stored("left", ChunkKind::Entries,
                        "000000002000000000000000010001000300000000000000010000006700000018000000000002002d0000001a0000002d000000"
                        "1c00000031000000c2000000390000000400000035000000c20000003d00000004000000390000001a000000390000001c000000"
                        "3d000000c20000004500000004000000410000001a00000041000000040000006161620000000000010000000200000003000000"
                        "00000000640000000000000064000000000000006800000000000000000000000000000001000000000000000000000000000000"
                        "61616200000000000100000002000000030000000000000001000000000000000200000000000000030000000000000000000000"
                        "00000000"));
  full.push_back(stored("right", ChunkKind::Entries,
                        "000000001b00000000000000010001000200000000000000010000006700000018000000000002002d000000120000002d000000"
                        "140000002d0000008200000031000000040000002d0000008200000031000000040000002d000000120000002d00000014000000"
                        "2d0000008200000031000000040000002d000000120000002d000000040000006263000000000000010000000200000062000000"
                        "0000000078000000000000000000000000000000000000000000000062630000000000000100000002000000000000000000f03f"
                        "00000000000000400000000000000000"));
  std::vector<StateChunk> delta;
  delta.push_back(stored("left", ChunkKind::Tombstones,
                         "00000000100000000000000001000100020000000000000001000000370000000c00000000000200150000001200000015000000"
                         "14000000150000008200000019000000040000001500000082000000190000000400000061610000000000000100000002000000"
                         "6400000000000000640000000000000001000000000000000000000000000000"));
  delta.push_back(stored("left", ChunkKind::Entries,
                         "000000001800000000000000010001000100000000000000010000006700000018000000000002002d0000000a0000002d000000"
                         "0c0000002d000000420000002d0000000400000029000000420000002900000004000000250000000a000000250000000c000000"
                         "25000000420000002500000004000000210000000a00000021000000040000006300000000000000010000000000000082000000"
                         "0000000000000000000000006300000000000000010000000000000006000000000000000000000000000000"));
  delta.push_back(stored("right", ChunkKind::Tombstones,
                         "000000000e0000000000000001000100010000000000000001000000370000000c00000000000200150000000a00000015000000"
                         "0c000000150000004200000015000000040000001100000042000000110000000400000062000000000000000100000000000000"
                         "62000000000000000000000000000000"));
  delta.push_back(stored("right", ChunkKind::Entries,
                         "000000001b00000000000000010001000200000000000000010000006700000018000000000002002d000000120000002d000000"
                         "140000002d0000008200000031000000040000002d0000008200000031000000040000002d000000120000002d00000014000000"
                         "2d0000008200000031000000040000002d000000120000002d00000004000000616300000000000001000000020000006e000000"
                         "00000000780000000000000000000000000000000100000000000000616300000000000001000000020000000000000000001040"
                         "00000000000014400100000000000000"));
  const Snapshot first = snapshot_of(std::move(full));
  const Snapshot second = snapshot_of(std::move(delta));
  TaskHarness task(join(kAround, JoinKind::Full), kOptions, {&first, &second});
  task.push<Right>({{{"b", 7}, 114}}, 1);
  task.end_of_input();
  CHECK(task.take_log<std::string>() == std::vector<std::string>{"b3+b7@114", "-+c2@125", "-+c5@125", "c6+-@140", "watermark end", "end"});
}

TEST_CASE("records without an event time are refused with advice") {
  TaskHarness task(join(kAround, JoinKind::Inner), kOptions);
  CHECK_THROWS_WITH_AS(task.push<Left>({{{"a", 1}, EventTime::min().ms}}, 0),
                       "interval_join: a record has no event time; call .event_time(...) first", Failure);
}

/// All pairs, by definition.
Rows<std::string> by_definition(const Rows<Left>& left, const Rows<Right>& right, const Interval& interval, JoinKind kind) {
  Rows<std::string> all;
  const Text text;
  std::vector<bool> right_matched(right.size());
  for (const auto& l : left) {
    bool matched = false;
    for (std::size_t i = 0; i < right.size(); ++i) {
      const auto& r = right[i];
      const auto apart = Duration(r.at - l.at);
      if (l.record.first != r.record.first || apart < interval.lower || apart > interval.upper) continue;
      matched = right_matched[i] = true;
      all.push_back({text(&l.record, &r.record), std::max(l.at, r.at)});
    }
    if (!matched && keeps_left(kind)) all.push_back({text(&l.record, nullptr), std::max(l.at, l.at + interval.upper.count())});
  }
  for (std::size_t i = 0; i < right.size(); ++i) {
    if (!right_matched[i] && keeps_right(kind)) {
      all.push_back({text(nullptr, &right[i].record), std::max(right[i].at, right[i].at - interval.lower.count())});
    }
  }
  return sorted(all);
}

TEST_CASE("every join gives what its definition says, through checkpoints and restores at other parallelisms") {
  const Interval intervals[] = {kAround, {Duration(0), Duration(0)}, {Duration(3), Duration(12)}, {Duration(-12), Duration(-3)}};
  std::uint32_t seed = 0;
  for (const Interval& interval : intervals) {
    for (const JoinKind kind : {JoinKind::Inner, JoinKind::Left, JoinKind::Right, JoinKind::Full}) {
      ++seed;
      INFO("seed ", seed);
      std::mt19937 random(seed);
      Rows<Left> left;
      Rows<Right> right;
      std::int64_t watermark = 0;
      const auto run = [&](std::optional<std::uint32_t> restores) {
        left.clear();
        right.clear();
        random.seed(seed);
        watermark = 0;
        return play<std::string>(join(interval, kind), 150, kOptions, restores, [&](TaskGroup& group, std::size_t i) {
          const std::string key = "k" + std::to_string(random() % 4);
          const auto at = watermark + 1 + static_cast<std::int64_t>(random() % 15);
          if (random() % 2 == 0) {
            left.push_back({{key, static_cast<std::int64_t>(i)}, at});
            group.push<Left>(left.back().record, at, &Left::first, 0);
          } else {
            right.push_back({{key, static_cast<double>(i)}, at});
            group.push<Right>(right.back().record, at, &Right::first, 1);
          }
          if (random() % 4 == 0) group.watermark(watermark += static_cast<std::int64_t>(random() % 6));
        });
      };
      const auto straight = run(std::nullopt);
      const auto expected = by_definition(left, right, interval, kind);
      CHECK(expected.size() >= 5);
      CHECK(straight == expected);
      CHECK(run(seed) == expected);
    }
  }
}

}  // namespace
}  // namespace weir::testing
