#include <weir/node/cluster_metrics.hpp>

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include <weir/base/version.hpp>
#include <weir/node/job_view.hpp>
#include <weir/node/metrics_text.hpp>
#include <weir/node/monitor_metrics.hpp>

namespace weir {
namespace {

using Type = MetricsText::Type;

constexpr double kPerSecond = 1e3;  // milliseconds

void write_nodes(MetricsText& text, const std::vector<api::NodeInfo>& nodes) {
  text.family("weir_nodes", Type::Gauge, "Number of nodes in the cluster, by status.");
  for (const std::string_view status : {"up", "suspect", "draining", "left", "away"}) {
    text.sample({{"status", status}}, static_cast<double>(std::ranges::count(nodes, status, &api::NodeInfo::status)));
  }
  const auto each = [&](std::string_view name, std::string_view help, auto value) {
    text.family(name, Type::Gauge, help);
    for (const api::NodeInfo& node : nodes) text.sample({{"node", node.id}, {"node_name", node.name}}, value(node));
  };
  each("weir_node_up", "Whether the node is a reachable member of the cluster.",
       [](const api::NodeInfo& node) { return node.status == "up" || node.status == "draining"; });
  each("weir_node_quarantined", "Whether all jobs avoid the node because its disk or a link has failed.",
       [](const api::NodeInfo& node) { return node.quarantine.has_value(); });
  each("weir_node_leader", "Whether the node is the leader of the cluster.", [](const api::NodeInfo& node) { return node.leader; });
  each("weir_node_slots", "Slots that the node offers; 0 while it is unreachable.", [](const api::NodeInfo& node) { return node.slots; });
  each("weir_node_slots_used", "Slots of the node that jobs use.", [](const api::NodeInfo& node) { return node.slots_used; });
}

void write_job_counts(MetricsText& text, const JobHost& host) {
  std::map<std::string, double> counts;
  for (const JobRecord* record : host.records()) ++counts[status_of(*record, host.live(record->id))];
  text.family("weir_jobs", Type::Gauge, "Number of jobs that the cluster knows, by status.");
  for (const char* status : {"waiting", "starting", "running", "restarting", "stopping", "finished", "stopped", "cancelled", "failed"}) {
    text.sample({{"status", status}}, counts[status]);
  }
}

void write_jobs(MetricsText& text, const JobHost& host) {
  const auto each = [&](std::string_view name, Type type, std::string_view help, auto value) {
    text.family(name, type, help);
    for (const JobRecord* job : host.records()) {
      if (job->ended()) continue;
      const std::optional<double> found = value(*job);
      if (found) text.sample({{"job", std::to_string(job->id)}, {"job_name", job->spec.name}}, *found);
    }
  };
  const auto of_newest = [&host](auto value) {
    return [&host, value](const JobRecord& job) -> std::optional<double> {
      const api::CheckpointList list = checkpoint_list(job, host.live(job.id));
      if (list.checkpoints.empty()) return {};
      return value(list.checkpoints.front());
    };
  };
  each("weir_job_attempt", Type::Gauge, "Current attempt number.", [](const JobRecord& job) { return static_cast<double>(job.attempt); });
  each("weir_job_restarts_total", Type::Counter, "Attempts of the job after its first.",
       [](const JobRecord& job) { return static_cast<double>(job.restarts()); });
  each("weir_job_checkpoints_retained", Type::Gauge, "Number of retained completed checkpoints of the job.",
       [](const JobRecord& job) { return static_cast<double>(job.manifests.size()); });
  each("weir_job_checkpoint_number", Type::Gauge, "Number of the newest complete checkpoint.",
       of_newest([](const api::CheckpointInfo& newest) { return static_cast<double>(newest.id); }));
  each("weir_job_checkpoint_bytes", Type::Gauge, "Size of the newest checkpoint, including parts shared with older ones.",
       of_newest([](const api::CheckpointInfo& newest) { return static_cast<double>(newest.bytes); }));
  each("weir_job_checkpoint_timestamp_seconds", Type::Gauge, "Completion time of the newest checkpoint, in seconds since 1970.",
       of_newest([](const api::CheckpointInfo& newest) { return static_cast<double>(newest.completed_ms) / kPerSecond; }));
  each("weir_job_checkpoint_duration_seconds", Type::Gauge, "How long the newest checkpoint took.",
       of_newest([](const api::CheckpointInfo& newest) -> std::optional<double> {
         if (!newest.duration_ms) return {};
         return static_cast<double>(*newest.duration_ms) / kPerSecond;
       }));
}

void write_uploads(MetricsText& text, const JobHost& host) {
  const auto each = [&](std::string_view name, Type type, std::string_view help, auto value) {
    text.family(name, type, help);
    for (const JobRecord* job : host.records()) {
      const LiveJob* live = job->ended() ? nullptr : host.live(job->id);
      if (live == nullptr || !live->upload) continue;
      text.sample({{"job", std::to_string(job->id)}, {"job_name", job->spec.name}}, static_cast<double>(value(*live->upload)));
    }
  };
  each("weir_job_upload_checkpoint_number", Type::Gauge, "Number of the newest checkpoint in object storage.",
       [](const UploadStatus& upload) { return upload.checkpoint; });
  each("weir_job_upload_bytes_total", Type::Counter, "Bytes of state that were uploaded to object storage.",
       [](const UploadStatus& upload) { return upload.bytes; });
  each("weir_job_upload_failing", Type::Gauge, "Whether the last try to upload a checkpoint failed.",
       [](const UploadStatus& upload) { return !upload.error.empty(); });
  each("weir_job_upload_lag_seconds", Type::Gauge, "Age of the oldest checkpoint that no upload covers; 0 if there is none.",
       [now = host.now_ms()](const UploadStatus& upload) {
         return static_cast<double>(now - upload.behind_since_ms.value_or(now)) / kPerSecond;
       });
  text.family("weir_backup_failing", Type::Gauge, "Whether the catalog or any job, active or ended, cannot be written to object storage.");
  if (const std::optional<bool> failing = host.is_backup_failing()) text.sample({}, *failing ? 1 : 0);
}

}  // namespace

std::string metrics_text_of(const JobHost& host, MetricsText::Detail detail) {
  MetricsText text(detail);
  text.family("weir_build_info", Type::Gauge, "The leader's version of Weir; always 1.");
  text.sample({{"version", kVersion}}, 1);
  const std::vector<api::NodeInfo> nodes = host.nodes().nodes;
  write_nodes(text, nodes);
  write_machine_metrics(text, nodes);
  write_job_counts(text, host);
  write_jobs(text, host);
  write_uploads(text, host);
  write_monitor_metrics(text, host);
  return text.take();
}

}  // namespace weir
