// Who copies which parts of a checkpoint when nodes have gone or are to go.
#include <doctest/doctest.h>

#include <random>

#include <weir/coordination/copy_plan.hpp>

#include "support/checkpoint_samples.hpp"

using namespace weir;

namespace {

Manifest manifest_of_parts(std::uint32_t count, std::size_t bytes) {
  std::vector<PartReference> parts;
  parts.reserve(count);
  for (std::uint32_t i = 0; i < count; ++i) parts.push_back(testing::part_of({1, 2, 0, i}, bytes));
  return testing::sample_manifest(1, parts);
}

std::vector<std::uint32_t> parts_for(const CopyPlan& plan, ClusterNodeId node) {
  std::vector<std::uint32_t> sequences;
  if (!plan.lots.contains(node)) return sequences;
  for (const auto& lot : plan.lots.at(node)) {
    for (const ChunkId& chunk : lot) sequences.push_back(chunk.sequence);
  }
  return sequences;
}

}  // namespace

TEST_CASE("only the parts that lack a copy are copied") {
  const CopyPlan plan = plan_copies(1, {manifest_of_parts(3, 100), {{1, "110"}, {2, "011"}}, {1, 2}, {1, 2}});
  CHECK(parts_for(plan, 1) == std::vector<std::uint32_t>{2});
  CHECK(parts_for(plan, 2) == std::vector<std::uint32_t>{0});
  CHECK(plan.bytes == 200);
}

TEST_CASE("a node that is to end gives copies, and its own do not count") {
  const CopyPlan plan = plan_copies(1, {manifest_of_parts(1, 100), {{1, "1"}, {2, "0"}, {3, "0"}}, {2, 3}, {2, 3}});
  CHECK(!plan.lacks_parts);
  CHECK(plan.bytes == 200);
  CHECK(parts_for(plan, 1).empty());
}

TEST_CASE("a part that no node has cannot be copied") {
  const CopyPlan plan = plan_copies(1, {manifest_of_parts(2, 100), {{1, "10"}, {2, ""}}, {1, 2}, {1, 2}});
  CHECK(plan.lacks_parts);
  CHECK(plan.lots.empty());
}

TEST_CASE("a part that several tasks have inherited is copied once, and requests stay small") {
  Manifest manifest = manifest_of_parts(10, 2 << 20);
  manifest.operators[0].parts.push_back(manifest.operators[0].parts.front());
  const CopyPlan plan = plan_copies(1, {manifest, {{1, std::string(10, '1')}, {2, ""}}, {1, 2}, {1, 2}});
  CHECK(parts_for(plan, 2).size() == 10);
  CHECK(plan.lots.at(2).size() == 3);
}

TEST_CASE("after a plan each part is on enough nodes that stay, and nothing is left to copy") {
  constexpr std::uint32_t kParts = 20;
  for (std::uint32_t seed = 0; seed < 500; ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    PartCensus census{manifest_of_parts(kParts, 1), {{9, std::string(kParts, '1')}, {1, std::string(kParts, '0')}}, {1}, {1}};
    census.copies = 1 + random() % 3;
    for (ClusterNodeId node = 2; node <= 5; ++node) {
      for (std::uint32_t part = 0; part < kParts; ++part) census.held[node] += random() % 3 == 0 ? '1' : '0';
      if (random() % 4 != 0) census.staying.insert(node);
      if (census.staying.contains(node) && random() % 4 != 0) census.usable.insert(node);
    }
    const CopyPlan plan = plan_copies(seed, census);
    for (const auto& [node, lots] : plan.lots) {
      CHECK(census.usable.contains(node));
      for (const std::uint32_t part : parts_for(plan, node)) CHECK(std::exchange(census.held[node][part], '1') == '0');
    }
    for (std::uint32_t part = 0; part < kParts; ++part) {
      const auto copies = std::ranges::count_if(census.staying, [&](ClusterNodeId node) { return census.held[node][part] == '1'; });
      CHECK(static_cast<std::size_t>(copies) >= std::min<std::size_t>(census.copies, census.usable.size()));
    }
    CHECK(plan_copies(seed, census).lots.empty());
  }
}
