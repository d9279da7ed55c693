// One member's part in the Raft protocol, without threads, clock or network: it is told the time and what arrives, and says
// what to send and what is committed. So a whole cluster runs in one thread under a seed (tests/sim), and ReplicatedLog only
// adds a thread and a clock. It connects RaftCore to the disk, the transport and the observer.
//
// The member runs from memory, and the disk follows. Only votes and acknowledgments wait for a write, so heartbeats continue while the
// disk is slow, hung or full.
//
// A resource; one thread at a time. Observer, transport and answers are called from within its functions, which they must not
// call back. What they throw ends the log. Times are milliseconds of a clock that never goes back.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/consensus/configuration.hpp>
#include <weir/consensus/log_message.hpp>
#include <weir/consensus/log_observer.hpp>
#include <weir/consensus/log_options.hpp>
#include <weir/consensus/log_storage.hpp>
#include <weir/consensus/log_transport.hpp>
#include <weir/consensus/log_writer.hpp>
#include <weir/consensus/outcome.hpp>
#include <weir/consensus/raft_core.hpp>
#include <weir/consensus/voter_changes.hpp>
#include <weir/consensus/voter_watch.hpp>

namespace weir {

struct Proposal {
  Bytes command;
  Done done;
};

/// Performs one synced write. It may run on any thread, while its server exists.
using DiskWrite = std::function<Result<Saved>()>;

class RaftServer {
 public:
  /// Opens the directory, or makes it. The seed draws the election timeouts.
  static Result<std::unique_ptr<RaftServer>> open(const LogOptions& options, LogTransport& transport,
                                                  LogObserver& observer, std::uint64_t seed);
  ~RaftServer();  // without answers to what was proposed: as if the process died
  RaftServer(const RaftServer&) = delete;
  RaftServer& operator=(const RaftServer&) = delete;

  const LogIdentity& identity() const { return storage_->identity(); }

  /// See ReplicatedLog. Before start.
  Result<void> bootstrap();
  Result<void> join(std::uint64_t cluster);

  Result<void> start(std::uint64_t now_ms);

  /// From now on, writes are passed to `disk` instead of being performed at once. It reports each result later through `written`.
  void write_through(std::function<void(DiskWrite)> disk) { disk_ = std::move(disk); }
  void written(std::uint64_t now_ms, const Result<Saved>& saved);

  /// To be called once per heartbeat interval, unless the server is quiescent.
  void tick(std::uint64_t now_ms);
  /// True for the leader of a log without other members once everything is on disk. It has no heartbeats to send and no timeouts to check.
  bool is_quiescent() const;
  void receive(std::uint64_t now_ms, std::span<const std::byte> message);
  void propose(std::uint64_t now_ms, std::vector<Proposal> proposals);
  void change(std::uint64_t now_ms, VoterChange wanted);
  void step_down(std::uint64_t now_ms, std::uint64_t successor = 0);

  /// Answers what is open, Unknown or Refused, and takes no more part. What is asked for afterwards is refused.
  void stop(const std::string& why);

  const Leadership& leadership() const { return reported_; }
  std::vector<Voter> voters() const;
  std::uint64_t applied_index() const { return applied_; }
  LogStatus status() const;
  std::uint64_t dropped_messages() const { return dropped_messages_; }  // that were malformed, foreign or contradictory
  bool running() const { return core_ != nullptr; }
  const std::string& stopped() const { return stopped_; }  // why it does nothing, while not running

 private:
  RaftServer(LogOptions options, LogTransport& transport, LogObserver& observer, std::uint64_t seed, std::unique_ptr<LogStorage> storage);

  void step(std::uint64_t now_ms, const std::function<void()>& event);
  void settle();
  bool accept(LogMessage message);
  void send(RaftCore::Outgoing outgoing);
  bool write();
  void finish_write(const Result<Saved>& saved);
  void apply_committed();
  void compact_if_due();
  std::string refusal_of(const Proposal& proposal) const;
  void answer_open_proposals(const Outcome& outcome);
  void give_answers();

  Standing standing() const;
  bool is_vote_durable() const { return writer_.durable_vote() == core_->log().vote; }
  Duration sync_time() const;

  const LogOptions options_;
  LogTransport& transport_;
  LogObserver& observer_;
  std::uint64_t seed_;
  std::unique_ptr<LogStorage> storage_;
  std::function<void(DiskWrite)> disk_;
  std::unique_ptr<RaftCore> core_;  // while running
  LogWriter writer_;
  VoterChanges changes_;
  VoterWatch watch_{options_.election_timeout};
  // These three wait for a write.
  std::optional<RaftCore::Outgoing> unsent_acknowledgment_;
  std::optional<RaftCore::Outgoing> unsent_vote_;
  std::map<std::string, LogMessage> uncounted_votes_;  // by the sender's address
  std::map<std::uint64_t, Done> open_proposals_;       // by index; all are of the term in which this member leads
  VoterChanges::Answers answers_;                      // given at the end of the event
  std::string stopped_ = "the cluster's log is not started";
  Leadership reported_;
  std::uint64_t applied_ = 0;
  double mean_command_bytes_ = 0;  // of recent commands
  std::uint64_t now_ms_ = 0;
  std::uint64_t dropped_messages_ = 0;
};

}  // namespace weir
