// What a cluster must never forget: its jobs, how far each has come, and its nodes. It is changed by the commands of a
// replicated log alone, and a command's effect follows from the state and the command, so all who apply the same log have the
// same state; times come with the commands.
//
// The log is also the fence. A leader that lost its office without noticing may still propose, and a proposal may reach the log
// twice: so a command is checked when it is applied, and one that is refused changes nothing. In particular a checkpoint counts
// only if it is of the job's current attempt (I10), and exists only once its manifest is here (I7).
//
//   job := Submit (BeginAttempt CommitCheckpoint*)* EndJob ForgetJob      Wish and ChangeJob may come anywhere before EndJob, and so
//                                                                         may (TakeSavepoint SavepointTaken)*
//
// A job that has failed may begin again: see job_change.hpp.
//
// A pure value; its size is that of the retained manifests, about 100 bytes for each chunk that they name.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/coordination/cluster_node.hpp>
#include <weir/coordination/job_change.hpp>
#include <weir/coordination/job_outcome.hpp>
#include <weir/coordination/restart_policy.hpp>
#include <weir/coordination/stored_entries.hpp>
#include <weir/dataflow/alignment_limit.hpp>
#include <weir/dataflow/element.hpp>
#include <weir/state/key_group.hpp>
#include <weir/state/manifest.hpp>

namespace weir {

using JobId = std::uint64_t;  // counts from 1 in a cluster's life

/// Of the complete checkpoints of a job that are kept: the manifest of each is in every node's memory.
constexpr std::uint32_t kMostRetained = 1000;

/// What is to run, as its user asked for it.
struct JobSpec {
  std::string name;
  std::string bundle;  // its SHA-256: 64 lower-case hexadecimal digits
  std::map<std::string, std::string> options;
  std::uint32_t parallelism = 1;
  std::uint32_t key_groups = kDefaultKeyGroups;
  std::optional<Duration> checkpoint_interval;
  RestartOptions restart;
  Duration alignment_limit = kDefaultAlignmentLimit;
  std::uint32_t retained = 2;     // complete checkpoints
  std::uint32_t replication = 2;  // nodes that keep each part of a checkpoint, if there are as many
  std::string from_savepoint;     // empty: start from the beginning
  std::vector<std::string> drop_state;       // as PlanOptions has it
  std::map<std::string, std::string> moved;  // paths in the savepoint, as MovedPaths has it
  std::vector<std::string> writes;           // files that no other job may write until this one has ended
  std::optional<std::string> links = {};     // as JobPlan has them; absent if the cluster has no catalog
  bool replication_follows_quorum = false;   // `replication` is only the minimum; see replication_factor()
  bool adaptive_checkpoints = false;         // as in CheckpointOptions

  friend bool operator==(const JobSpec&, const JobSpec&) = default;
};

/// Nothing, or what is wrong with a spec and what would be right.
Result<void> check(const JobSpec& spec);

/// As the job runs until it is changed.
JobPlan first_plan(const JobSpec& spec);

/// What its user wants of a job now.
enum class JobWish : std::uint8_t {
  Run,
  Stop,       // end with a last checkpoint
  Savepoint,  // end with a savepoint
  Cancel,     // end where it is
};

/// What an attempt did.
struct JobTotals {
  std::uint64_t records_read = 0;     // by sources
  std::uint64_t records_written = 0;  // by sinks
  std::map<std::string, std::uint64_t> records_late = {};  // dropped, by operator; none that dropped none

  friend bool operator==(const JobTotals&, const JobTotals&) = default;
};

/// A savepoint after which its job runs on.
struct LiveSavepoint {
  std::string directory;             // that it goes to
  std::optional<Manifest> manifest;  // of its checkpoint, from when that is complete until it is written
  bool over = false;                 // it is written, or will not be
  std::string error;                 // why it will not be

  friend bool operator==(const LiveSavepoint&, const LiveSavepoint&) = default;
};

struct JobRecord {
  JobId id = 0;
  JobSpec spec;
  std::string token;  // by which a client that asks again is recognised; empty: it gave none
  std::int64_t submitted_ms = 0;
  JobWish wish = JobWish::Run;
  std::string savepoint;                 // with the wish for one: the directory it goes to
  std::uint64_t attempt = 0;             // the current one; 0 before the first
  std::vector<ClusterNodeId> slots;      // the attempt's: the node of each; see placement.hpp
  CheckpointId checkpoints_used = 0;     // numbers up to this one were given by earlier attempts, or are complete
  std::vector<Manifest> manifests;       // of the complete checkpoints that are retained, newest first; once it has ended, of that one
  CheckpointId ending = 0;               // the complete checkpoint that the attempt ends the job with; 0: not yet
  std::optional<JobOutcome> outcome;     // once it has ended
  std::int64_t ended_ms = 0;
  JobTotals totals;                      // of the last attempt, once it has ended
  std::optional<LiveSavepoint> live_savepoint;  // the last one
  JobPlan plan;                                 // by which it runs
  std::vector<PendingChange> pending;           // in the order in which they come about
  std::vector<EndedChange> changes;             // newest first

