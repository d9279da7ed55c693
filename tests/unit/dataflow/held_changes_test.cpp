// The release of held changes that have spilled to disk.
#include <doctest/doctest.h>

#include <weir/dataflow/held_changes.hpp>
#include <weir/state/large_tables.hpp>
#include <weir/testing/memory_disk.hpp>

using namespace weir;

TEST_CASE("a step of a release loads few rows, even if every key has changed again since it spilled") {
  constexpr int kKeys = 2000;
  const std::shared_ptr<StateDisk> disk = testing::memory_disk();
  OperatorState state{{"sink", 0, 1, {{0, kDefaultKeyGroups}, kDefaultKeyGroups}, true, disk.get()}};
  HeldChanges held(state, 0);
  LargeTables& tables = *state.large_tables();
  const auto spill = [&] {
    while (tables.relieve() != Relief::None) {}
  };
  const std::string padding(10'000, '.');
  for (const KeyChange::Kind kind : {KeyChange::Kind::Delete, KeyChange::Kind::Insert}) {
    for (int number = 0; number < kKeys; ++number) {
      const std::string key = std::to_string(number);
      held.prepare(std::vector<KeyChange>{{kind, key}}, std::vector<KeyGroup>{0});
      held.add(0, {kind, {}, key + padding}, HeldChanges::History::Dropped);
      spill();
    }
  }
  int released = 0;
  int loading_steps = 0;  // all 20 MB must be read before the earliest change is known
  for (held.begin_release(HeldChanges::Until::End); held.is_releasing(); spill()) {
    for (const HeldChange& change : held.take(1024)) {
      REQUIRE(!change.is_deletion);
      REQUIRE(change.row == std::to_string(released++) + padding);
    }
    if (released == 0) ++loading_steps;
  }
  CHECK(released == kKeys);
  CHECK(loading_steps >= 5);
}
