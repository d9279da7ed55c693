// The leader's record of each voter's progress. It finds voters that do not replicate, and a successor if the leader's own disk stalls. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include <weir/consensus/log_status.hpp>
#include <weir/consensus/raft_core.hpp>

namespace weir {

class VoterWatch {
 public:
  explicit VoterWatch(Duration election_timeout) : timeout_(election_timeout) {}

  void heard(std::uint64_t id, Duration sync_time, std::uint64_t now_ms);
  /// Called at every tick, and when the leadership changes.
  void update(const RaftCore& core, std::uint64_t now_ms);

  std::vector<VoterProgress> progress() const;
  /// The responsive voter that has stored the most entries, if it has stored more than the leader.
  std::optional<std::uint64_t> ahead_of_leader() const;
  /// Whether the leader has stored nothing for several election timeouts while another voter was ahead of it. If all disks are equally
  /// slow, this never holds, and another leader would not help.
  bool is_leader_stalled() const;

 private:
  struct Watched {
    VoterProgress progress;
    std::uint64_t heard_ms = 0;
    std::uint64_t advanced_ms = 0;  // when it last stored an entry, or lacked none
  };

  Duration timeout_;
  std::map<std::uint64_t, Watched> voters_;
  std::uint64_t now_ms_ = 0;
  std::uint64_t leader_index_ = 0;
  std::uint64_t leader_kept_up_ms_ = 0;
};

}  // namespace weir
