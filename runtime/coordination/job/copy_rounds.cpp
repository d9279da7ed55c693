#include <weir/coordination/copy_rounds.hpp>

#include <algorithm>

#include <weir/base/check.hpp>

namespace weir {
namespace {

constexpr std::uint64_t kPieceBytes = 2 << 20;  // whoever passes a piece on is kept from the running job for a few milliseconds

}  // namespace

bool CopyRounds::continues(const Manifest& manifest) const { return std::ranges::includes(chunks_of({&manifest, 1}), copied_); }

std::deque<Manifest> CopyRounds::round(const Manifest& manifest) {
  const Manifest wanted = rest(manifest);
  Manifest empty = wanted;
  for (OperatorParts& op : empty.operators) op.parts.clear();
  std::deque<Manifest> pieces{empty};
  std::uint64_t bytes = kPieceBytes;
  for (std::size_t op = 0; op < wanted.operators.size(); ++op) {
    for (const PartReference& part : wanted.operators[op].parts) {
      if (part.kind == ChunkKind::InFlight) continue;
      if (!is_keyed(part.kind)) {
        pieces.front().operators[op].parts.push_back(part);
        continue;
      }
      if (bytes >= kPieceBytes) {
        pieces.push_back(empty);
        bytes = 0;
      }
      pieces.back().operators[op].parts.push_back(part);
      bytes += part.bytes;
      copied_.insert(part.chunk);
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
