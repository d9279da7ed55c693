// When an operator's parallelism grows, each old task's keyed state is split among several new ones. Were every one of them given all
// of it, to keep what it owns, a restore would take as many times the state's memory and time as there are new tasks. So the rows
// are dealt out first, without their types: the hash of a key is worked out from its stored form, as hash_of() does from the key.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/state/key_ranges.hpp>
#include <weir/state/table.hpp>

namespace weir {

/// The rows of a chunk of Entries or Tombstones that each task owns, in order. Empty when it is not a chunk of
/// keyed rows.
std::vector<StateChunk> deal_rows(const StateChunk& chunk, const KeyRanges& ranges);

/// Those of its rows that one task owns.
StateChunk owned_rows(const StateChunk& chunk, const KeyOwnership& ownership);

}  // namespace weir
