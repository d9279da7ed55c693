// One member's view of the replicated log, for metrics, health checks and error messages. Values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/time.hpp>
#include <weir/consensus/voter.hpp>

namespace weir {

/// A synced write that takes this long delays every checkpoint noticeably, and is reported.
inline constexpr Duration kSlowLogSync{1000};

/// What the leader knows about one voter, which may be the leader itself.
struct VoterProgress {
  Voter voter;
  std::uint64_t match_index = 0;  // the last entry that the voter has on disk
  Duration silence{0};            // since its last response
  Duration sync_time{0};          // how long its synced writes take, as it reports; nodes before 0.22 report 0
  bool replicating = true;        // false if it has not responded, or has stored none of its missing entries, for seconds

  friend bool operator==(const VoterProgress&, const VoterProgress&) = default;
};

struct LogStatus {
  /// A Failed member cannot write its log. It retries, and resumes when a write succeeds.
  enum class State : std::uint8_t { Stopped, Follower, Candidate, Leader, Failed };

  State state = State::Stopped;
  std::string failure = {};  // the reason for State::Failed
  std::uint64_t term = 0;
  std::optional<Voter> leader = {};
  std::uint64_t last_index = 0;
  std::uint64_t commit_index = 0;
  std::uint64_t applied_index = 0;
  std::vector<VoterProgress> voters = {};  // only on the leader

  std::uint64_t syncs = 0;      // synced writes since the start
  Duration total_sync_time{0};  // of all of them
  Duration last_sync_time{0};
  Duration pending_sync_age{0};  // of the write in progress; 0 if there is none

  bool slow() const { return last_sync_time >= kSlowLogSync || pending_sync_age >= kSlowLogSync; }

  friend bool operator==(const LogStatus&, const LogStatus&) = default;
};

inline const char* log_state_name(LogStatus::State state) {
  switch (state) {
    case LogStatus::State::Follower: return "follower";
    case LogStatus::State::Candidate: return "candidate";
    case LogStatus::State::Leader: return "leader";
    case LogStatus::State::Failed: return "failed";
    case LogStatus::State::Stopped: break;
  }
  return "stopped";
}

}  // namespace weir
