#include <weir/actors/watched_job.hpp>

#include <algorithm>
#include <cmath>
#include <utility>

#include <weir/state/state_backend.hpp>

namespace weir {
namespace {

constexpr std::size_t kTrendPoints = 60;
constexpr Duration kTrendInterval{10'000};

api::EventInfo event_of_change(const EndedChange& change) {
  api::EventInfo event{.at_ms = change.ended_ms, .kind = "change", .text = change.what, .public_text = change.public_what};
  if (!change.undone.empty()) event.text += ": undone, since " + change.undone;
  else if (change.kind == ChangeKind::Upgrade) event.kind = "deploy";
  else if (change.kind == ChangeKind::Rescale) event.kind = "rescale";
  return event;
}

CheckpointSight checkpoint_sight(const JobRecord& record, const LiveJob* live, const JobWhereabouts& where, Moment now) {
  CheckpointSight sight{.interval = record.plan.checkpoint_interval};
  if (!record.manifests.empty()) sight.completed_ms = record.manifests.front().completed_ms;
  if (live != nullptr) sight.upload = live->upload;
  if (live == nullptr || !live->journal) return sight;
  if (live->checkpoint_took_ms != 0) sight.took_ms = live->checkpoint_took_ms;
  const JobJournal& journal = *live->journal;
  if (journal.open()) {
    sight.under_way = journal.open()->id;
    sight.under_way_since_ms = now.wall_ms_of(journal.open()->triggered);
    sight.waits_for = journal.awaited();
  }
  if (journal.checkpoints().empty() || !journal.checkpoints().back().failure) return sight;
  const CheckpointRun& failed = journal.checkpoints().back();
  sight.failure = *failed.failure;
  sight.failure_details = failed.failure_details;
  if (live->refused_part && live->refused_part->checkpoint == failed.id) sight.failure_node = where.name_of(live->refused_part->node);
  return sight;
}

/// Absent until every task is done with the checkpoint.
std::optional<LongestPhases> phases_of(CheckpointId checkpoint, const LiveJob& live) {
  constexpr std::uint64_t kNanosPerMs = 1'000'000;
  if (!live.shape || live.figures.size() < live.shape->tasks.size()) return {};
  LongestPhases longest;
  for (const auto& [number, task] : live.figures) {
    const auto part = std::ranges::find(task.checkpoints, checkpoint, &wire::TaskCheckpoint::checkpoint);
    if (part == task.checkpoints.end() || part->phase != wire::CheckpointPhase::Done) return {};
    longest.align_ms = std::max(longest.align_ms, static_cast<std::int64_t>(part->aligning_ns / kNanosPerMs));
    longest.write_ms = std::max(longest.write_ms, static_cast<std::int64_t>((part->writing_ns + part->storing_ns) / kNanosPerMs));
  }
  return longest;
}

}  // namespace

void WatchedJob::observe(const JobRecord& record, const LiveJob* live, const JobWhereabouts& where, Moment now) {
  note_record(record, now);
  JobObservation seen{.now_ms = now.wall_ms, .status = status_of(record, live), .attempt = record.attempt};
  seen.changing = !record.pending.empty();
  seen.limits = record.plan.rates();
  if (const auto backend = record.plan.options.find(kStateBackendOption); backend != record.plan.options.end()) {
    if (auto state = parse_state_backend(backend->second, {})) seen.state = std::move(*state);
  }
  seen.checkpoints = checkpoint_sight(record, live, where, now);
  seen.nodes = where.nodes;
  if (live != nullptr) {
    seen.message = live->why;
    seen.details = live->why_details;
    seen.faults = live->faults;
    seen.shape = live->shape ? &*live->shape : nullptr;
    seen.figures = &live->figures;
    for (const ClusterNodeId node : live->node_of_task) seen.node_of_task.push_back(where.name_of(node));
    for (const auto& [node, process] : live->processes) {
      seen.workers.push_back({where.name_of(node), process.memory_bytes, process.memory_limit_bytes.value_or(0)});
    }
    if (live->journal) note_restarts(*live->journal, where.node_timeout, now);
    collect_phases(*live);
  }
  if (record.outcome) {
    seen.message = record.outcome->message;
    seen.details = record.outcome->details;
  }
  monitor_.observe(seen);
  tasks_ = seen.shape != nullptr ? seen.shape->tasks.size() : 0;
  workers_ = std::move(seen.workers);
  if (!observed_ || trend_due_ <= now.steady) {
    trend_ = monitor_.kept().trend("read_per_s", kTrendPoints, kTrendInterval);
    trend_due_ = now.steady + JobHistory::kStep;
  }
  observed_ = now;
}

void WatchedJob::lost_node(api::EventInfo event, std::uint64_t attempt) {
  explained_attempt_ = std::max(explained_attempt_, attempt);
  monitor_.note(std::move(event));
}

const LongestPhases* WatchedJob::phases(CheckpointId checkpoint) const {
  const auto found = phases_.find(checkpoint);
  return found == phases_.end() ? nullptr : &found->second;
}

void WatchedJob::note_if_recent(api::EventInfo event, Moment now) {
  if (event.at_ms >= now.wall_ms - JobHistory::kSpan.count()) monitor_.note(std::move(event));
}

void WatchedJob::note_record(const JobRecord& record, Moment now) {
  if (!observed_)
    note_if_recent({record.submitted_ms, "deploy", record.spec.from_savepoint.empty() ? "started" : "started from a savepoint"}, now);
  auto change = std::ranges::find(record.changes, newest_change_, &EndedChange::id);
  while (change != record.changes.begin()) note_if_recent(event_of_change(*--change), now);
  if (!record.changes.empty()) newest_change_ = record.changes.front().id;
  if (record.live_savepoint) {
    const LiveSavepoint& savepoint = *record.live_savepoint;
    const std::string text =
        savepoint.error.empty() ? "savepoint written to " + savepoint.directory : "savepoint failed: " + savepoint.error;
    if (std::exchange(savepoint_open_, !savepoint.over) && savepoint.over) monitor_.note({now.wall_ms, "savepoint", text});
  }
}

void WatchedJob::note_restarts(const JobJournal& journal, Duration node_timeout, Moment now) {
  for (const RestartNote& restart : journal.restarts()) {
    if (restart.attempt <= explained_attempt_) continue;
    if (restart.in_take_over && now.steady < restart.failed_at + node_timeout) return;
    explained_attempt_ = restart.attempt;
    monitor_.note({now.wall_ms_of(restart.failed_at), "restart", restart.why, {}, *restart.details});
  }
}

/// Tasks report their last three checkpoints.
void WatchedJob::collect_phases(const LiveJob& live) {
  if (live.figures.empty()) return;
  for (const wire::TaskCheckpoint& part : live.figures.begin()->second.checkpoints) {
    if (phases_.contains(part.checkpoint)) continue;
    if (const auto found = phases_of(part.checkpoint, live)) phases_[part.checkpoint] = *found;
  }
  while (phases_.size() > JobJournal::kKept) phases_.erase(phases_.begin());
}

MachineLoad load_of(const api::MachineInfo& machine) {
  return {.cores = static_cast<std::uint32_t>(std::ceil(machine.cores.value_or(0))),
          .cpu = machine.cpu,
          .memory_used_bytes = machine.memory_used_bytes,
          .memory_bytes = machine.memory_bytes,
          .disk_free_bytes = machine.disk_free_bytes,
          .disk_bytes = machine.disk_bytes};
}

api::HealthInfo health_of_ended(const JobRecord& record) {
  JobMonitor monitor;
  monitor.observe({.now_ms = record.ended_ms,
                   .status = status_of(record, nullptr),
                   .message = record.outcome->message,
                   .details = record.outcome->details});
  return monitor.health_beside(record.outcome->message);
}

}  // namespace weir
