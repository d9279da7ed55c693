#include <weir/actors/fault_response.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/error_codes.hpp>
#include <weir/coordination/fault_findings.hpp>
#include <weir/coordination/worker_errors.hpp>
#include <weir/wire/legacy_errors.hpp>
#include <weir/wire/mount_messages.hpp>

namespace weir {
namespace {

constexpr Duration kFaultCheckInterval{1000};
constexpr Duration kWaitForHungNode{6000};  // in addition to the time that the disk's probe has waited

}  // namespace

void FaultResponse::on_quarantine(const Quarantine::Change& change) {
  const NodeFault& fault = change.fault;
  if (fault.job != 0 && fault.job != job_.id) return;
  due_ = job_.now();
  const bool moves_replicas = fault.job == 0 || fault.kind == NodeFault::Kind::Store || fault.kind == NodeFault::Kind::Flapping;
  if (change.is_readmitted) {
    if (moves_replicas) copies_.doubt();  // there may have been too few nodes for all replicas
    return;
  }
  if (diagnosis::endangers_replicas(fault)) copies_.doubt();
  if (fault.kind == NodeFault::Kind::HungDisk) change_.on_node_lost(fault.node);
  if (!is_affected_by(fault)) return;
  recent_.add(fault, job_.now());
  wants_checkpoint_ = true;
  const auto pending = job_.supervisor.checkpoints().under_way();
  if (!pending || fault.job != 0 || fault.kind == NodeFault::Kind::FailingDisk || !layout_.stores_through(fault)) return;
  const Error why{diagnosis::quarantine_finding(fault, job_.environment.state()).sentence, error_codes::kReplicaUnreachable};
  job_.supervisor.store_failed(*pending, why.message, job_.now(), why.details);
}

bool FaultResponse::is_affected_by(const NodeFault& fault) const {
  const auto runs_on = [&](ClusterNodeId node) { return std::ranges::count(job_.record().slots, node) > 0; };
  return fault.job != 0 || layout_.stores_through(fault) || (runs_on(fault.node) && (fault.peer == 0 || runs_on(fault.peer)));
}

void FaultResponse::observe(const JobEffect& effect) {
  if (std::holds_alternative<effect::Begin>(effect)) {
    for (const auto& [one, other] : links_.conclude(job_.now())) quarantine().add({NodeFault::Kind::Link, one, other, job_.id}, job_.now());
    blocked_.restart();
    heard_.clear();
    waited_.clear();
  } else if (std::holds_alternative<effect::Kill>(effect)) {
    find_silent_worker();
  } else if (std::holds_alternative<effect::Trigger>(effect)) {
    wants_checkpoint_ = false;
  } else if (std::holds_alternative<effect::Go>(effect)) {
    const bool is_late = std::exchange(was_interrupted_, false) && is_checkpoint_overdue();
    wants_checkpoint_ = is_late || recent_.has_faults();  // the sinks have waited long enough
  } else if (std::holds_alternative<effect::Complete>(effect)) {
    local_errors_.on_checkpoint(job_.now());
    if (job_.record().newest_checkpoint() == job_.supervisor.checkpoints().newest_regular()) blocked_.on_checkpoint();
    waited_.clear();
  }
  if (!due_ && !quarantine().empty()) due_ = job_.now();
}

void FaultResponse::on_figures(ClusterNodeId from, const wire::Figures& figures) {
  heard_[from] = job_.now();
  for (const wire::TaskFigures& task : figures.tasks) blocked_.observe(from, task, job_.now());
}

void FaultResponse::on_storing_failed(const wire::StoringFailed& failed) {
  const Error error = wire::received_error(failed.message, failed.details);
  if (error.is(error_codes::kReplicaUnreachable)) {
    job_.retry([this, checkpoint = failed.checkpoint] {
      if (job_.supervisor.checkpoints().newest_used() == checkpoint) wants_checkpoint_ = true;
    });
  }
  if (failed.node == 0) return;
  job_.live.refused_part = failed;
  if (job_.environment.nodes_up().size() == 1) return;
  quarantine().add({NodeFault::Kind::Store, failed.node, 0, job_.id, error}, job_.now());
}

/// Links also break when the leader stops the workers, so only the failure that ends an attempt counts.
TaskFailure FaultResponse::on_worker_failed(ClusterNodeId from, const wire::WorkerFailed& failed) {
  TaskFailure failure = wire::received_failure(failed);
  if (!has_attempt() || !failed.peer || *failed.peer >= job_.workers.size()) return failure;
  const ClusterNodeId other = (job_.workers.begin() + *failed.peer)->node;
  const std::string ends = job_.node_named(from) + " and " + job_.node_named(other);
  links_.broke({from, other});
  if (!recent_.has({NodeFault::Kind::Link, from, other})) explain_restart(other, "the link between the workers on " + ends + " failed");
  failure.message += " (between " + ends + ")";
  return failure;
}

TaskFailure FaultResponse::on_worker_gone(ClusterNodeId from, const wire::WorkerGone& gone) {
  TaskFailure failure = wire::received_failure(gone);
  if (gone.expected) return failure;
  links_.excuse(from);
  if (gone.crashed || job_.environment.state().nodes().size() == 1) return failure;
  if (failure.details.is(error_codes::kWorkerKilled)) explain_restart(from, "the worker on " + job_.node_named(from) + " was killed");
  failure.message += " (on " + job_.node_named(from) + ")";
  return failure;
}

void FaultResponse::on_node_gone(ClusterNodeId node) {
  links_.excuse(node);
  was_interrupted_ = was_interrupted_ || job_.workers.on(node) != nullptr;
  heard_.erase(node);
  recent_.forget(node);
}

void FaultResponse::on_reconnected(ClusterNodeId node) {
  constexpr Duration kFlappingWithin{120'000};
  const auto [last, is_first] = reconnected_.try_emplace(node, job_.now());
  const bool flaps = !is_first && job_.now() - std::exchange(last->second, job_.now()) < kFlappingWithin;
  if (flaps && has_room_without({node})) quarantine().add({NodeFault::Kind::Flapping, node, 0, job_.id}, job_.now());
  else explain_restart(node, "the connection to " + job_.node_named(node) + " broke");
}

/// A frozen worker is killed by its node, but the first sign of it may be a failed link of another worker.
void FaultResponse::find_silent_worker() {
  constexpr Duration kSilence{3000};  // two to six reports
  const auto oldest = std::ranges::min_element(heard_, {}, [](const auto& worker) { return worker.second; });
  if (oldest == heard_.end() || job_.now() - oldest->second < kSilence || change_.switches() || job_.supervisor.ending()) return;
  links_.excuse(oldest->first);
  explain_restart(oldest->first, "the worker on " + job_.node_named(oldest->first) + " stopped responding");
}

void FaultResponse::explain_restart(ClusterNodeId node, const std::string& why) {
  was_interrupted_ = true;
  recent_.add_restart(node, why, job_.now());
  due_ = job_.now();
}

/// Uses the wall clock, because another leader may have completed the last checkpoint.
bool FaultResponse::is_checkpoint_overdue() const {
  const auto interval = job_.supervisor.checkpoints().interval();
  const auto& manifests = job_.record().manifests;
  return interval && !manifests.empty() && Duration(job_.environment.wall_clock_ms() - manifests.front().completed_ms) >= *interval;
}

bool FaultResponse::has_room_without(std::set<ClusterNodeId> nodes) const {
  for (const NodeFault& fault : quarantine().faults(job_.id)) {
    if (fault.prevents_tasks()) nodes.insert(fault.node);
  }
  const JobPlan plan = change_.plan();
  std::uint64_t room = 0;
  for (const PlacementNode& node : job_.nodes_for(plan)) {
    if (!nodes.contains(node.id)) room += node.slots - std::min(node.slots, node.taken);
  }
  const bool can_shrink = plan.autoscale != 0 && job_.record().newest_checkpoint() != 0;
  return room >= (can_shrink ? 1 : plan.slots());
}

/// Code that cannot be loaded points to the node only if it has run before.
bool FaultResponse::is_failed_start(ClusterNodeId node, ClusterChange::FailedBy by, const TaskFailure& failure) const {
  for (const ErrorCode code : {error_codes::kLeaseExpired, error_codes::kWorkerKilled, error_codes::kOutOfMemory}) {
    if (failure.details.is(code)) return false;
  }
  if (job_.supervisor.phase() != JobSupervisor::Phase::Beginning || !job_.workers.on(node)->address.empty()) return false;
  return by == ClusterChange::FailedBy::Environment || job_.record().newest_checkpoint() != 0;
}

bool FaultResponse::blame(ClusterNodeId node, ClusterChange::FailedBy by, const TaskFailure& failure) {
  if (node == 0 || !has_attempt()) return false;
  const bool is_of_file = failure.details->error_number && !failure.details->path.empty();
  if (!is_of_file && !is_failed_start(node, by, failure)) return false;
  const NodeFault::Kind kind = is_of_file ? NodeFault::Kind::Mount : NodeFault::Kind::Start;
  const bool may_pass =
      is_of_file ? failure.remedy == TaskFailure::Remedy::Restart && job_.runs() : by != ClusterChange::FailedBy::PermanentError;
  if (!local_errors_.add(node, job_.now()) && may_pass) return false;  // an ordinary restart may suffice
  if (!has_room_without(local_errors_.nodes()) || !local_errors_.spend_retry()) {
    quarantine().acquit(job_.id, kind, job_.now());
    if (is_of_file && job_.environment.nodes_up().size() > 1)
      job_.environment.inform(job_.id, "a file error occurred on " + job_.node_named(node));
    return false;
  }
  for (const ClusterNodeId failed : local_errors_.nodes())
    quarantine().add({kind, failed, 0, job_.id, {failure.message, failure.details}}, job_.now());
  return true;
}

bool FaultResponse::retries_elsewhere(ClusterNodeId node, ClusterChange::FailedBy by, const TaskFailure& failure) {
  if (!blame(node, by, failure)) return false;
  job_.supervisor.lost({"", "", "on " + job_.node_named(node) + ", " + describe(failure), TaskFailure::Remedy::Restart, failure.details},
                       job_.now());
  return true;
}

std::optional<TaskFailure> FaultResponse::pursue() {
  if (wants_checkpoint_ && job_.supervisor.checkpoints().interval() && change_.allows_checkpoints()) job_.supervisor.checkpoint(job_.now());
  std::optional<ClusterNodeId> blocked = blocked_.take_verdict();
  if (due_ && *due_ <= job_.now()) {
    if (!blocked) blocked = blocked_node();
    limit_preparation();
    probe_mounts();
    show_findings();
    const bool is_idle = quarantine().empty() && recent_.empty();
    due_ = is_idle ? std::nullopt : std::optional(job_.now() + kFaultCheckInterval);
  }
  if (!blocked || !has_attempt() || !has_room_without({*blocked})) return std::nullopt;
  quarantine().add({NodeFault::Kind::Stall, *blocked, 0, job_.id}, job_.now());
  return TaskFailure{"", "", "the worker on " + job_.node_named(*blocked) + " is blocked by a disk that is full or does not respond"};
}

/// True if the start of the attempt, the pending checkpoint or the sinks' last commit may depend on the node's worker.
bool FaultResponse::waits_for(ClusterNodeId node) const {
  if (!has_attempt() || job_.workers.on(node) == nullptr) return false;
  if (!job_.runs() || job_.record().ending != 0) return true;
  const auto is_there = [&](std::uint32_t task) { return job_.live.node_of_task.at(task) == node; };
  return job_.supervisor.checkpoints().under_way() && std::ranges::any_of(job_.supervisor.journal()->awaited(), is_there);
}

/// Counts checks instead of reading the clock, so that a pause of the leader restarts nothing.
std::optional<ClusterNodeId> FaultResponse::blocked_node() {
  auto before = std::exchange(waited_, {});
  for (const NodeFault& fault : quarantine().faults(0)) {
    if (fault.kind != NodeFault::Kind::HungDisk || !fault.is_present || !waits_for(fault.node)) continue;
    waited_[fault.node] = before[fault.node] + kFaultCheckInterval;
    if (waited_[fault.node] > kWaitForHungNode) return fault.node;
  }
  return std::nullopt;
}

/// A change uses a node with a hung disk if the others have no room. That node may be unable to store the new bundle.
void FaultResponse::limit_preparation() {
  for (const NodeFault& fault : quarantine().faults(0)) {
    if (fault.kind != NodeFault::Kind::HungDisk || !fault.is_present || change_.waited_for(fault.node) <= kWaitForHungNode) continue;
    change_.driver().failed(diagnosis::quarantine_finding(fault, job_.environment.state()).sentence, ChangeDriver::Cause::Passing,
                            job_.now());
  }
}

void FaultResponse::probe_mounts() {
  for (const NodeFault& fault : quarantine().faults(job_.id)) {
    const ErrorDetails& error = *fault.error.details;
    if (fault.kind == NodeFault::Kind::Mount) job_.send(fault.node, 0, wire::ProbeMount{error.path, error.error_number.value_or(0)});
  }
}

void FaultResponse::show_findings() {
  const std::vector<NodeFault> current = quarantine().faults(job_.id);
  for (const NodeFault& fault : current) {
    if (!recent_.has(fault) && is_affected_by(fault)) recent_.add(fault, job_.now());
  }
  if (!job_.runs()) recent_.prolong_restart();
  job_.live.faults = recent_.update(current, job_.environment.state(), job_.now(), job_.environment.wall_clock_ms());
}

}  // namespace weir