  /// 0: none is complete.
  CheckpointId newest_checkpoint() const { return manifests.empty() ? 0 : manifests.front().checkpoint; }
  std::uint64_t changed_attempts = 0;  // numbers of attempts that changes took
  std::optional<Probation> probation = {};

  bool ended() const { return outcome.has_value(); }
  bool failed() const { return outcome && outcome->state == JobOutcome::State::Failed; }
  /// Attempts after the first, other than for changes.
  std::uint64_t restarts() const { return attempt == 0 ? 0 : attempt - 1 - changed_attempts; }

  friend bool operator==(const JobRecord&, const JobRecord&) = default;
};

namespace command {

/// A token that was used before stands for the job submitted with it, which must have the same spec.
struct Submit {
  JobSpec spec;
  std::string token;
  std::int64_t submitted_ms = 0;

  friend bool operator==(const Submit&, const Submit&) = default;
};
/// From now on nothing of an earlier attempt counts. Whoever cannot know which numbers the attempts before gave to checkpoints
/// that came to nothing, such as a new leader, leaves room: parts of them may still lie on disks.
struct BeginAttempt {
  JobId job = 0;
  std::uint64_t attempt = 0;
  std::vector<ClusterNodeId> slots;
  CheckpointId checkpoints_used = 0;
  std::uint64_t change = 0;  // the pending one under whose plan it runs; 0: under the job's. One that was tried before is undone

  friend bool operator==(const BeginAttempt&, const BeginAttempt&) = default;
};
/// Makes a checkpoint complete. Its manifest names the attempt.
struct CommitCheckpoint {
  JobId job = 0;
  Manifest manifest;
  Barrier::Afterwards afterwards = Barrier::Afterwards::GoOn;
  std::optional<std::int64_t> pause_ms = {};      // how long the job stood still for the change that is done with it
  std::optional<std::uint64_t> moved_bytes = {};  // state that its new tasks took over; empty: all there was

  friend bool operator==(const CommitCheckpoint&, const CommitCheckpoint&) = default;
};
/// Said again it changes nothing. A job that is to end can only be cancelled.
struct Wish {
  JobId job = 0;
  JobWish wish = JobWish::Run;
  std::string savepoint;

  friend bool operator==(const Wish&, const Wish&) = default;
};
/// What a running attempt takes in is done with it, and so is all that is asked of a job that never ran. A token that one of the job's
/// remembered changes has stands for that change, and nothing more is done.
struct ChangeJob {
  JobId job = 0;
  std::string what;  // for people
  PlanStep step;
  std::int64_t asked_ms = 0;
  enum class Behind : std::uint8_t { Others, Nobody } behind = Behind::Others;  // Nobody: refused while another is under way
  std::int64_t pause_ms = 0;                                                    // of one that has happened already and is noted
  std::string token = {};

  friend bool operator==(const ChangeJob&, const ChangeJob&) = default;
};
/// Of one that is not done: it comes to nothing.
struct EndChange {
  JobId job = 0;
  std::uint64_t change = 0;
  std::string why;
  std::int64_t ended_ms = 0;
  enum class Which : std::uint8_t { UnderWay, Waiting } which = Which::UnderWay;  // refused when the change is the other
  SharedErrorDetails failure = {};                                                // as in EndedChange

  friend bool operator==(const EndChange&, const EndChange&) = default;
};
/// The change that is under way has come so far.
struct EnterStage {
  JobId job = 0;
  std::uint64_t change = 0;
  std::string stage;

  friend bool operator==(const EnterStage&, const EnterStage&) = default;
};
struct EndJob {
  JobId job = 0;
  std::uint64_t attempt = 0;  // 0: it never began
  JobOutcome outcome;
  std::int64_t ended_ms = 0;
  JobTotals totals = {};

  friend bool operator==(const EndJob&, const EndJob&) = default;
};
/// The next savepoint that becomes complete goes to that directory, and the job runs on. One at a time.
struct TakeSavepoint {
  JobId job = 0;
  std::string directory;

  friend bool operator==(const TakeSavepoint&, const TakeSavepoint&) = default;
};
/// That one is written, or will not be.
struct SavepointTaken {
  JobId job = 0;
  std::string directory;
  std::string error;  // empty: it is there

  friend bool operator==(const SavepointTaken&, const SavepointTaken&) = default;
};
/// Only of jobs that have ended.
struct ForgetJob {
  JobId job = 0;

  friend bool operator==(const ForgetJob&, const ForgetJob&) = default;
};
/// A new node, or what has changed about a known one. Another node of the same address is forgotten: it cannot be there as
/// well, so it is the one whose data directory was lost.
struct AdmitNode {
  ClusterNode node;

