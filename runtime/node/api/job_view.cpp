#include <weir/node/job_view.hpp>

#include <algorithm>
#include <array>
#include <map>

#include <weir/base/hex.hpp>
#include <weir/base/text.hpp>
#include <weir/coordination/job_flow.hpp>
#include <weir/coordination/part_chains.hpp>

#include <weir/node/operator_report.hpp>
#include <weir/state/part_list.hpp>

namespace weir {
namespace {

api::CheckpointInfo checkpoint_info(const Manifest& manifest) {
  api::CheckpointInfo info;
  info.id = manifest.checkpoint;
  info.kind = manifest.kind == ManifestKind::Savepoint ? "savepoint" : "checkpoint";
  info.attempt = manifest.attempt;
  info.completed_ms = manifest.completed_ms;
  info.bytes = stored_bytes(manifest);
  for (const OperatorParts& one : manifest.operators) info.parts += count_parts(one.parts);
  return info;
}

api::LiveSavepointInfo live_savepoint_info(const LiveSavepoint& savepoint) {
  const std::string status = !savepoint.error.empty() ? "failed" : savepoint.over ? "written" : savepoint.manifest ? "writing" : "taking";
  return {savepoint.directory, status, savepoint.error};
}

api::UploadInfo upload_info(const UploadStatus& status) {
  api::UploadInfo info{status.directory, status.publish_after == PublishAfter::Upload ? "upload" : "checkpoint"};
  if (status.checkpoint != 0) info.checkpoint = status.checkpoint;
  info.behind_since_ms = status.behind_since_ms;
  info.bytes = status.bytes;
  if (!status.error.empty()) info.error = status.error;
  return info;
}

/// It is known of the newest alone, and only while the job runs.
std::optional<std::int64_t> duration_of_newest(const LiveJob* live) {
  if (live == nullptr || live->checkpoint_took_ms == 0) return {};
  return live->checkpoint_took_ms;
}

std::optional<std::int64_t> watermark(std::int64_t ms) {
  if (ms == EventTime::min().ms || ms == EventTime::max().ms) return {};
  return ms;
}

api::NodeInfo remembered(const ClusterNode& node) {
  api::NodeInfo info;
  info.id = text_of_node(node.id);
  info.name = node.name;
  info.address = node.address;
  info.http = node.http;
  info.status = "away";
  info.eligible = node.role == ClusterNode::Role::Eligible;
  return info;
}

api::NodeInfo present(const NodeAnnouncement& node, std::string status) {
  api::NodeInfo info = remembered(node.node);
  info.status = std::move(status);
  info.slots = node.slots;
  info.version = node.version;
  if (!node.zone.empty()) info.zone = node.zone;
  return info;
}

std::string status_of(const ClusterMember& member) {
  if (member.status == ClusterMember::Status::Suspect) return "suspect";
  return member.intent == ClusterMember::Intent::Leave ? "draining" : "up";
}

/// Of all tasks together.
std::vector<OperatorFigures> operators_of(const JobRecord& record, const LiveJob* live) {
  std::vector<OperatorFigures> all;
  if (record.ended() || live == nullptr) {
    for (const auto& [name, records] : record.totals.records_late) all.push_back({name, records, {}});
    return all;
  }
  if (!live->shape) return all;
  for (const auto& [task, figures] : live->figures) {
    if (task < live->shape->tasks.size()) add_task(all, figures.operators, live->shape->tasks[task].index);
  }
  return all;
}

std::vector<api::LiveOptionInfo> live_options_of(const JobShape& shape, const JobPlan& plan) {
  constexpr std::array kOptionKinds = {"text", "number", "real", "duration", "bytes", "flag"};
  std::vector<api::LiveOptionInfo> all;
  for (const ShapeOption& option : shape.live) {
    all.push_back({option.name, kOptionKinds.at(static_cast<std::size_t>(option.kind)), {}, option.choices});
    if (const auto set = plan.options.find(option.name); set != plan.options.end()) all.back().value = set->second;
  }
  return all;
}

}  // namespace

std::string held_back_text(const JobPlan& plan) {
  std::vector<std::string> all;
  for (const std::string& source : plan.paused) all.push_back("'" + source + "' is paused");
  for (const auto& [source, rate] : plan.limits) {
    if (!plan.paused.contains(source)) all.push_back("'" + source + "' is limited");
  }
  return joined(all, ", ");
}

std::string text_of_node(ClusterNodeId id) {
  std::string text(16, '0');
  for (auto digit = text.rbegin(); digit != text.rend(); ++digit, id >>= 4) *digit = kHexDigits[id & 15];
  return text;
}

std::string name_of_node(ClusterNodeId id, const ClusterControl& control) {
  if (id == control.self().node.id) return control.self().node.name;
  const auto known = control.state().nodes().find(id);
  return known == control.state().nodes().end() ? text_of_node(id) : known->second.name;
}

api::JobInfo job_info(const JobRecord& record, const LiveJob* live) {
  api::JobInfo info;
  info.id = record.id;
  info.name = record.spec.name;
  info.status = status_of(record, live);
  info.bundle = record.plan.bundle;
  info.options = record.plan.options;
  info.parallelism = record.plan.parallelism;
  info.key_groups = record.spec.key_groups;
  info.attempt = record.attempt;
  info.restarts = record.restarts();
  info.submitted_ms = record.submitted_ms;
  if (record.outcome) {
    info.message = record.outcome->message;
    info.details = details_if_any(record.outcome->details);
    info.ended_ms = record.ended_ms;
  }
  if (!record.manifests.empty()) {
    info.newest_checkpoint = checkpoint_info(record.manifests.front());
    info.newest_checkpoint->duration_ms = duration_of_newest(live);
  }
  if (!record.spec.from_savepoint.empty()) info.from_savepoint = record.spec.from_savepoint;
  if (!record.savepoint.empty()) info.savepoint = record.savepoint;
  if (record.live_savepoint) info.live_savepoint = live_savepoint_info(*record.live_savepoint);
  const JobTotals totals = record.ended() || live == nullptr ? record.totals : live->totals();
  info.records_read = totals.records_read;
  info.records_written = totals.records_written;
  const std::vector<OperatorFigures> operators = operators_of(record, live);
  info.operators = operator_list(operators);
  if (!record.plan.paused.empty()) info.paused.emplace(record.plan.paused.begin(), record.plan.paused.end());
  if (live == nullptr) return info;
  if (live->shape && !live->shape->live.empty()) info.live_options = live_options_of(*live->shape, record.plan);
  if (!record.outcome) info.message = live->why.empty() ? held_back_text(record.plan) : live->why;
  if (const std::string waits = waits_text(operators); !waits.empty()) info.message += (info.message.empty() ? "" : "; ") + waits;
  if (live->upload) info.upload = upload_info(*live->upload);
  if (info.upload && info.upload->error && !record.outcome)
    info.message += (info.message.empty() ? "" : "; ") + ("cannot upload checkpoints: " + *info.upload->error);
  info.last_lines = live->last_lines;
  return info;
}

api::CheckpointList checkpoint_list(const JobRecord& record, const LiveJob* live) {
  api::CheckpointList list;
  for (const Manifest& manifest : record.manifests) list.checkpoints.push_back(checkpoint_info(manifest));
  if (!list.checkpoints.empty()) list.checkpoints.front().duration_ms = duration_of_newest(live);
  if (record.plan.checkpoint_interval) list.interval_ms = record.plan.checkpoint_interval->count();
  return list;
}

api::PlanInfo plan_info(const LiveJob* live) {
  api::PlanInfo plan;
  if (live == nullptr || !live->shape) return plan;
  const JobShape& shape = *live->shape;
  for (std::uint32_t id = 0; id < shape.vertices.size(); ++id) {
    api::VertexInfo vertex{id, shape.vertex_name(id), shape.vertices[id].parallelism, {}};
    for (const ShapeOperator& one : shape.vertices[id].operators) vertex.operators.push_back({one.name, diagnosis::kind_name(one.kind)});
    plan.vertices.push_back(std::move(vertex));
  }
  for (const ShapeEdge& edge : shape.edges) plan.edges.push_back({edge.from, edge.to, std::string(name_of(edge.routing))});
  return plan;
}

api::TaskList task_list(const LiveJob* live) {
  constexpr double kNanosPerMs = 1e6;
  api::TaskList list;
  if (live == nullptr || !live->shape) return list;
  for (std::uint32_t id = 0; id < live->shape->tasks.size(); ++id) {
    api::TaskInfo task;
    task.id = id;
    task.name = live->shape->task_name(id);
    task.vertex = live->shape->tasks[id].vertex;
    task.index = live->shape->tasks[id].index;
    if (const auto found = live->figures.find(id); found != live->figures.end()) {
      const wire::TaskFigures& figures = found->second;
      task.records_in = figures.records_in;
      task.records_out = figures.records_out;
      task.records_read = figures.records_read;
      task.records_written = figures.records_written;
      task.records_dropped = figures.records_dropped;
      task.busy_ms = static_cast<double>(figures.busy_ns) / kNanosPerMs;
      task.held_back_ms = static_cast<double>(figures.held_back_ns) / kNanosPerMs;
      task.idle_ms = static_cast<double>(figures.idle_ns) / kNanosPerMs;
      const TaskLoad load = live->load(id);
      task.busy = load.busy;
      task.held_back = load.held_back;
      task.longest_pause_ms = static_cast<double>(figures.longest_pause_ns) / kNanosPerMs;
      task.state_bytes = figures.state_bytes;
      task.watermark_ms = watermark(figures.watermark_ms);
      task.blocked = figures.blocked;
      task.operators = operator_list(figures.operators);
    }
    list.tasks.push_back(std::move(task));
  }
  return list;
}

api::TaskList task_list(const LiveJob* live, const ClusterControl& control) {
  api::TaskList list = task_list(live);
  for (api::TaskInfo& task : list.tasks) {
    if (task.id < live->node_of_task.size()) task.node = name_of_node(live->node_of_task[task.id], control);
  }
  return list;
}

api::NodeList node_list(const ClusterControl& control) {
  std::map<ClusterNodeId, api::NodeInfo> nodes;
  for (const auto& [id, node] : control.state().nodes()) {
    nodes[id] = remembered(node);
    if (control.has_left(id)) nodes[id].status = "left";
  }
  for (const ClusterMember& member : control.members()) nodes[member.node.node.id] = present(member.node, status_of(member));
  const NodeAnnouncement& self = control.self();
  nodes[self.node.id] = present(self, "up");
  nodes[self.node.id].leader = true;  // whoever answers leads
  // Only a node that is present tells its id in the log. The other votes belong to the absent nodes at their addresses.
  std::map<std::uint64_t, std::string> voters = control.voter_addresses();
  nodes[self.node.id].votes = voters.erase(self.voter) > 0;
  for (const ClusterMember& member : control.members()) nodes[member.node.node.id].votes = voters.erase(member.node.voter) > 0;
  for (auto& [id, node] : nodes) {
    if (!node.votes)
      node.votes = std::ranges::any_of(voters, [&address = node.address](const auto& voter) { return voter.second == address; });
  }
  for (const auto& [id, record] : control.state().jobs()) {
    const LiveJob* live = record.ended() ? nullptr : control.live(id);
    if (live == nullptr) continue;
    for (const ClusterNodeId node : live->slots) {
      if (const auto found = nodes.find(node); found != nodes.end() && found->second.slots != 0) ++found->second.slots_used;
    }
  }
  api::NodeList list;
  for (auto& [id, node] : nodes) list.nodes.push_back(std::move(node));
  std::stable_sort(list.nodes.begin(), list.nodes.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  return list;
}

}  // namespace weir
