// The first checkpoint of a table that has moved to disk.
#include <doctest/doctest.h>

#include <algorithm>

#include <weir/state/large_tables.hpp>
#include <weir/state/state_table.hpp>
#include <weir/testing/memory_disk.hpp>

using namespace weir;

namespace {

struct SpillingTable {
  std::vector<StateChunk> snapshot(const SnapshotTerms& terms) {
    std::vector<StateChunk> chunks;
    state.freeze(terms.base == 0 ? SnapshotMode::Full : SnapshotMode::Delta, terms);
    while (!state.write_some(100, [&](StateChunk chunk) { chunks.push_back(std::move(chunk)); })) {}
    return chunks;
  }

  std::shared_ptr<StateDisk> disk = testing::memory_disk();
  OperatorState state{{"counts", 0, 1, {{0, kDefaultKeyGroups}, kDefaultKeyGroups}, true, disk.get()}};
  StateTable<std::int64_t, std::int64_t>& table = state.large_table<std::int64_t, std::int64_t>("table");
};

std::size_t rows_of_kind(const std::vector<StateChunk>& chunks, ChunkKind kind) {
  std::size_t rows = 0;
  for (const StateChunk& chunk : chunks) rows += chunk.kind == kind ? chunk.block.rows : 0;
  return rows;
}

}  // namespace

TEST_CASE("a table that moves to disk builds on its last checkpoint, if that is complete") {
  SpillingTable counts;
  for (std::int64_t key = 0; key < 30'000; ++key) counts.table.put(key, key);
  counts.snapshot({.checkpoint = 1});
  counts.snapshot({.checkpoint = 2, .base = 1});
  counts.table.put(7, 0);
  counts.table.erase(8);
  counts.state.large_tables()->relieve();
  REQUIRE(counts.table.is_on_disk());
  counts.table.put(9, 0);
  std::size_t changed = 2;
  SUBCASE("it is") {
    const auto chunks = counts.snapshot({.checkpoint = 3, .base = 2, .sweeps = false});
    CHECK(std::ranges::count(chunks, ChunkKind::Continues, &StateChunk::kind) == 1);
    CHECK(rows_of_kind(chunks, ChunkKind::Entries) == changed);
    CHECK(rows_of_kind(chunks, ChunkKind::Tombstones) == 1);
  }
  SUBCASE("it is, and rows change at every step of the move") {
    for (std::int64_t key = 10; counts.state.large_tables()->is_flushing(); ++key, ++changed) {
      counts.table.put(key, 0);
      counts.state.large_tables()->relieve();
    }
    CHECK(changed > 3);
    CHECK(rows_of_kind(counts.snapshot({.checkpoint = 3, .base = 2, .sweeps = false}), ChunkKind::Entries) == changed);
  }
  SUBCASE("it has failed") {
    const auto chunks = counts.snapshot({.checkpoint = 3, .base = 1, .sweeps = false});
    CHECK(std::ranges::count(chunks, ChunkKind::Continues, &StateChunk::kind) == 0);
    CHECK(rows_of_kind(chunks, ChunkKind::Entries) == 29'999);
  }
}
