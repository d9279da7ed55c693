// The messages of the membership protocol (member_protocol.hpp). Values.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include <weir/coordination/cluster_node.hpp>

namespace weir {

///   node -> leader: Request, answered by Grant        leader -> voter: Check, answered by Confirm
enum class LeaseStep : std::uint8_t { Unknown, Request, Grant, Check, Confirm };

/// An answer repeats `epoch` and `asked_ms`, so no node reads another node's clock.
struct LeaseMessage {
  LeaseStep step = LeaseStep::Unknown;
  std::uint64_t epoch = 0;     // the node's incarnation in a Request, and the leader's term in a Check
  std::int64_t asked_ms = 0;   // on the monotonic clock of the node that asks
  std::int64_t length_ms = 0;  // of a granted lease, from `asked_ms`
};

namespace membership {

struct Hello {
  NodeAnnouncement node;
};
/// Rejects a Hello, or reports a verdict.
struct Refusal {
  std::string why;
  std::uint64_t over = 0;  // the receiver's newest incarnation that has ended; 0 if it is refused for another reason
  bool binding = true;     // false from a node of protocol 5, which reports its private opinion
};
struct Beat {
  std::uint64_t incarnation = 0;
  std::string leader;  // its address; empty if none is known
  std::uint64_t term = 0;
  std::vector<ClusterNodeId> heard;  // the sender, and the peers that it hears
  bool draining = false;
};
struct Goodbye {
  std::uint64_t incarnation = 0;
};

}  // namespace membership

using MemberMessage = std::variant<membership::Hello, membership::Refusal, membership::Beat, membership::Goodbye, LeaseMessage>;

}  // namespace weir
