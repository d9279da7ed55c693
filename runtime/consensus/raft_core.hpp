// The Raft state machine: libraft's raft_step, with the log in memory. It performs no I/O. Events go in, and take_output returns the
// messages to send and the part of the log that has changed. Every correction of libraft 0.22.1 is in raft_core.cpp, marked "libraft:".
//
// A resource; one thread at a time. Throws Failure if libraft rejects an event, and must not be used afterwards.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include <weir/consensus/configuration.hpp>
#include <weir/consensus/log_message.hpp>
#include <weir/consensus/log_options.hpp>
#include <weir/consensus/stored_log.hpp>
#include <weir/consensus/voter.hpp>

// NOLINTBEGIN(readability-identifier-naming): libraft's names
struct raft;
struct raft_event;
struct raft_update;
// NOLINTEND(readability-identifier-naming)

namespace weir {

class RaftCore {
 public:
  struct Start {
    std::uint64_t self = 0;
    StoredLog log;
    std::uint64_t now_ms = 0;
    unsigned seed = 0;
  };
  struct Outgoing {
    Voter to;
    LogMessage message;  // only the term and the body are set
  };
  struct Output {
    std::vector<Outgoing> messages;
    std::optional<std::uint64_t> changed_from;  // the lowest index that was appended or overwritten; 1 if a snapshot replaced the log
  };
  enum class Campaign : std::uint8_t { Allowed, Postponed };

  /// The options outlive the core.
  RaftCore(const LogOptions& options, Start start);

  void set_time(std::uint64_t now_ms) { now_ms_ = now_ms; }
  void tick(Campaign campaign);
  /// Returns false if the message was dropped, because it is outdated or contradicts this member's state.
  bool receive(LogMessage message);
  /// The entries up to this index are on disk.
  void persisted(std::uint64_t index);
  /// Replaces the entries up to a committed index by a snapshot, except for at least the last `kept`.
  void compact(std::uint64_t index, Bytes state, std::uint64_t kept);
  Output take_output() { return std::exchange(output_, {}); }

  // Only on the leader, and not during a transfer.
  void submit(const std::vector<LogEntry>& entries);
  /// Replicates the log to a spare member.
  void catch_up(std::uint64_t id);
  /// Transfers the leadership to a voter, or to any if `id` is 0. Does nothing if there is no such voter.
  void transfer(std::uint64_t id);
  /// Removes the entries that are not on disk, provided that no other member can have them. Returns whether it did.
  bool discard_unpersisted();

  const StoredLog& log() const { return log_; }
  std::uint64_t term() const { return log_.vote.term; }
  std::uint64_t commit_index() const;
  std::vector<Member> members() const;
  std::optional<Voter> leader() const;
  bool is_leader() const;
  bool is_candidate() const;
  bool is_transferring() const;
  /// Whether the leader has an uncommitted configuration, or a member that is catching up.
  bool is_changing_members() const;
  bool has_caught_up(std::uint64_t id) const;
  /// The last entry that a member has on disk, as far as the leader knows; otherwise 0.
  std::uint64_t match_index(std::uint64_t id) const;

 private:
  void start();
  void step(raft_event& event);
  void take_entries(const raft_update& update);
  void commit_configuration(const StoredLog::Configuration& configuration);
  void deliver(const LogMessage& message);
  bool is_only_voter(const std::vector<Member>& members) const;
  bool contradicts_committed(std::uint64_t index, std::uint64_t term) const;

  bool on(LogMessage& message, const RequestVote& request);
  bool on(LogMessage& message, const VoteResult& result);
  bool on(LogMessage& message, AppendEntries& append);
  bool on(LogMessage& message, AppendResult& result);
  bool on(LogMessage& message, const InstallSnapshot& install);
  bool on(LogMessage& message, const TimeoutNow& timeout);
  bool reject_former_leader(const LogMessage& message, std::uint64_t index);

  const LogOptions& options_;
  std::uint64_t self_;
  unsigned seed_;
  std::uint64_t now_ms_;
  StoredLog log_;
  std::unique_ptr<::raft, void (*)(::raft*)> raft_;
  Output output_;
  std::set<std::uint64_t> grants_;  // the votes of the undecided election that this core began in the current term
  std::uint64_t state_since_ms_ = 0;
};

}  // namespace weir
