// Keyed state dealt out to more tasks than wrote it: each must find what it would have found in the whole.
#include <doctest/doctest.h>

#include <cmath>
#include <functional>
#include <map>
#include <optional>

#include <weir/coordination/deal_rows.hpp>
#include <weir/state/state_table.hpp>

using namespace weir;

namespace {

enum class Colour : std::int16_t { Red = -3, Green = 200 };
struct Place {
  std::string city;
  std::int32_t street = 0;
  std::optional<float> height;
  friend auto operator<=>(const Place&, const Place&) = default;
};
WEIR_RECORD(Place, city, street, height);

using Content = std::vector<std::optional<std::string>>;

template <class K>
StateTable<K, Content> table_of(std::uint32_t task, std::uint32_t parallelism) {
  return {"table", {groups_of_task(task, parallelism, kDefaultKeyGroups), kDefaultKeyGroups}, SlotMarks::Tracking::On};
}

template <class K>
std::vector<StateChunk> snapshot(StateTable<K, Content>& table, SnapshotMode mode) {
  std::vector<StateChunk> chunks;
  table.freeze(mode);
  while (!table.write_some(1000, [&](StateChunk chunk) { chunks.push_back(std::move(chunk)); })) {}
  return chunks;
}

/// Stores state of the keys that make(0), make(1), … give, and restores it at other parallelisms.
template <class Make>
void check(Make&& make) {
  using K = std::decay_t<std::invoke_result_t<Make, int>>;
  auto table = table_of<K>(0, 1);
  for (int i = 0; i < 300; ++i) table.edit(make(i)) = {std::to_string(i), std::nullopt, std::string(static_cast<std::size_t>(i), 'x')};
  std::vector<StateChunk> chunks = snapshot(table, SnapshotMode::Full);
  for (int i = 0; i < 300; i += 3) table.erase(make(i));
  for (StateChunk& chunk : snapshot(table, SnapshotMode::Delta)) chunks.push_back(std::move(chunk));

  for (const std::uint32_t parallelism : {2U, 7U, 32U}) {
    CAPTURE(parallelism);
    std::uint32_t rows = 0;
    for (const StateChunk& chunk : chunks) rows += chunk.block.rows;
    std::vector<std::vector<StateChunk>> dealt;
    for (const StateChunk& chunk : chunks) dealt.push_back(deal_rows(chunk, {parallelism, kDefaultKeyGroups}));
    for (std::uint32_t task = 0; task < parallelism; ++task) {
      auto whole = table_of<K>(task, parallelism);
      auto share = table_of<K>(task, parallelism);
      for (const StateChunk& chunk : chunks) whole.restore(chunk);
      for (const auto& tasks : dealt) {
        share.restore(tasks.at(task));
        rows -= tasks[task].block.rows;
      }
      CHECK(share.size() == whole.size());
      whole.for_each([&](const K& key, const Content& content) {
        REQUIRE(share.find(key) != nullptr);
        CHECK(*share.find(key) == content);
      });
    }
    CHECK(rows == 0);
  }
}

}  // namespace

TEST_CASE("each task gets the rows of its keys, and no others, whatever the type of the key") {
  check([](int i) { return static_cast<std::int64_t>(i - 100); });
  check([](int i) { return static_cast<std::int8_t>(i - 100); });
  check([](int i) { return static_cast<std::uint16_t>(i * 7); });
  check([](int i) { return i % 2 == 0 ? Colour::Red : Colour::Green; });
  check([](int i) { return i / 4.0 - 10; });
  check([](int i) { return EventTime{i * 1000}; });
  check([](int i) { return "key " + std::to_string(i); });
  check([](int i) { return std::optional<std::string>(i % 5 == 0 ? std::nullopt : std::optional(std::to_string(i))); });
  check([](int i) { return std::vector<std::int32_t>(static_cast<std::size_t>(i % 40), i); });
  check([](int i) { return std::map<std::string, bool>{{std::to_string(i), i % 2 == 0}, {"", true}}; });
  check([](int i) { return std::pair(i, std::to_string(i % 7)); });
  check([](int i) { return Place{std::to_string(i), -i, i % 3 == 0 ? std::nullopt : std::optional(i / 8.0F)}; });
  check([](int i) {
    return std::tuple(Decimal<9, 2>::from_units(i - 100), Decimal<38, 30>(-i), Date{-i}, TimeOfDay{i}, Timestamp::from_nanos(-i),
                      std::copysign(std::nan(""), i - 100));
  });
}

TEST_CASE("rows of a key with a scope, and of functions' state, go to the task of the key alone") {
  check([](int i) { return Scoped<std::string, std::int64_t>{std::to_string(i % 50), i}; });
  const auto state_key = [](int i) {
    StateKey key{hash_of(i), {}};
    append_key(key.bytes, i);
    return key;
  };
  check(state_key);
  check([&](int i) { return Scoped<StateKey, std::pair<int, std::string>>{state_key(i % 50), {i, "x"}}; });
}

TEST_CASE("rows without a key are not dealt out") {
  StateChunk chunk{"list", ChunkKind::Entries, "int64", Columns(1)};
  CHECK(deal_rows(chunk, {2, kDefaultKeyGroups}).empty());
}
