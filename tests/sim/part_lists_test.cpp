// Two coordinators follow the same random snapshots, one through part lists and one directly, across aborted checkpoints, moved replicas,
// leader changes and rescales. The lists must stand for exactly the same parts, and garbage collection must keep exactly these.
#include <doctest/doctest.h>

#include <random>

#include <weir/coordination/checkpoint_coordinator.hpp>
#include <weir/coordination/part_list_writer.hpp>
#include <weir/state/live_chunks.hpp>
#include <weir/state/store_copy.hpp>
#include <weir/wire/stored_parts.hpp>

#include "support/effort.hpp"
#include "support/seeds.hpp"

using namespace weir;

namespace {

/// The order of parts matters only within a table.
Manifest sorted_by_table(Manifest manifest) {
  std::ranges::stable_sort(manifest.operators.at(0).parts, {}, &PartReference::table);
  return manifest;
}

class ListedJob {
 public:
  explicit ListedJob(std::uint64_t seed) : random_(seed) { restart(); }

  void step() {
    if (below(40) == 0) restart();
    if (below(40) == 0) change_leader();
    if (below(30) == 0) ++keeper_;
    const Barrier barrier = listed_.trigger(Barrier::Mode::Aligned, {}).value();
    direct_.trigger(Barrier::Mode::Aligned, {});
    const CheckpointId complete = std::max(barrier.parent, barrier.base);
    const PartListTerms terms{barrier.checkpoint, {keeper_}, complete > frozen_ ? complete : 0, 1 + below(6)};
    std::optional<CommitRequest> expected;
    std::optional<CommitRequest> found;
    for (std::uint32_t task = 0; task < shape_.tasks.size(); ++task) {
      const StoredParts parts = snapshot(task, barrier);
      const auto written = writers_[task].write(terms, parts);
      for (const Chunk& list : written.lists) store_[list.id] = {keeper_, list.bytes};
      const wire::TaskStored sent{task, barrier.checkpoint, parts.mode == SnapshotMode::Full, wire::from_stored_parts(written.stored)};
      expected = direct_.stored(task, barrier.checkpoint, parts);
      found = listed_.stored(task, barrier.checkpoint, wire::to_stored_parts(sent));
    }
    if (below(10) == 0) {
      for (CheckpointCoordinator* one : {&direct_, &listed_}) one->abandon(barrier.checkpoint);
      return;
    }
    for (CheckpointCoordinator* one : {&direct_, &listed_}) one->committed(barrier.checkpoint, {});
    expected_ = expected.value().manifest;
    collect_garbage(std::exchange(newest_, found.value().manifest).checkpoint);
    check();
  }

 private:
  std::uint32_t below(std::uint32_t end) { return static_cast<std::uint32_t>(random_() % end); }

  void change_leader() {
    direct_.builds_on(expected_);
    listed_.builds_on(newest_);
    for (CheckpointCoordinator* one : {&direct_, &listed_}) one->start(newest_.checkpoint, 1, {});
    frozen_ = listed_.newest_used();
  }

  void restart() {
    const std::uint32_t tasks = 1 + below(3);
    shape_.vertices = {{{{0, "count", GraphNode::Kind::Source}}, tasks}};
    shape_.tasks.clear();
    for (std::uint32_t task = 0; task < tasks; ++task) shape_.tasks.push_back({0, task});
    writers_.assign(tasks, PartListWriter(2 + below(4)));
    change_leader();
  }

