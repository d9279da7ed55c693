#include <weir/coordination/copy_rounds.hpp>

#include <algorithm>
#include <map>
#include <utility>

#include <weir/base/check.hpp>
#include <weir/base/mapped.hpp>

namespace weir {
namespace {

/// An operator's keyed parts, taken in turn from ranges of key groups that share none, so that a piece has work for all of its tasks.
std::vector<const PartReference*> keyed_in_turn(const OperatorParts& op) {
  std::set<KeyGroupRange> ranges;
  for (const PartReference& part : op.parts) ranges.insert(part.groups);
  std::vector<KeyGroup> firsts;  // of each lane
  KeyGroup end = 0;
  for (const KeyGroupRange& range : ranges) {
    if (range.first >= end) firsts.push_back(range.first);
    end = std::max(end, range.end);
  }
  std::vector<std::uint64_t> lane_bytes(firsts.size());
  std::multimap<std::uint64_t, const PartReference*> by_bytes_before;
  for (const PartReference& part : op.parts) {
    if (!is_keyed(part.kind)) continue;
    std::uint64_t& before = lane_bytes[static_cast<std::size_t>(std::ranges::upper_bound(firsts, part.groups.first) - firsts.begin()) - 1];
    by_bytes_before.emplace(std::exchange(before, before + part.bytes), &part);
  }
  return map_values(by_bytes_before);
}

}  // namespace

bool CopyRounds::continues(const Manifest& manifest) const { return std::ranges::includes(chunks_of({&manifest, 1}), copied_); }

std::deque<Manifest> CopyRounds::round(const Manifest& manifest, std::uint64_t piece_bytes) {
  const Manifest wanted = rest(manifest);
  Manifest empty = wanted;
  for (OperatorParts& op : empty.operators) op.parts.clear();
  std::deque<Manifest> pieces{empty};
  std::uint64_t bytes = piece_bytes;
  for (std::size_t op = 0; op < wanted.operators.size(); ++op) {
    for (const PartReference& part : wanted.operators[op].parts) {
      if (part.kind != ChunkKind::InFlight && !is_keyed(part.kind)) pieces.front().operators[op].parts.push_back(part);
    }
    for (const PartReference* part : keyed_in_turn(wanted.operators[op])) {
      if (bytes >= piece_bytes) {
        pieces.push_back(empty);
        bytes = 0;
      }
      pieces.back().operators[op].parts.push_back(*part);
      bytes += part->bytes;
      copied_.insert(part->chunk);
    }
  }
  return pieces;
}

Manifest CopyRounds::rest(const Manifest& manifest) const {
  WEIR_CHECK(continues(manifest), "a checkpoint does not build on what was copied:", manifest.checkpoint);
  Manifest left = manifest;
  for (OperatorParts& op : left.operators) std::erase_if(op.parts, [&](const PartReference& part) { return copied_.contains(part.chunk); });
  return left;
}

}  // namespace weir
