#include <weir/coordination/copy_plan.hpp>

#include <algorithm>
#include <iterator>

namespace weir {
namespace {

constexpr std::uint64_t kLotBytes = 8 << 20;  // checkpoints wait behind one on the network and the disk

std::map<ChunkId, std::uint64_t> sizes_of_chunks(const Manifest& manifest) {
  std::map<ChunkId, std::uint64_t> sizes;
  for (const OperatorParts& op : manifest.operators) {
    for (const PartReference& part : op.parts) sizes[part.chunk] = part.bytes;
  }
  return sizes;
}

}  // namespace

CopyPlan plan_copies(JobId job, const PartCensus& census) {
  const std::map<ChunkId, std::uint64_t> sizes = sizes_of_chunks(census.manifest);
  std::vector<std::vector<ClusterNodeId>> holders(sizes.size());
  for (const auto& [node, held] : census.held) {
    for (std::size_t at = held.find('1'); at < holders.size(); at = held.find('1', at + 1)) holders[at].push_back(node);
  }
  const std::vector<ClusterNodeId> ring(census.usable.begin(), census.usable.end());
  const std::size_t wanted = std::min<std::size_t>(std::max(1U, census.copies), ring.size());
  const std::size_t wanted_zones = std::min(wanted, ZoneSpread(census.zones, ring).zones());
  CopyPlan plan;
  std::map<ClusterNodeId, std::uint64_t> last_lot_bytes;
  auto of_chunk = holders.begin();
  for (const auto& [chunk, bytes] : sizes) {
    const std::vector<ClusterNodeId>& have = *of_chunk++;
    if (have.empty()) return {.lacks_parts = true};
    std::vector<ClusterNodeId> staying;
    std::ranges::copy_if(have, std::back_inserter(staying), [&](ClusterNodeId node) { return census.staying.contains(node); });
    ZoneSpread spread(census.zones, staying);
    std::size_t copies = staying.size();
    const auto needs_copy = [&] { return copies < wanted || spread.zones() < wanted_zones; };
    if (!needs_copy()) continue;
    std::vector<ClusterNodeId> candidates = ring;
    std::ranges::rotate(candidates, candidates.begin() + static_cast<std::ptrdiff_t>((job + chunk.task) % ring.size()));
    std::erase_if(candidates, [&](ClusterNodeId node) { return std::ranges::binary_search(have, node); });
    while (needs_copy() && !candidates.empty()) {
      const ClusterNodeId node = spread.take_from(candidates);
      auto& lots = plan.lots[node];
      if (lots.empty() || last_lot_bytes[node] >= kLotBytes) {
        lots.emplace_back();
        last_lot_bytes[node] = 0;
      }
      lots.back().push_back(chunk);
      last_lot_bytes[node] += bytes;
      plan.bytes += bytes;
      ++copies;
    }
  }
  return plan;
}

std::vector<std::vector<ChunkId>> lots_of(std::span<const PartReference> parts) {
  std::vector<std::vector<ChunkId>> lots;
  std::uint64_t bytes = kLotBytes;
  for (const PartReference& part : parts) {
    if (bytes >= kLotBytes) {
      lots.emplace_back();
      bytes = 0;
    }
    lots.back().push_back(part.chunk);
    bytes += part.bytes;
  }
  return lots;
}

}  // namespace weir
