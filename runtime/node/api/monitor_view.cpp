#include <weir/node/monitor_view.hpp>

#include <algorithm>
#include <ranges>

#include <weir/node/admin_api.hpp>
#include <weir/node/api_handlers.hpp>
#include <weir/node/job_view.hpp>

namespace weir {
namespace {

api::CheckpointRunInfo run_info(const CheckpointRun& run, const WatchedJob& watched) {
  api::CheckpointRunInfo info{run.id, run.failure ? "failed" : "complete", watched.observed()->wall_ms_of(run.triggered),
                              (run.ended - run.triggered).count()};
  info.message = run.failure;
  if (run.failure || !run.stored) return info;
  info.commit_ms = (run.ended - *run.stored).count();
  info.bytes = run.bytes;
  info.new_bytes = run.new_bytes;
  info.last_task = run.last_task;
  if (const LongestPhases* phases = watched.phases(run.id)) {
    info.align_ms = phases->align_ms;
    info.write_ms = phases->write_ms;
  }
  return info;
}

api::OpenCheckpointInfo open_info(const LiveJob& live, const WatchedJob& watched) {
  const CheckpointRun& run = *live.journal->open();
  const std::size_t tasks = live.shape->tasks.size();
  const std::size_t stored = tasks - std::min(tasks, live.journal->awaited().size());
  api::OpenCheckpointInfo info{run.id, watched.observed()->wall_ms_of(run.triggered), static_cast<std::uint32_t>(tasks),
                               static_cast<std::uint32_t>(stored)};
  const bool seen_by_monitor = run.triggered < watched.observed()->steady;
  if (seen_by_monitor && !watched.monitor().checkpoint_wait().empty()) info.waits_for = watched.monitor().checkpoint_wait();
  return info;
}

/// Returns the plan without metrics.
api::FlowInfo bare_flow(const LiveJob* live) {
  const api::PlanInfo plan = plan_info(live);
  api::FlowInfo flow;
  for (const api::VertexInfo& vertex : plan.vertices) {
    flow.vertices.push_back({vertex.id, vertex.name, vertex.parallelism});
    for (const api::OperatorInfo& one : vertex.operators) flow.vertices.back().operators.push_back({one.name, one.kind});
  }
  for (const api::EdgeInfo& edge : plan.edges) flow.edges.push_back({edge.from, edge.to, edge.routing});
  return flow;
}

}  // namespace

api::HealthInfo health_of(const JobRecord& record, const WatchedJob* watched) {
  if (watched != nullptr) return watched->monitor().health();
  return record.ended() ? health_of_ended(record) : api::HealthInfo{.sentence = "no metrics yet"};
}

api::JobInfo with_health(api::JobInfo info, const JobRecord& record, const WatchedJob* watched) {
  info.health = watched != nullptr ? watched->monitor().health_beside(info.message) : health_of(record, nullptr);
  if (!info.message.empty()) {
    const bool is_listed = info.health->level == "ok" && info.message == held_back_text(record.plan);  // one fact for each source
    info.health->message_in = is_listed ? "facts" : info.health->message_in.value_or("none");
  }
  if (watched == nullptr || record.ended()) return info;
  info.rates = watched->monitor().rates();
  info.trend = watched->trend();
  return info;
}

api::TaskList with_flow(api::TaskList list, const WatchedJob* watched) {
  if (watched == nullptr || watched->tasks() != list.tasks.size()) return list;  // of another plan, whose tasks have other numbers
  for (api::TaskInfo& task : list.tasks) task.flow = watched->monitor().task(task.id);
  return list;
}

api::CheckpointList with_recent(api::CheckpointList list, const LiveJob* live, const WatchedJob* watched) {
  if (watched == nullptr || live == nullptr || !live->journal) return list;
  list.recent.emplace();
  for (const CheckpointRun& run : live->journal->checkpoints()) list.recent->push_back(run_info(run, *watched));
  std::ranges::reverse(*list.recent);
  if (live->journal->open() && live->shape) list.in_progress = open_info(*live, *watched);
  return list;
}

Result<std::string> query_as_json(const std::multimap<std::string, std::string>& query) {
  std::string members;
  for (const auto& [name, text] : query) {
    const bool is_word = std::ranges::all_of(name, [](char c) { return (c >= 'a' && c <= 'z') || c == '_'; });
    if (!is_word || name.size() > 40) return Error{"unknown query parameter"};
    if (!parse_job_id(text) || query.count(name) > 1) return Error{name + ": expected a single integer"};
    members.append(members.empty() ? "\"" : ",\"").append(name).append("\":").append(text);
  }
  return "{" + members + "}";
}

namespace handlers {

void get_flow(const JobsCall& asked) {
  if (find_job(asked) == nullptr) return;
  const WatchedJob* watched = asked.host.watched(asked.id);
  const api::FlowInfo flow = watched != nullptr ? watched->monitor().flow() : api::FlowInfo{};
  answer_call(asked, flow.vertices.empty() ? bare_flow(asked.host.live(asked.id)) : flow);
}

void get_history(const JobsCall& asked) {
  const std::string& body = asked.call->body;
  const auto request = api::from_json<api::HistoryRequest>(body.empty() ? "{}" : body, api::UnknownFields::Refuse);
  if (!request) return refuse_call(asked.call, http::kBadRequest, request.error().message);
  if (find_job(asked) == nullptr) return;
  const std::int64_t now_ms = asked.host.now_ms();
  const std::int64_t from_ms =
      std::clamp(request->from.value_or(0), now_ms - JobHistory::kSpan.count(), now_ms + JobHistory::kSpan.count());
  const WatchedJob* watched = asked.host.watched(asked.id);
  answer_call(asked, watched != nullptr ? watched->monitor().history(from_ms, request->vertex) : JobHistory().since(from_ms));
}

}  // namespace handlers
}  // namespace weir
