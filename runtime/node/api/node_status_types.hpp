// The body of GET /api/v1/node: what one node knows without asking a leader.
#pragma once

#include <weir/node/api_types.hpp>

namespace weir::api {

struct PeerStatus {
  std::string name;  // its address if the name is unknown
  std::string address;
  bool connected = false;
  bool votes = false;
  std::optional<bool> replicating = {};  // only the leader knows this and the next, and only of voters
  std::optional<std::uint64_t> match_index = {};
};
WEIR_LAZY_RECORD(PeerStatus, name, address, connected, votes, replicating, match_index);

struct RaftStatus {
  std::string state;  // stopped, follower, candidate, leader, failed
  std::uint64_t term = 0;
  std::uint64_t last_index = 0;
  std::uint64_t commit_index = 0;
  std::uint64_t applied_index = 0;
  std::uint64_t syncs = 0;
  std::int64_t total_sync_ms = 0;
  std::int64_t last_sync_ms = 0;
  std::int64_t pending_sync_ms = 0;  // the age of the write in progress
  std::optional<std::string> failure = {};
};
WEIR_LAZY_RECORD(RaftStatus, state, term, last_index, commit_index, applied_index, syncs, total_sync_ms, last_sync_ms, pending_sync_ms,
                 failure);

struct NodeStatus {
  std::string id;
  std::string name;
  std::optional<std::string> leader = {};  // its name; absent if this node reaches none
  std::int64_t leaderless_ms = 0;
  std::optional<std::int64_t> lease_ms = {};  // what remains of its workers' lease; absent: unlimited
  std::int64_t age_ms = 0;                    // of this view; it grows while the node's event loop is blocked
  RaftStatus raft = {};
  std::vector<PeerStatus> peers = {};
};
WEIR_LAZY_RECORD(NodeStatus, id, name, leader, leaderless_ms, lease_ms, age_ms, raft, peers);

}  // namespace weir::api
