#include <weir/wire/cluster_state_codec.hpp>

#include <capnp/message.h>

#include <weir/record/error_records.hpp>
#include <weir/wire/flat_message.hpp>
#include <weir/wire/job_change_codec.hpp>
#include <weir/wire/legacy_changes.hpp>
#include <weir/wire/legacy_errors.hpp>
#include <weir/wire/message.hpp>

#include "cluster_state.capnp.h"

namespace weir::wire {
namespace {

// An enumerator is stored by its number.
static_assert(static_cast<int>(JobWish::Run) == static_cast<int>(schema::JobWish::RUN));
static_assert(static_cast<int>(JobWish::Stop) == static_cast<int>(schema::JobWish::STOP));
static_assert(static_cast<int>(JobWish::Savepoint) == static_cast<int>(schema::JobWish::SAVEPOINT));
static_assert(static_cast<int>(JobWish::Cancel) == static_cast<int>(schema::JobWish::CANCEL));
static_assert(static_cast<int>(JobOutcome::State::Finished) == static_cast<int>(schema::OutcomeState::FINISHED));
static_assert(static_cast<int>(JobOutcome::State::Stopped) == static_cast<int>(schema::OutcomeState::STOPPED));
static_assert(static_cast<int>(JobOutcome::State::Failed) == static_cast<int>(schema::OutcomeState::FAILED));
static_assert(static_cast<int>(ClusterNode::Role::Eligible) == static_cast<int>(schema::NodeRole::ELIGIBLE));
static_assert(static_cast<int>(ClusterNode::Role::WorkerOnly) == static_cast<int>(schema::NodeRole::WORKER_ONLY));

using Afterwards = Barrier::Afterwards;

capnp::Data::Reader data(const std::vector<std::byte>& bytes) {
  return {reinterpret_cast<const capnp::byte*>(bytes.data()), bytes.size()};
}

std::span<const std::byte> bytes_of(capnp::Data::Reader stored) { return std::as_bytes(std::span(stored.begin(), stored.size())); }

Manifest read_manifest(capnp::Data::Reader stored) { return decode_manifest(bytes_of(stored)).or_throw(); }

void write(const RestartOptions& ours, schema::Restart::Builder stored) {
  stored.setAttempts(ours.attempts);
  stored.setInVain(ours.in_vain);
  stored.setFirstDelayMs(ours.first_delay.count());
  stored.setLongestDelayMs(ours.longest_delay.count());
  stored.setFactor(ours.factor);
  stored.setForgetAfterMs(ours.forget_after.count());
}

RestartOptions read(schema::Restart::Reader stored) {
  return {.attempts = stored.getAttempts(),
          .in_vain = stored.getInVain(),
          .first_delay = Duration(stored.getFirstDelayMs()),
          .longest_delay = Duration(stored.getLongestDelayMs()),
          .factor = stored.getFactor(),
          .forget_after = Duration(stored.getForgetAfterMs())};
}

void write(const std::map<std::string, std::string>& ours, capnp::List<schema::Option>::Builder stored) {
  capnp::uint next = 0;
  for (const auto& [name, value] : ours) {
    stored[next].setName(text(name));
    stored[next++].setValue(text(value));
  }
}

std::map<std::string, std::string> read(capnp::List<schema::Option>::Reader stored) {
  std::map<std::string, std::string> ours;
  for (const auto option : stored) ours.insert_or_assign(text(option.getName()), text(option.getValue()));
  return ours;
}

void write(const JobSpec& ours, schema::JobSpec::Builder stored) {
  stored.setName(text(ours.name));
  stored.setBundle(text(ours.bundle));
  const auto options = legacy::with_links(ours.options, ours.links);
  write(options, stored.initOptions(size_of(options)));
  stored.setParallelism(ours.parallelism);
  stored.setKeyGroups(ours.key_groups);
  if (ours.checkpoint_interval) stored.setCheckpointIntervalMs(ours.checkpoint_interval->count());
  write(ours.restart, stored.initRestart());
  stored.setAlignmentLimitMs(ours.alignment_limit.count());
  stored.setRetained(ours.retained);
  stored.setReplication(ours.replication);
  stored.setReplicationFollowsQuorum(ours.replication_follows_quorum);
  stored.setAdaptiveCheckpoints(ours.adaptive_checkpoints);
  stored.setFromSavepoint(text(ours.from_savepoint));
  write_texts(ours.writes, stored.initWrites(size_of(ours.writes)));
  write_texts(ours.drop_state, stored.initDropState(size_of(ours.drop_state)));
  write(ours.moved, stored.initMoved(size_of(ours.moved)));
}

JobSpec read(schema::JobSpec::Reader stored) {
  JobSpec spec;
  spec.name = text(stored.getName());
  spec.bundle = text(stored.getBundle());
  spec.options = read(stored.getOptions());
  spec.links = legacy::take_links(spec.options);
  spec.parallelism = stored.getParallelism();
  spec.key_groups = stored.getKeyGroups();
  if (stored.getCheckpointIntervalMs() >= 0) spec.checkpoint_interval = Duration(stored.getCheckpointIntervalMs());
  spec.restart = read(stored.getRestart());
  spec.alignment_limit = Duration(stored.getAlignmentLimitMs());
  spec.retained = stored.getRetained();
  spec.replication = stored.getReplication();
  spec.replication_follows_quorum = stored.getReplicationFollowsQuorum();
  spec.adaptive_checkpoints = stored.getAdaptiveCheckpoints();
  spec.from_savepoint = text(stored.getFromSavepoint());
  spec.writes = read_texts(stored.getWrites());
  spec.drop_state = read_texts(stored.getDropState());
  spec.moved = read(stored.getMoved());
  return spec;
}

void write(const JobOutcome& ours, schema::Outcome::Builder stored) {
  stored.setState(static_cast<schema::OutcomeState>(ours.state));
  stored.setMessage(text(ours.message));
  stored.setRestoredFrom(ours.restored_from);
  stored.setEndedWith(ours.ended_with);
  if (ours.state == JobOutcome::State::Failed) {
    const std::string details = wire::encode<ErrorDetails>(*ours.details);
    stored.setDetails({reinterpret_cast<const capnp::byte*>(details.data()), details.size()});
  }
}

JobOutcome read(schema::Outcome::Reader stored) {
  JobOutcome outcome{enumerator(stored.getState(), JobOutcome::State::Failed, "outcome"), text(stored.getMessage()),
                     stored.getRestoredFrom(), stored.getEndedWith()};
  if (stored.hasDetails())
    outcome.details = wire::decode<ErrorDetails>(std::string(stored.getDetails().begin(), stored.getDetails().end())).or_throw();
  else if (outcome.state == JobOutcome::State::Failed) outcome.details = legacy_failure_details(outcome.message);
  return outcome;
}

void write(const JobTotals& ours, schema::Totals::Builder stored) {
  stored.setRecordsRead(ours.records_read);
  stored.setRecordsWritten(ours.records_written);
  auto late = stored.initRecordsLate(size_of(ours.records_late));
  capnp::uint next = 0;
  for (const auto& [name, records] : ours.records_late) {
    late[next].setOperator(text(name));
    late[next++].setRecords(records);
  }
}

JobTotals read(schema::Totals::Reader stored) {
  JobTotals totals{stored.getRecordsRead(), stored.getRecordsWritten(), {}};
  for (const auto late : stored.getRecordsLate()) totals.records_late.insert_or_assign(text(late.getOperator()), late.getRecords());
  return totals;
}

void write(const ClusterNode& ours, schema::Node::Builder stored) {
  stored.setId(ours.id);
  stored.setName(text(ours.name));
  stored.setAddress(text(ours.address));
  stored.setHttp(text(ours.http));
  stored.setRole(static_cast<schema::NodeRole>(ours.role));
}

ClusterNode read(schema::Node::Reader stored) {
  return {stored.getId(), text(stored.getName()), text(stored.getAddress()), text(stored.getHttp()),
          enumerator(stored.getRole(), ClusterNode::Role::WorkerOnly, "role of a node")};
}

void write(const std::vector<ClusterNodeId>& ours, capnp::List<std::uint64_t>::Builder stored) {
  for (capnp::uint i = 0; i < stored.size(); ++i) stored.set(i, ours[i]);
}

std::vector<ClusterNodeId> read(capnp::List<std::uint64_t>::Reader stored) {
  std::vector<ClusterNodeId> ours;
  for (const std::uint64_t id : stored) ours.push_back(id);
  return ours;
}

JobWish read(schema::JobWish stored) { return enumerator(stored, JobWish::Cancel, "wish"); }

void write(const LiveSavepoint& ours, schema::LiveSavepoint::Builder stored) {
  stored.setDirectory(text(ours.directory));
  if (ours.manifest) stored.setManifest(data(weir::encode(*ours.manifest)));
  stored.setOver(ours.over);
  stored.setError(text(ours.error));
}

LiveSavepoint read(schema::LiveSavepoint::Reader stored) {
  LiveSavepoint savepoint{text(stored.getDirectory()), {}, stored.getOver(), text(stored.getError())};
  if (stored.hasManifest()) savepoint.manifest = read_manifest(stored.getManifest());
  return savepoint;
}

void write(const JobRecord& ours, schema::Job::Builder stored) {
  stored.setId(ours.id);
  write(ours.spec, stored.initSpec());
  stored.setToken(text(ours.token));
  stored.setSubmittedMs(ours.submitted_ms);
  stored.setWish(static_cast<schema::JobWish>(ours.wish));
  stored.setSavepoint(text(ours.savepoint));
  stored.setAttempt(ours.attempt);
  write(ours.slots, stored.initSlots(size_of(ours.slots)));
  stored.setCheckpointsUsed(ours.checkpoints_used);
  auto manifests = stored.initManifests(size_of(ours.manifests));
  for (capnp::uint i = 0; i < manifests.size(); ++i) manifests.set(i, data(weir::encode(ours.manifests[i])));
  stored.setEnding(ours.ending);
  stored.setChangedAttempts(ours.changed_attempts);
  if (ours.outcome) write(*ours.outcome, stored.initOutcome());
  stored.setEndedMs(ours.ended_ms);
  write(ours.totals, stored.initTotals());
  if (ours.live_savepoint) write(*ours.live_savepoint, stored.initLiveSavepoint());
  if (ours.probation) stored.setProbation(data(wire::encode(*ours.probation)));
  stored.setPlan(data(wire::encode(ours.plan)));
  auto pending = stored.initPending(size_of(ours.pending));
  for (capnp::uint i = 0; i < pending.size(); ++i) pending.set(i, data(wire::encode(ours.pending[i])));
  auto changes = stored.initChanges(size_of(ours.changes));
  for (capnp::uint i = 0; i < changes.size(); ++i) changes.set(i, data(wire::encode(ours.changes[i])));
}

JobRecord read(schema::Job::Reader stored) {
  JobRecord job;
  job.id = stored.getId();
  job.spec = read(stored.getSpec());
  job.token = text(stored.getToken());
  job.submitted_ms = stored.getSubmittedMs();
  job.wish = read(stored.getWish());
  job.savepoint = text(stored.getSavepoint());
  job.attempt = stored.getAttempt();
  job.slots = read(stored.getSlots());
  job.checkpoints_used = stored.getCheckpointsUsed();
  for (const auto manifest : stored.getManifests()) job.manifests.push_back(read_manifest(manifest));
  job.ending = stored.getEnding();
  job.changed_attempts = stored.getChangedAttempts();
  if (stored.hasOutcome()) job.outcome = read(stored.getOutcome());
  job.ended_ms = stored.getEndedMs();
  job.totals = read(stored.getTotals());
  if (stored.hasLiveSavepoint()) job.live_savepoint = read(stored.getLiveSavepoint());
  if (stored.hasProbation()) job.probation = decode_probation(bytes_of(stored.getProbation()));
  job.plan = stored.hasPlan() ? decode_job_plan(bytes_of(stored.getPlan())) : first_plan(job.spec);
  for (const auto change : stored.getPending()) job.pending.push_back(decode_pending_change(bytes_of(change)));
  for (const auto change : stored.getChanges()) job.changes.push_back(decode_ended_change(bytes_of(change)));
  return job;
}

class CommandWriter {
 public:
  explicit CommandWriter(schema::Command::Builder stored) : stored_(stored) {}

