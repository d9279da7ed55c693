// Converts between Weir's values and libraft's structs. Only for raft_core.cpp.
#pragma once

#include <span>
#include <vector>

// The header checks its own layout with expressions that are not valid C++.
#define static_assert(...)  // NOLINT(readability-identifier-naming)
extern "C" {
#include <raft.h>
}
#undef static_assert

#include <weir/consensus/configuration.hpp>
#include <weir/consensus/log_message.hpp>
#include <weir/consensus/stored_log.hpp>

static_assert(RAFT_VERSION_NUMBER == 2201, "the ownership of an event's memory differs between versions of libraft");

namespace weir {

/// The caller closes the configuration, or passes it to libraft.
raft_configuration to_raft_configuration(const Bytes& members);
raft_snapshot_metadata to_raft_metadata(const LogSnapshot& snapshot);

/// The results point into `entries`, and have no batch.
std::vector<raft_entry> to_raft_entries(std::span<const LogEntry> entries);
LogEntry from_raft_entry(const raft_entry& entry);

/// The result points into `message`. It has neither entries nor a snapshot's content.
raft_message to_raft_message(const LogMessage& message);
/// Sets the term and the body. Entries and snapshots come from `log`; entries beyond `max_bytes` are left to later messages.
LogMessage from_raft_message(const raft_message& message, const StoredLog& log, std::uint64_t max_bytes);

}  // namespace weir
