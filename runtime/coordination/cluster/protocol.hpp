// Which releases of Weir form a cluster, so that its nodes can be upgraded one by one: those of one series, and those of neighbouring series
// that speak a common protocol. Pure.
//
//   announced := version "+protocol-" oldest "-" newest        0.10.2+protocol-1-1; up to 0.9 the version alone
//
// The protocol's number stands for all that nodes and workers exchange: messages, frames, entries of the log, manifests and chunks. A release
// that changes any of it raises the number, and speaks the one before as long as a member knows no other. Records are read field by field, so
// a new field takes a new record; tests/protocol_test.py holds them to that.
#pragma once

#include <cstdint>
#include <string>

#include <weir/base/result.hpp>
#include <weir/coordination/cluster_node.hpp>

namespace weir {

inline constexpr Protocols kProtocols{.oldest = 1, .newest = 2};
/// From this one on, nodes copy the parts of complete checkpoints (wire/copy_messages.hpp).
inline constexpr std::uint32_t kProtocolOfCopies = 2;

/// As a node tells it to others, in a form that earlier releases refuse with a clear message.
std::string announced_version(const NodeAnnouncement& node);
/// Sets `version` and `protocols`.
NodeAnnouncement with_announced_version(NodeAnnouncement node, const std::string& announced);

/// The Error names both nodes and their releases.
Result<void> check_releases(const NodeAnnouncement& other, const NodeAnnouncement& self);

}  // namespace weir
