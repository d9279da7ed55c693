// A successor gets its state while its predecessors work on: all of one checkpoint, then what each later one adds. This class knows which
// parts were copied, and cuts the rest of a checkpoint into pieces that are read and applied one after the other. A value.
//
//   round := lists entries*      each a manifest with some of the checkpoint's parts
#pragma once

#include <deque>
#include <set>

#include <weir/state/manifest.hpp>

namespace weir {

class CopyRounds {
 public:
  static constexpr std::uint64_t kPieceBytes = 2 << 20;  // whoever passes a piece on is kept from the running job for a few milliseconds

  /// Whether the checkpoint builds on all that was copied. A full one does not.
  bool continues(const Manifest& manifest) const;
  /// The pieces of a round, which count as copied from now on. Records in flight are in none.
  std::deque<Manifest> round(const Manifest& manifest, std::uint64_t piece_bytes = kPieceBytes);
  /// All of a checkpoint that was not copied.
  Manifest rest(const Manifest& manifest) const;

 private:
  std::set<ChunkId> copied_;  // keyed parts
};

}  // namespace weir