  StoredParts snapshot(std::uint32_t task, const Barrier& barrier) {
    StoredParts stored{barrier.parent == 0 || below(20) == 0 ? SnapshotMode::Full : SnapshotMode::Delta, {}};
    const KeyGroupRange groups = groups_of_task(task, shape_.vertices[0].parallelism, shape_.key_groups);
    const auto add = [&](const std::string& table, ChunkKind kind, std::uint32_t count = 1) {
      for (; count > 0; --count) {
        const ChunkId chunk{barrier.checkpoint, 0, task, static_cast<std::uint32_t>(stored.parts[0].size())};
        const bool erases = is_keyed(kind) && below(3) == 0;
        stored.parts[0].push_back({chunk, table, erases ? ChunkKind::Tombstones : kind, "int64", below(9), 1 + below(99), groups});
        store_[chunk] = {keeper_, {}};
      }
    };
    add("in memory", ChunkKind::Entries, below(stored.mode == SnapshotMode::Full ? 20 : 3));
    for (const char* table : {"on disk", "moves to disk"}) {
      const bool is_on_disk = table[0] == 'o' || barrier.checkpoint > 30;
      const bool continues = barrier.base != 0 && below(50) != 0;
      if (is_on_disk && continues) add(table, ChunkKind::Continues);
      if (is_on_disk && (!continues || below(12) == 0)) add(table, ChunkKind::RoundBegins);
      add(table, ChunkKind::Entries, below(4));
      if (is_on_disk && below(12) == 0) add(table, ChunkKind::RoundEnds);
    }
    add(kStoreCopies, ChunkKind::Union, 1 + below(3));
    for (const char* channel : {"in:a:0:0", "in:a:1:0"}) add(channel, ChunkKind::InFlight, below(3));
    return stored;
  }

  void collect_garbage(CheckpointId previous) {
    live_.hold(newest_.checkpoint, chunks_of({&newest_, 1}));
    live_.release(previous);
    for (const ChunkId& chunk : live_.take_garbage()) store_.erase(chunk);
    std::erase_if(store_, [&](const auto& chunk) { return chunk.first.checkpoint > previous && !live_.needs(chunk.first); });
  }

  void check() const {
    const auto read = [&](const ChunkId& list) { return store_.at(list).second; };
    REQUIRE((sorted_by_table(expand_part_lists(newest_, read).or_throw()) == sorted_by_table(expected_)));
    REQUIRE(stored_bytes(newest_) == stored_bytes(expected_));
    std::set<ChunkId> reachable;
    for (const PartReference& top : newest_.operators[0].parts) {
      walk_parts({&top, 1}, read, [&](const PartReference& part) {
        REQUIRE(store_.at(part.chunk).first == store_.at(top.chunk).first);
        return reachable.insert(part.chunk).second;
      }).or_throw();
    }
    REQUIRE(reachable.size() == store_.size());
  }

  std::mt19937_64 random_;
  JobShape shape_;
  CheckpointCoordinator direct_{shape_, {}, "test"};
  CheckpointCoordinator listed_{shape_, {}, "test"};
  std::vector<PartListWriter> writers_;
  Manifest expected_;
  Manifest newest_;
  ClusterNodeId keeper_ = 1;
  CheckpointId frozen_ = 0;
  std::map<ChunkId, std::pair<ClusterNodeId, std::vector<std::byte>>> store_;  // with the keeper of each chunk
  LiveChunks live_{[this](const ChunkId& list) { return decode_part_list(list, store_.at(list).second); }};
};

}  // namespace

TEST_CASE("part lists stand for exactly the parts that a manifest would name") {
  const weir::testing::Seeds seeds(weir::testing::effort(15, 200));
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    INFO("WEIR_SEED=" << seed);
    ListedJob job(seed);
    for (int checkpoint = 0; checkpoint < 80; ++checkpoint) job.step();
  }
}

TEST_CASE("a part list that is missing, names itself, or lacks members is refused") {
  PartReference list;
  list.chunk = {7, 0, 0, kPartListBit};
  list.rows = 2;
  Manifest manifest;
  manifest.operators.emplace_back().parts = {list};
  const auto error_with = [&](const PartReference& member) {
    return expand_part_lists(manifest, [&](const ChunkId&) { return encode_part_list({&member, 1}); }).error().message;
  };
  CHECK(error_with(list).ends_with("it must name earlier parts of one operator"));
  CHECK(error_with({}).ends_with("expected 2 parts, found 1"));
  CHECK(ListExpansion(manifest).finish().error().message.ends_with("is missing"));
}
