// The messages between the leader and the stores that re-replicate the parts of a complete checkpoint. They require protocol 2. Values.
#pragma once

#include <weir/wire/part_messages.hpp>

namespace weir::wire {

struct CountParts {
  std::uint64_t round = 0;
  std::string manifest;  // encoded
};
WEIR_LAZY_RECORD(CountParts, round, manifest);

struct PartsCounted {
  std::uint64_t round = 0;
  std::string held;  // '1' or '0' for each of chunks_of(manifest); empty: the store cannot be read
};
WEIR_LAZY_RECORD(PartsCounted, round, held);

/// Tells the receiver to fetch these parts from other nodes and store them. Parts that no node has any more are skipped.
struct CopyParts {
  std::uint64_t round = 0;
  std::vector<PartName> parts;
};
WEIR_LAZY_RECORD(CopyParts, round, parts);

struct PartsCopied {
  std::uint64_t round = 0;
  std::string error;  // the receiver's disk error; empty if the parts are durable
};
WEIR_LAZY_RECORD(PartsCopied, round, error);

}  // namespace weir::wire
