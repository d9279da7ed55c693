#include <weir/node/log_routes.hpp>

#include <algorithm>
#include <tuple>

#include <weir/base/clock.hpp>
#include <weir/node/admin_api.hpp>
#include <weir/node/monitor_view.hpp>
#include <weir/node/recent_log.hpp>
#include <weir/node/worker_log.hpp>

namespace weir {
namespace {

/// A number without sign or leading zeros from 1 to `most`.
std::optional<std::uint64_t> number_up_to(std::string_view text, std::uint64_t most) {
  const auto value = parse_job_id(text);
  return value && *value > 0 && *value <= most ? value : std::nullopt;
}

Result<wire::ReadWorkerLogs> wanted_logs(const std::multimap<std::string, std::string>& query) {
  wire::ReadWorkerLogs wanted;
  wanted.bytes = kMostLogBytes;
  for (const auto& [name, text] : query) {
    const auto value = number_up_to(text, name == "lines" ? kMostLogLines : std::uint64_t{1} << 62);
    if (name != "lines" && name != "attempt") return Error{"the path accepts only the query parameters lines and attempt"};
    if (!value || query.count(name) > 1) {
      const std::string range = name == "lines" ? "from 1 to " + std::to_string(kMostLogLines) : "of at least 1";
      return Error{(name + ": expected a single integer ").append(range)};
    }
    if (name == "lines") wanted.lines = static_cast<std::uint32_t>(*value);
    else wanted.attempt = *value;
  }
  return wanted;
}

api::LogList log_list(JobId job, GatheredLogs found) {
  api::LogList list{job, {}, std::move(found.silent)};
  for (NodeLogs& node : found.nodes) {
    for (wire::WorkerLog& log : node.logs) {
      api::LogInfo info{node.node, log.attempt, {}, std::move(log.lines)};
      if (!log.ended.empty()) info.ended = std::move(log.ended);
      list.logs.push_back(std::move(info));
    }
  }
  const auto earlier = [](const api::LogInfo& a, const api::LogInfo& b) {
    return std::tie(a.attempt, a.node) < std::tie(b.attempt, b.node);
  };
  std::stable_sort(list.logs.begin(), list.logs.end(), earlier);
  std::sort(list.silent.begin(), list.silent.end());
  return list;
}

}  // namespace

/// Each node reads its own files.
HttpAnswer LogRoutes::of_job(const HttpCall& call) {
  const JobId job = call.id;
  const auto wanted = wanted_logs(call.query);
  if (!wanted) return bad_request(wanted.error());
  auto gathered = cluster_.gather(job, *wanted);
  if (const auto* instead = std::get_if<HttpAnswer>(&gathered)) return *instead;
  auto& found = std::get<GatheredLogs>(gathered);
  if (options_.is_node()) found.nodes.push_back({options_.node, read_worker_logs(options_.logs, job, *wanted)});
  const api::LogList list = log_list(job, std::move(found));
  if (!list.logs.empty() || !list.silent.empty()) return http_json(list);
  return http_error(http::kNotFound, "no node has a log of job " + std::to_string(job));
}

HttpAnswer LogRoutes::recent(const HttpCall& call) {
  const auto json = query_as_json(call.query);
  const auto request = json ? recent_log_request(*json) : Result<api::RecentLogRequest>(json.error());
  if (!request) return bad_request(request.error());
  const JobId job = request->job.value_or(0);
  auto gathered = cluster_.gather(job, {.lines = request->lines, .recent = true});
  if (const auto* instead = std::get_if<HttpAnswer>(&gathered)) return *instead;
  auto& found = std::get<GatheredLogs>(gathered);
  if (options_.recent != nullptr) found.nodes.push_back({options_.node, {}, options_.recent->lines(job, request->lines)});
  return http_json(merge_recent_lines(std::move(found), request->lines, SystemClock().now().ms));
}

}  // namespace weir
