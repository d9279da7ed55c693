#include <weir/node/mirror_routes.hpp>

#include <algorithm>
#include <map>
#include <set>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/dataflow/mirror_endpoint.hpp>
#include <weir/node/admin_api.hpp>
#include <weir/wire/message.hpp>

namespace weir {
namespace {

struct FoundMirror {
  wire::ViewQuestion address;  // of the task of its source
  api::MirrorInfo info;
  std::set<std::string> abandoned = {};  // the tables that only the sink holds, and without a backlog
};

/// The operators of a SQL mirror are named MIRROR/source and MIRROR/sink.
std::string mirror_name(const std::string& operator_name) { return operator_name.substr(0, operator_name.rfind('/')); }

/// What the source has done to a table comes first, because the sink does not receive the changes of such a table.
void add_sink_report(FoundMirror& found, const api::MirrorInfo& sink) {
  api::MirrorInfo& mirror = found.info;
  std::map<std::string, std::size_t> places;
  for (const api::MirrorTableInfo& table : mirror.tables) places.emplace(table.name, places.size());
  for (const api::MirrorTableInfo& of_sink : sink.tables) {
    const auto [place, is_new] = places.emplace(of_sink.name, mirror.tables.size());
    if (is_new) mirror.tables.push_back({of_sink.name});  // it was dropped while it was held
    api::MirrorTableInfo& table = mirror.tables[place->second];
    if (of_sink.backlog_bytes) table.backlog_bytes = table.backlog_bytes.value_or(0) + *of_sink.backlog_bytes;
    if (of_sink.dead_letters) table.dead_letters = of_sink.dead_letters;
    if (table.state != api::table_state::kFollowing && table.state != api::table_state::kCopying) continue;
    if (of_sink.state != api::table_state::kFollowing) table.state = of_sink.state;
    if (of_sink.reason) table.reason = of_sink.reason;
    if (of_sink.state == api::table_state::kHeld && !of_sink.backlog_bytes && !is_new) found.abandoned.insert(table.name);
  }
}

std::string without_quotes(std::string name) {
  std::erase(name, '"');
  return name;
}

/// Quotes, and the schema of a PostgreSQL table, may be omitted if that is unambiguous.
Result<std::string> full_table_name(const api::MirrorInfo& mirror, const std::string& name) {
  std::vector<std::string> matches;
  for (const api::MirrorTableInfo& table : mirror.tables) {
    if (table.name == name) return name;
    if (("." + without_quotes(table.name)).ends_with("." + without_quotes(name))) matches.push_back(table.name);
  }
  if (matches.size() == 1) return matches.front();
  if (matches.empty()) return Error{"the mirror has no table '" + name + "'"};
  return Error{"the mirror has several tables '" + name + "'; name one with its schema, such as " + matches.front()};
}

std::vector<FoundMirror> find_mirrors(const AskTasks& ask_tasks, std::uint64_t job) {
  std::vector<FoundMirror> mirrors;
  std::vector<api::MirrorInfo> sinks;
  // A question for one job would also have to name its attempt.
  const auto answers = ask_tasks ? ask_tasks({.view = std::string(kMirrorQuestion)}) : std::vector<wire::TaskViews>();
  std::uint64_t attempt = 0;
  for (const wire::TaskViews& task : answers) attempt = task.job == job ? std::max(attempt, task.attempt) : attempt;
  for (const wire::TaskViews& task : answers) {
    if (!task.has_page || task.job != job || task.attempt != attempt) continue;
    MirrorReports answer = wire::decode<MirrorReports>(task.rows).or_throw();
    for (MirrorReport& report : answer.reports) {
      report.mirror.name = mirror_name(report.mirror.name);
      if (!report.is_source) {
        sinks.push_back(std::move(report.mirror));
        continue;
      }
      wire::ViewQuestion address{.node = task.node, .job = job, .attempt = attempt, .task = task.task};
      address.view = kMirrorQuestion;
      mirrors.push_back({std::move(address), std::move(report.mirror)});
    }
  }
  for (FoundMirror& mirror : mirrors) {
    for (const api::MirrorInfo& sink : sinks) {
      if (sink.name == mirror.info.name || (mirrors.size() == 1 && sinks.size() == 1)) add_sink_report(mirror, sink);
    }
  }
  std::ranges::sort(mirrors, {}, [](const FoundMirror& mirror) { return mirror.info.name; });
  return mirrors;
}

/// Returns nothing if the source's task does not answer.
std::optional<MirrorReport> send_command(const AskTasks& ask_tasks, const FoundMirror& mirror, const api::MirrorCommand& command) {
  wire::ViewQuestion question = mirror.address;
  question.filter = wire::encode(command);
  const std::vector<wire::TaskViews> replies = ask_tasks(question);
  if (replies.empty() || !replies.front().has_page) return std::nullopt;
  const MirrorReports answer = wire::decode<MirrorReports>(replies.front().rows).or_throw();
  const auto report = std::ranges::find(answer.reports, true, &MirrorReport::is_source);
  return report == answer.reports.end() ? std::nullopt : std::optional(*report);
}

/// The source does not know which tables have lost changes in the sink, and so can resume only with a new copy.
api::MirrorCommand copy_for_resumption(const FoundMirror& mirror, const api::MirrorCommand& command) {
  api::MirrorCommand copy{.action = "copy"};
  for (const std::string& table : command.tables) {
    if (command.action == "resume" && mirror.abandoned.contains(table)) copy.tables.push_back(table);
  }
  return copy;
}

HttpAnswer not_ready(std::uint64_t job) {
  return http_json(api::ErrorInfo{.error = "job " + std::to_string(job) + " is not running now; try again", .retry = true},
                   http::kConflict);
}

}  // namespace

HttpAnswer MirrorRoutes::list(const HttpCall& call) {
  api::MirrorList list;
  for (FoundMirror& mirror : find_mirrors(options_.ask_tasks, call.id)) list.mirrors.push_back(std::move(mirror.info));
  return list.mirrors.empty() ? without_mirror(call) : http_json(list);
}

HttpAnswer MirrorRoutes::command(const HttpCall& call) {
  auto command = api::from_json<api::MirrorCommand>(call.json, api::UnknownFields::Refuse);
  if (!command) return bad_request(command.error());
  std::vector<FoundMirror> mirrors = find_mirrors(options_.ask_tasks, call.id);
  if (mirrors.empty()) return without_mirror(call);
  const std::string names = joined(mapped(mirrors, [](const FoundMirror& mirror) { return mirror.info.name; }), ", ");
  if (command->mirror) std::erase_if(mirrors, [&](const FoundMirror& mirror) { return mirror.info.name != *command->mirror; });
  if (mirrors.size() != 1) return http_error(http::kBadRequest, "name one of the job's mirrors: " + names);

  FoundMirror& mirror = mirrors.front();
  for (std::string& table : command->tables) {
    const Result<std::string> name = full_table_name(mirror.info, table);
    if (!name) return http_error(http::kConflict, name.error());
    table = *name;
  }
  std::optional<MirrorReport> report = send_command(options_.ask_tasks, mirror, *command);
  if (const api::MirrorCommand copy = copy_for_resumption(mirror, *command); report && report->refusal.empty() && !copy.tables.empty())
    report = send_command(options_.ask_tasks, mirror, copy);
  if (!report) return not_ready(call.id);
  if (!report->refusal.empty()) return http_error(http::kConflict, report->refusal);
  if (call.principal.log) call.principal.audit("POST " + call.path + ": " + command->action + " " + joined(command->tables, ", "));
  mirror.info.verification = report->mirror.verification;
  return http_json(mirror.info, http::kAccepted);
}

HttpAnswer MirrorRoutes::without_mirror(const HttpCall& call) {
  const std::string name = "job " + std::to_string(call.id);
  HttpAnswer answer = cluster_.ask({.method = "GET", .path = "/api/v1/jobs/" + std::to_string(call.id), .socket = call.socket});
  if (answer.status != http::kOk) return answer;
  const auto job = api::from_json<api::JobInfo>(answer.body).or_throw();
  if (job.ended_ms) return http_error(http::kConflict, name + " has ended");
  const HttpAnswer tasks =
      cluster_.ask({.method = "GET", .path = "/api/v1/jobs/" + std::to_string(call.id) + "/plan", .socket = call.socket});
  const auto plan = api::from_json<api::PlanInfo>(tasks.body);
  const auto may_be_mirror = [](const api::VertexInfo& vertex) {
    return std::ranges::any_of(vertex.operators,
                               [](const api::OperatorInfo& op) { return op.kind == "source" && op.name.ends_with("/source"); });
  };
  if (job.status != "running" || !plan || std::ranges::any_of(plan->vertices, may_be_mirror)) return not_ready(call.id);
  return http_error(http::kConflict, name + " does not mirror a database");
}

}  // namespace weir
