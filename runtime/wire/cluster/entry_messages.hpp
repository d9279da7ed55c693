// The messages that keep each node's copy of the stored entries current. Nodes before protocol 3 ignore them. Values.
#pragma once

#include <cstdint>
#include <string>

#include <weir/record/record.hpp>

namespace weir::wire {

/// To the leader, with each heartbeat. It sends a copy if it has a newer revision.
struct EntriesHeld {
  std::uint64_t revision = 0;
};
WEIR_LAZY_RECORD(EntriesHeld, revision);

/// From the leader, also after each change.
struct EntriesCopy {
  std::string entries;  // encoded as in cluster_state_codec.hpp
};
WEIR_LAZY_RECORD(EntriesCopy, entries);

}  // namespace weir::wire