  friend bool operator==(const AdmitNode&, const AdmitNode&) = default;
};
struct ForgetNode {
  ClusterNodeId node = 0;

  friend bool operator==(const ForgetNode&, const ForgetNode&) = default;
};
/// All of the changes or none. Requires protocol 3 on every node.
struct ChangeEntries {
  std::vector<EntryChange> changes;

  friend bool operator==(const ChangeEntries&, const ChangeEntries&) = default;
};
/// Removes several objects of the catalog, or none. Requires protocol 4 on every node.
struct DropObjects {
  std::vector<EntryChange> changes;  // erase the entries of the objects
  std::vector<JobId> jobs;           // of materialized views; each is cancelled, or forgotten if it has ended

  friend bool operator==(const DropObjects&, const DropObjects&) = default;
};

/// Fills a cluster that has never had a job from a backup. Requires protocol 5 on every node, as does the next command.
struct RestoreCluster {
  JobId next_job = 1;
  std::vector<JobRecord> jobs = {};  // in the order in which they start
  std::vector<EntryChange> changes = {};

  friend bool operator==(const RestoreCluster&, const RestoreCluster&) = default;
};

/// Replaces a job by its record from the backup, provided that it still has this newest checkpoint and this wish.
struct RewindJob {
  JobRecord job;
  CheckpointId lost = 0;
  JobWish wish = JobWish::Run;

  friend bool operator==(const RewindJob&, const RewindJob&) = default;
};

}  // namespace command

using ClusterCommand = std::variant<command::Submit, command::BeginAttempt, command::CommitCheckpoint, command::Wish, command::EndJob,
                                    command::ForgetJob, command::AdmitNode, command::ForgetNode, command::TakeSavepoint,
                                    command::SavepointTaken, command::ChangeJob, command::EndChange, command::EnterStage,
                                    command::ChangeEntries, command::DropObjects, command::RestoreCluster, command::RewindJob>;

/// What an accepted command did.
struct Applied {
  enum class Effect : std::uint8_t { Changed, Nothing } effect = Effect::Changed;  // Nothing: all was so already
  JobId job = 0;                            // which it was about; of Submit: the job, new or known by its token
  std::vector<ClusterNodeId> forgotten = {};  // nodes
  std::uint64_t change = 0;                 // of ChangeJob: its number

  friend bool operator==(const Applied&, const Applied&) = default;
};

class ClusterState {
 public:
  struct Content {
    JobId next_job = 1;
    std::map<JobId, JobRecord> jobs;
    std::map<ClusterNodeId, ClusterNode> nodes;
    StoredEntries entries = {};

    friend bool operator==(const Content&, const Content&) = default;
  };

  ClusterState() = default;
  /// As a snapshot has it. An Error when it contradicts itself.
  static Result<ClusterState> of(Content content);

  /// An Error when the command is refused, saying why; the state is then as before.
  Result<Applied> apply(const ClusterCommand& command);

  const std::map<JobId, JobRecord>& jobs() const { return content_.jobs; }
  const std::map<ClusterNodeId, ClusterNode>& nodes() const { return content_.nodes; }
  const StoredEntries& entries() const { return content_.entries; }
  /// Null when there is none, or it was forgotten.
  const JobRecord* job(JobId id) const;
  const Content& content() const { return content_; }

  friend bool operator==(const ClusterState&, const ClusterState&) = default;

 private:
  Result<Applied> on(const command::Submit& submit);
  Result<Applied> on(const command::ForgetJob& forget);
  Result<Applied> on(const command::AdmitNode& admit);
  Result<Applied> on(const command::ForgetNode& forget);
  Result<Applied> on(const command::ChangeJob& change);
  Result<Applied> on(const command::ChangeEntries& change);
  Result<Applied> on(const command::DropObjects& drop);
  Result<Applied> on(const command::RestoreCluster& restore);
  Result<Applied> on(const command::RewindJob& rewind);
  /// All other commands apply to a job that has not ended.
  template <class Command>
  Result<Applied> on(const Command& command);
  Result<Applied> on(JobRecord& job, const command::BeginAttempt& begin);
  Result<Applied> on(JobRecord& job, const command::CommitCheckpoint& commit);
  Result<Applied> on(JobRecord& job, const command::Wish& wish);
  Result<Applied> on(JobRecord& job, const command::EndJob& end);
  Result<Applied> on(JobRecord& job, const command::TakeSavepoint& take);
  Result<Applied> on(JobRecord& job, const command::SavepointTaken& taken);
  Result<Applied> on(JobRecord& job, const command::EndChange& end);
  Result<Applied> on(JobRecord& job, const command::EnterStage& enter);

  Result<JobRecord*> live_job(JobId id);
  Result<Applied> change_job(JobRecord& job, const command::ChangeJob& change) const;
  Result<void> check_free(const std::vector<std::string>& files, JobId for_job) const;

  Content content_;
};

}  // namespace weir