  void operator()(const command::Submit& ours) {
    auto submit = stored_.initSubmit();
    write(ours.spec, submit.initSpec());
    submit.setToken(text(ours.token));
    submit.setSubmittedMs(ours.submitted_ms);
  }
  void operator()(const command::BeginAttempt& ours) {
    auto begin = stored_.initBeginAttempt();
    begin.setJob(ours.job);
    begin.setAttempt(ours.attempt);
    write(ours.slots, begin.initSlots(size_of(ours.slots)));
    begin.setCheckpointsUsed(ours.checkpoints_used);
    begin.setChange(ours.change);
  }
  void operator()(const command::CommitCheckpoint& ours) {
    auto commit = stored_.initCommitCheckpoint();
    commit.setJob(ours.job);
    commit.setManifest(data(weir::encode(ours.manifest)));
    commit.setLast(ours.afterwards == Afterwards::End);
    commit.setPauseMs(ours.pause_ms.value_or(-1));
    if (ours.moved_bytes) commit.setMovedBytes(static_cast<std::int64_t>(*ours.moved_bytes));
  }
  void operator()(const command::Wish& ours) {
    auto wish = stored_.initWish();
    wish.setJob(ours.job);
    wish.setWish(static_cast<schema::JobWish>(ours.wish));
    wish.setSavepoint(text(ours.savepoint));
  }
  void operator()(const command::EndJob& ours) {
    auto end = stored_.initEndJob();
    end.setJob(ours.job);
    end.setAttempt(ours.attempt);
    write(ours.outcome, end.initOutcome());
    end.setEndedMs(ours.ended_ms);
    write(ours.totals, end.initTotals());
  }
  void operator()(const command::ForgetJob& ours) { stored_.setForgetJob(ours.job); }
  void operator()(const command::AdmitNode& ours) { write(ours.node, stored_.initAdmitNode()); }
  void operator()(const command::ForgetNode& ours) { stored_.setForgetNode(ours.node); }
  void operator()(const command::TakeSavepoint& ours) {
    auto take = stored_.initTakeSavepoint();
    take.setJob(ours.job);
    take.setDirectory(text(ours.directory));
  }
  void operator()(const command::SavepointTaken& ours) {
    auto taken = stored_.initSavepointTaken();
    taken.setJob(ours.job);
    taken.setDirectory(text(ours.directory));
    taken.setError(text(ours.error));
  }
  void operator()(const command::ChangeJob& ours) {
    auto change = stored_.initChangeJob();
    change.setJob(ours.job);
    change.setWhat(text(ours.what));
    change.setStep(data(wire::encode(ours.step)));
    change.setAskedMs(ours.asked_ms);
    change.setAlone(ours.behind == command::ChangeJob::Behind::Nobody);
    change.setPauseMs(ours.pause_ms);
    change.setToken(text(ours.token));
  }
  void operator()(const command::EndChange& ours) {
    auto end = stored_.initEndChange();
    end.setJob(ours.job);
    end.setChange(ours.change);
    end.setWhy(text(ours.why));
    end.setEndedMs(ours.ended_ms);
    end.setWaiting(ours.which == command::EndChange::Which::Waiting);
    if (ours.failure == SharedErrorDetails()) return;
    const std::string failure = wire::encode<ErrorDetails>(*ours.failure);
    end.setFailure({reinterpret_cast<const capnp::byte*>(failure.data()), failure.size()});
  }
  void operator()(const command::EnterStage& ours) {
    auto enter = stored_.initEnterStage();
    enter.setJob(ours.job);
    enter.setChange(ours.change);
    enter.setStage(text(ours.stage));
  }
  void operator()(const command::ChangeEntries& ours) { write_changes(stored_.initChangeEntries(size_of(ours.changes)), ours.changes); }
  void operator()(const command::DropObjects& ours) {
    auto drop = stored_.initDropObjects();
    write_changes(drop.initChanges(size_of(ours.changes)), ours.changes);
    drop.setJobs(kj::arrayPtr(ours.jobs.data(), ours.jobs.size()));
  }
  void operator()(const command::RestoreCluster& ours) {
    auto restore = stored_.initRestoreCluster();
    restore.setNextJob(ours.next_job);
    auto jobs = restore.initJobs(size_of(ours.jobs));
    for (capnp::uint i = 0; i < jobs.size(); ++i) write(ours.jobs[i], jobs[i]);
    write_changes(restore.initChanges(size_of(ours.changes)), ours.changes);
  }

