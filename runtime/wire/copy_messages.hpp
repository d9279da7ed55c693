// Between the leader and the stores, to give the parts of a complete checkpoint their copies back. From protocol 2 on. Values.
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

/// The receiver reads them from other nodes and keeps them. Those that no node has any more are passed over.
struct CopyParts {
  std::uint64_t round = 0;
  std::vector<PartName> parts;
};
WEIR_LAZY_RECORD(CopyParts, round, parts);

struct PartsCopied {
  std::uint64_t round = 0;
  std::string error;  // of the receiver's disk; empty: they are durable
};
WEIR_LAZY_RECORD(PartsCopied, round, error);

}  // namespace weir::wire
