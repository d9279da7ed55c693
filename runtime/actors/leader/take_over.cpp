#include <weir/actors/take_over.hpp>

#include <algorithm>

#include <weir/coordination/protocol.hpp>
#include <weir/wire/job_shape_codec.hpp>
#include <weir/wire/legacy_errors.hpp>

namespace weir {

TakeOver::TakeOver(JobRunContext& job, ClusterChange& change, ProcessingTime deadline) : job_(job), change_(change), deadline_(deadline) {
  job_.show(JobPhase::TakingOver);
  job_.attempt = job_.record().attempt;
  job_.live.slots = job_.record().slots;
  job_.workers = AttemptWorkers(job_.live.slots);
  change_.follow_log();  // the attempt may run under the plan of a pending change
  ask();
}

void TakeOver::ask() {
  if (given_up_) return;
  const std::set<ClusterNodeId> up = job_.environment.nodes_up();
  for (const AttemptWorker& worker : job_.workers) {
    if (up.contains(worker.node) && asked_.insert(worker.node).second)
      job_.send(worker.node, job_.attempt, wire::ReportWorker{kProtocols.newest});
  }
}

void TakeOver::on_packet(ClusterNodeId from, const message::Packet& packet) {
  // A worker that has lost a link does not know that the other node is down.
  const auto said = [&](const TaskFailure& failure) {
    give_up("during the leader change, the worker on " + job_.node_named(from) + " reported: " + describe(failure) +
                nodes_missing_from(job_.environment.nodes_up()),
            failure.details);
  };
  message::on<wire::WorkerReport>(packet, [&](const auto& m) { on_report(from, m); });
  message::on<wire::TaskFinished>(packet, [&](const auto& m) { finished_.insert(m.task); });
  message::on<wire::TaskFailed>(packet, [&](const auto& m) { said(wire::received_failure(m)); });
  message::on<wire::WorkerFailed>(packet, [&](const auto& m) { said(wire::received_failure(m)); });
  message::on<wire::WorkerGone>(packet, [&](const auto& m) {
    job_.on_worker_gone(from, m);
    const Error why{"the worker on " + job_.node_named(from) + " ended: " + m.how, wire::received_failure(m).details};
    const ClusterNodeId first = job_.workers.begin()->node;  // it always has tasks
    const bool may_be_dismissed = m.expected && running_.empty() && from != first && asked_.contains(first);
    if (may_be_dismissed) absent_.emplace(from, why);
    else give_up(why.message, why.details);
  });
}

/// Lists the attempt's other nodes, for the end of a message.
std::string TakeOver::nodes_missing_from(const std::set<ClusterNodeId>& available) const {
  std::string names;
  for (const AttemptWorker& worker : job_.workers) {
    if (!available.contains(worker.node)) names += (names.empty() ? "" : ", ") + job_.node_named(worker.node);
  }
  return names.empty() ? "" : "; unavailable: " + names;
}

void TakeOver::on_report(ClusterNodeId from, const wire::WorkerReport& report) {
  if (given_up_) return;
  if (!report.running) return give_up("the worker on " + job_.node_named(from) + " was not running yet when the leader changed");
  if (report.workers != 0) job_.dismiss_workers(job_.workers, job_.attempt, report.workers);
  for (const auto& [node, why] : absent_) {
    if (job_.workers.on(node) != nullptr) return give_up(why.message, why.details);
  }
  const JobShape shape = wire::decode_job_shape(report.shape).or_throw();
  WEIR_CHECK(!job_.live.shape || *job_.live.shape == shape, "the workers of an attempt have different plans", from);
  job_.live.shape = shape;
  job_.releases.needs(change_.plan().bundle, report.series);
  finished_.insert(report.finished.begin(), report.finished.end());
  for (const std::uint32_t task : finished_) WEIR_CHECK(task < shape.tasks.size(), "a worker names a task that its job lacks", task);
  newest_used_ = std::max(newest_used_, report.newest_checkpoint);
  job_.generation = std::max(job_.generation, report.generation);
  running_.insert(from);
  if (running_.size() < job_.workers.size()) return;
  job_.supervisor.take_shape(shape);
  job_.live.node_of_task = nodes_of_tasks(shape, job_.live.slots);
  const JobRecord& job = job_.record();
  job_.environment.inform(job_.id, "attempt " + std::to_string(job_.attempt) + " continues under this leader");
  if (!job.manifests.empty()) job_.supervisor.builds_on(change_.tried() != 0 ? change_.restored() : job.manifests.front());
  job_.supervisor.adopt({job_.attempt, job.newest_checkpoint(), std::max(job.checkpoints_used, newest_used_),
                         job.ending != 0 ? Barrier::Afterwards::End : Barrier::Afterwards::GoOn, job.wish != JobWish::Run},
                        job_.now());
  for (const std::uint32_t task : finished_) job_.supervisor.finished(task, job_.now());
  job_.show(JobPhase::Running);
  change_.steer();
  job_.tell_workers(wire::Release{newest_used_});  // they may be paused for a change, which is prepared again
}

void TakeOver::give_up(const std::string& why, const SharedErrorDetails& details) {
  if (std::exchange(given_up_, true)) return;
  job_.live.shape.reset();
  job_.environment.warn(job_.id, "attempt " + std::to_string(job_.attempt) + " has ended: " + why);
  job_.show(JobPhase::Restarting, why);
  job_.supervisor.journal()->restarted(
      {.attempt = job_.attempt, .failed_at = job_.now(), .why = why, .in_take_over = true, .details = details});
  if (change_.tried() != 0 && !change_.tries_revival()) change_.driver().undo(why, job_.now());
  job_.tell_nodes(wire::KillWorker{});
  deadline_ = job_.now() + job_.environment.lease();
}

bool TakeOver::decide() {
  if (job_.runs()) return true;
  if (deadline_ <= job_.now()) give_up("not all of its nodes have reconnected" + nodes_missing_from(running_));
  if (given_up_ && job_.workers.all_gone()) return true;
  if (job_.now() < deadline_) return false;
  const auto may_run = [&](const AttemptWorker& worker) { return !worker.gone && job_.environment.may_hold_lease(worker.node); };
  if (std::ranges::none_of(job_.workers, may_run)) return true;
  job_.tell_workers(wire::KillWorker{});  // a node may have connected, or learned of this leader, since the last one
  deadline_ = job_.now() + job_.environment.lease();
  return false;
}

}  // namespace weir