  void operator()(const command::RewindJob& ours) {
    auto rewind = stored_.initRewindJob();
    write(ours.job, rewind.initJob());
    rewind.setLost(ours.lost);
    rewind.setWish(static_cast<schema::JobWish>(ours.wish));
  }

  static void write_changes(capnp::List<schema::EntryChange>::Builder changes, const std::vector<EntryChange>& ours) {
    capnp::uint next = 0;
    for (const EntryChange& change : ours) {
      auto stored = changes[next++];
      stored.setKind(text(change.kind));
      stored.setName(text(change.name));
      if (change.value) stored.setValue(text(*change.value));
      if (change.expected) stored.setExpected(static_cast<std::int64_t>(*change.expected));
    }
  }

 private:
  schema::Command::Builder stored_;
};

command::Submit read(schema::Submit::Reader stored) { return {read(stored.getSpec()), text(stored.getToken()), stored.getSubmittedMs()}; }

command::BeginAttempt read(schema::BeginAttempt::Reader stored) {
  return {stored.getJob(), stored.getAttempt(), read(stored.getSlots()), stored.getCheckpointsUsed(), stored.getChange()};
}

command::CommitCheckpoint read(schema::CommitCheckpoint::Reader stored) {
  const std::int64_t pause = stored.getPauseMs();
  const std::int64_t moved = stored.getMovedBytes();
  return {stored.getJob(), read_manifest(stored.getManifest()), stored.getLast() ? Afterwards::End : Afterwards::GoOn,
          pause < 0 ? std::nullopt : std::optional(pause), moved < 0 ? std::nullopt : std::optional<std::uint64_t>(moved)};
}

command::Wish read(schema::Wish::Reader stored) { return {stored.getJob(), read(stored.getWish()), text(stored.getSavepoint())}; }

command::EndJob read(schema::EndJob::Reader stored) {
  return {stored.getJob(), stored.getAttempt(), read(stored.getOutcome()), stored.getEndedMs(),
          read(stored.getTotals())};
}

command::TakeSavepoint read(schema::TakeSavepoint::Reader stored) { return {stored.getJob(), text(stored.getDirectory())}; }

command::SavepointTaken read(schema::SavepointTaken::Reader stored) {
  return {stored.getJob(), text(stored.getDirectory()), text(stored.getError())};
}

command::ChangeJob read(schema::ChangeJob::Reader stored) {
  using Behind = command::ChangeJob::Behind;
  return {stored.getJob(),
          text(stored.getWhat()),
          decode_plan_step(bytes_of(stored.getStep()), text(stored.getWhat())),
          stored.getAskedMs(),
          stored.getAlone() ? Behind::Nobody : Behind::Others,
          stored.getPauseMs(),
          text(stored.getToken())};
}

command::EndChange read(schema::EndChange::Reader stored) {
  using Which = command::EndChange::Which;
  command::EndChange end{stored.getJob(), stored.getChange(), text(stored.getWhy()), stored.getEndedMs(),
                         stored.getWaiting() ? Which::Waiting : Which::UnderWay};
  if (stored.hasFailure())
    end.failure = wire::decode<ErrorDetails>(std::string(stored.getFailure().begin(), stored.getFailure().end())).or_throw();
  return end;
}

command::EnterStage read(schema::EnterStage::Reader stored) { return {stored.getJob(), stored.getChange(), text(stored.getStage())}; }

command::ChangeEntries read(capnp::List<schema::EntryChange>::Reader stored) {
  command::ChangeEntries ours;
  for (const auto one : stored) {
    EntryChange& change = ours.changes.emplace_back(EntryChange{text(one.getKind()), text(one.getName())});
    if (one.hasValue()) change.value = text(one.getValue());
    if (one.getExpected() >= 0) change.expected = static_cast<std::uint64_t>(one.getExpected());
  }
  return ours;
}

command::DropObjects read(schema::DropObjects::Reader stored) {
  command::DropObjects ours{read(stored.getChanges()).changes, {}};
  for (const JobId job : stored.getJobs()) ours.jobs.push_back(job);
  return ours;
}

command::RestoreCluster read(schema::RestoreCluster::Reader stored) {
  command::RestoreCluster ours{stored.getNextJob(), {}, read(stored.getChanges()).changes};
  for (const auto job : stored.getJobs()) ours.jobs.push_back(read(job));
  return ours;
}

command::RewindJob read(schema::RewindJob::Reader stored) { return {read(stored.getJob()), stored.getLost(), read(stored.getWish())}; }

void write(const StoredEntries& ours, schema::Entries::Builder stored) {
  stored.setRevision(ours.revision);
  capnp::uint count = 0;
  for (const auto& [kind, named] : ours.kinds) count += size_of(named);
  auto entries = stored.initEntries(count);
  capnp::uint next = 0;
  for (const auto& [kind, named] : ours.kinds) {
    for (const auto& [name, entry] : named) {
      auto one = entries[next++];
      one.setKind(text(kind));
      one.setName(text(name));
      one.setValue(text(entry.value));
      one.setVersion(entry.version);
    }
  }
}

StoredEntries read(schema::Entries::Reader stored) {
  StoredEntries ours{stored.getRevision()};
  for (const auto one : stored.getEntries())
    ours.kinds[text(one.getKind())][text(one.getName())] = {text(one.getValue()), one.getVersion()};
  return ours;
}

ClusterCommand read(schema::Command::Reader stored) {
  switch (stored.which()) {
    case schema::Command::SUBMIT: return read(stored.getSubmit());
    case schema::Command::BEGIN_ATTEMPT: return read(stored.getBeginAttempt());
    case schema::Command::COMMIT_CHECKPOINT: return read(stored.getCommitCheckpoint());
    case schema::Command::WISH: return read(stored.getWish());
    case schema::Command::END_JOB: return read(stored.getEndJob());
    case schema::Command::FORGET_JOB: return command::ForgetJob{stored.getForgetJob()};
    case schema::Command::ADMIT_NODE: return command::AdmitNode{read(stored.getAdmitNode())};
    case schema::Command::FORGET_NODE: return command::ForgetNode{stored.getForgetNode()};
    case schema::Command::TAKE_SAVEPOINT: return read(stored.getTakeSavepoint());
    case schema::Command::SAVEPOINT_TAKEN: return read(stored.getSavepointTaken());
    case schema::Command::CHANGE_JOB: return read(stored.getChangeJob());
    case schema::Command::END_CHANGE: return read(stored.getEndChange());
    case schema::Command::ENTER_STAGE: return read(stored.getEnterStage());
    case schema::Command::CHANGE_ENTRIES: return read(stored.getChangeEntries());
    case schema::Command::DROP_OBJECTS: return read(stored.getDropObjects());
    case schema::Command::RESTORE_CLUSTER: return read(stored.getRestoreCluster());
    case schema::Command::REWIND_JOB: return read(stored.getRewindJob());
  }
  throw Failure("this Weir does not know command " + std::to_string(static_cast<unsigned>(stored.which())));
}

ClusterState read(schema::ClusterState::Reader stored) {
  ClusterState::Content content;
  content.next_job = stored.getNextJob();
  content.entries = read(stored.getEntries());
  for (const auto one : stored.getJobs()) {
    JobRecord job = read(one);
    const JobId id = job.id;
    if (!content.jobs.emplace(id, std::move(job)).second) throw Failure("job " + std::to_string(id) + " is listed twice");
  }
  for (const auto one : stored.getNodes()) {
    ClusterNode node = read(one);
    const ClusterNodeId id = node.id;
    if (!content.nodes.emplace(id, std::move(node)).second) throw Failure("node " + std::to_string(id) + " is listed twice");
  }
  return ClusterState::of(std::move(content)).or_throw();
}

}  // namespace

std::vector<std::byte> encode(const ClusterCommand& command) {
  capnp::MallocMessageBuilder message;
  std::visit(CommandWriter(message.initRoot<schema::Command>()), command);
  return flat_bytes(message);
}

std::vector<std::byte> encode(const ClusterState& state) {
  capnp::MallocMessageBuilder message;
  auto root = message.initRoot<schema::ClusterState>();
  root.setNextJob(state.content().next_job);
  auto jobs = root.initJobs(size_of(state.jobs()));
  capnp::uint next = 0;
  for (const auto& [id, job] : state.jobs()) write(job, jobs[next++]);
  auto nodes = root.initNodes(size_of(state.nodes()));
  next = 0;
  for (const auto& [id, node] : state.nodes()) write(node, nodes[next++]);
  write(state.entries(), root.initEntries());
  return flat_bytes(message);
}

std::vector<std::byte> encode(const StoredEntries& entries) {
  capnp::MallocMessageBuilder message;
  write(entries, message.initRoot<schema::Entries>());
  return flat_bytes(message);
}

Result<ClusterCommand> decode_command(std::span<const std::byte> bytes) {
  return read_value(bytes, "a command of the cluster's log",
                    [](capnp::MessageReader& message) { return read(message.getRoot<schema::Command>()); });
}

Result<ClusterState> decode_cluster_state(std::span<const std::byte> bytes) {
  return read_value(bytes, "a cluster's state",
                    [](capnp::MessageReader& message) { return read(message.getRoot<schema::ClusterState>()); });
}

Result<StoredEntries> decode_entries(std::span<const std::byte> bytes) {
  return read_value(bytes, "a cluster's entries", [](capnp::MessageReader& message) { return read(message.getRoot<schema::Entries>()); });
}

}  // namespace weir::wire
