#include <weir/coordination/checkpoint_causes.hpp>

#include <algorithm>
#include <set>
#include <utility>

#include <weir/coordination/job_picture.hpp>
#include <weir/coordination/phrases.hpp>

namespace weir::diagnosis {
namespace {

constexpr std::int64_t kLeastOverdueMs = 30'000;  // however short the interval
constexpr std::int64_t kOverdueIntervals = 3;

/// Returns null if the task does not know of the pending checkpoint.
const wire::TaskCheckpoint* part_of(const JobObservation& job, std::uint32_t task) {
  if (job.figures == nullptr || !job.figures->contains(task)) return nullptr;
  const std::vector<wire::TaskCheckpoint>& parts = job.figures->at(task).checkpoints;
  const auto part = std::ranges::find(parts, job.checkpoints.under_way, &wire::TaskCheckpoint::checkpoint);
  return part == parts.end() ? nullptr : &*part;
}

/// Picks the task that delays the checkpoint. An aligning task waits for another one, so it comes last. Ties go upstream.
std::optional<std::uint32_t> slowest_task(const JobObservation& job) {
  std::vector<std::uint32_t> tasks = job.checkpoints.waits_for;
  std::erase_if(tasks, [&](std::uint32_t task) { return job.shape == nullptr || task >= job.shape->tasks.size(); });
  if (tasks.empty()) return std::nullopt;
  return std::ranges::min(tasks, {}, [&](std::uint32_t task) {
    const wire::TaskCheckpoint* part = part_of(job, task);
    return std::pair(part == nullptr ? 0 : part->phase == wire::CheckpointPhase::Aligning ? 2 : 1, task);
  });
}

std::string what_it_does(const wire::TaskCheckpoint* part) {
  if (part == nullptr) return "has not begun it";
  if (part->phase == wire::CheckpointPhase::Aligning) return "waits for barriers";
  const std::string bytes = phrase::bytes(static_cast<double>(part->bytes));
  return part->phase == wire::CheckpointPhase::Writing ? "has written " + bytes : "waits for the disks to store " + bytes;
}

Finding failing_checkpoints(const JobObservation& job, const std::string& none_for) {
  const CheckpointSight& checkpoints = job.checkpoints;
  Finding finding{Cause::FailingCheckpoints, Level::Stuck, none_for + phrase::line(checkpoints.failure),
                  "The leader's log lists each failure."};
  finding.place.node = checkpoints.failure_node;
  finding.facts.emplace_back("sinks that publish at checkpoints publish nothing until one completes");
  finding.linger = 3s;
  // The next checkpoint may well succeed.
  finding.hold = std::min<Duration>(checkpoints.interval.value_or(0s) + 3s, 30s);
  if (!is_full_disk(checkpoints.failure_details)) return finding;
  const bool where_known = !checkpoints.failure_node.empty() || job.node_of_task.empty();
  finding.cause = Cause::FullDisk;
  finding.sentence =
      none_for + (where_known ? full_disk_text(checkpoints.failure_node, checkpoints.failure_details) : "a disk") + " is full";
  finding.advice = "Free space on that disk, or raise the store's limit. The job then resumes automatically, without data loss.";
  finding.facts.push_back(phrase::line(checkpoints.failure));
  finding.hold = 0s;
  finding.against_scaling = "a disk is full";
  return finding;
}

void find_failing_uploads(const UploadStatus& upload, std::int64_t now_ms, Findings& findings) {
  constexpr std::int64_t kOverdueUploadMs = 600'000;  // the timeout of a checkpoint
  const std::int64_t lag_ms = now_ms - upload.behind_since_ms.value_or(now_ms);
  if (upload.error.empty() && lag_ms < kOverdueUploadMs) return;
  const bool holds_sinks = upload.publish_after == PublishAfter::Upload;
  findings.push_back(
      {.cause = Cause::FailingUploads,
       .level = holds_sinks ? Level::Stuck : Level::Warning,
       .sentence = upload.error.empty() ? "checkpoint uploads are " + phrase::rough_time(seconds_of(lag_ms)) + " behind"
                                        : "cannot upload checkpoints: " + phrase::line(upload.error),
       .advice = "Check the object store and the credentials. Uploads resume automatically, without data loss.",
       .facts = {"checkpoints are uploaded to " + upload.directory,
                 holds_sinks ? "sinks publish nothing until an upload succeeds" : "sources acknowledge no input until an upload succeeds"},
       .began_ms = upload.behind_since_ms,
       .linger = 3s,
       .quoted = {"cannot upload checkpoints: " + upload.error}});
}

void find_full_disks(const JobObservation& job, const std::set<std::string>& refusing, Findings& findings) {
  if (job.nodes == nullptr || !job.checkpoints.interval) return;
  std::set<std::string> nodes = refusing;
  nodes.insert(job.node_of_task.begin(), job.node_of_task.end());
  if (job.node_of_task.empty()) nodes.insert("");
  for (const std::string& node : nodes) {
    const std::optional<api::HealthInfo> problem = job.nodes->disk_problem(node);
    const auto is_named = [&](const Finding& other) { return other.cause == Cause::FullDisk && other.place.node == node; };
    if (!problem || std::ranges::any_of(findings, is_named)) continue;
    if (job.nodes->has_only_full_store(node) && !refusing.contains(node)) continue;  // another job's
    findings.push_back({.cause = Cause::FullDisk,
                        .level = Level::Warning,
                        .sentence = problem->sentence,
                        .advice = problem->advice.value_or(""),
                        .place = {.node = node},
                        .began_ms = problem->since_ms,
                        .hold = 0s,
                        .linger = 3s,
                        .of_node = !refusing.contains(node)});
  }
}

}  // namespace

std::string checkpoint_wait(const JobObservation& job) {
  const CheckpointSight& checkpoints = job.checkpoints;
  if (checkpoints.under_way == 0) return {};
  const std::string waits = "checkpoint " + std::to_string(checkpoints.under_way) + " has waited " +
                            phrase::time(seconds_of(job.now_ms - checkpoints.under_way_since_ms)) + " for ";
  const std::optional<std::uint32_t> task = slowest_task(job);
  if (!task) return waits + "its commit";
  const auto others = static_cast<double>(checkpoints.waits_for.size() - 1);
  return waits + task_text(*job.shape, *task) + ", which " + what_it_does(part_of(job, *task)) +
         (others > 0 ? ", and for " + phrase::count(others, "more task") : "");
}

void CheckpointWatch::find(const JobObservation& job, std::int64_t running_ms, Findings& findings) {
  const CheckpointSight& checkpoints = job.checkpoints;
  const std::int64_t last_ms = checkpoints.completed_ms.value_or(running_ms);
  const std::string none_for = "no checkpoint for " + phrase::rough_time(seconds_of(job.now_ms - last_ms)) + ": ";
  const std::int64_t overdue_ms = std::max(kLeastOverdueMs, kOverdueIntervals * checkpoints.interval.value_or(0s).count());
  if (!checkpoints.failure.empty()) {
    findings.push_back(failing_checkpoints(job, none_for));
    findings.back().began_ms = last_ms;
  } else if (checkpoints.under_way != 0 && job.now_ms - checkpoints.under_way_since_ms >= overdue_ms) {
    Finding finding{Cause::SlowCheckpoint, Level::Slow, checkpoint_wait(job),
                    "A commit waits for the disks of the nodes: check what else uses them."};
    if (const std::optional<std::uint32_t> task = slowest_task(job)) {
      const std::uint32_t vertex = job.shape->tasks[*task].vertex;
      finding.advice = "Check that task. For large state, use faster disks, more tasks or a longer interval.";
      finding.place = {vertex, job.shape->vertices[vertex].operators.front().name, task, node_of(job, *task), "delays the checkpoint"};
    }
    finding.began_ms = checkpoints.under_way_since_ms;
    finding.hold = 0s;
    finding.linger = 3s;
    findings.push_back(std::move(finding));
  }
  if (!checkpoints.failure_node.empty()) refusing_.insert(checkpoints.failure_node);
  find_full_disks(job, refusing_, findings);
  if (checkpoints.upload) find_failing_uploads(*checkpoints.upload, job.now_ms, findings);
}

}  // namespace weir::diagnosis
