#include <weir/node/admin_api.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include <sys/stat.h>
#include <unistd.h>

#include <weir/actors/cluster_monitor.hpp>
#include <weir/base/clock.hpp>
#include <weir/base/mapped.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/base/version.hpp>
#include <weir/coordination/protocol.hpp>
#include <weir/graph/generated_slots.hpp>
#include <weir/node/api_handlers.hpp>
#include <weir/node/cluster_metrics.hpp>
#include <weir/node/job_changes.hpp>
#include <weir/node/job_view.hpp>
#include <weir/node/monitor_view.hpp>
#include <weir/node/node_status.hpp>
#include <weir/state/storage_location.hpp>
#include <weir/wire/legacy_changes.hpp>

namespace weir {
namespace {

constexpr std::size_t kLongestName = 200;        // bytes; of jobs and tokens, which are shown in tables
constexpr Duration kCheckpointInterval{10'000};  // the default: failover needs checkpoints
constexpr std::size_t kLongestPath = 4000;       // bytes; Linux takes 4096

/// Whether the text is short enough and free of control characters, so that it can be shown in one line.
bool is_line(const std::string& text, std::size_t longest) {
  const auto control = [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; };
  return text.size() <= longest && std::none_of(text.begin(), text.end(), control);
}

Result<void> check_path(const std::string& field, const std::string& path) {
  if (is_line(path, kLongestPath) && is_remote_url(path)) return check_storage_url(path);
  if (is_line(path, kLongestPath) && std::filesystem::path(path).is_absolute()) return {};
  return Error{field + ": expected an absolute path of at most " + std::to_string(kLongestPath) + " bytes that every node can access"};
}

Result<void> check_line(const std::string& field, const std::string& text) {
  if (!text.empty() && is_line(text, kLongestName)) return {};
  return Error{field + ": expected 1 to " + std::to_string(kLongestName) + " bytes without control characters"};
}

std::optional<Duration> milliseconds(const std::optional<std::uint32_t>& number) {
  return number ? std::optional<Duration>(*number) : std::nullopt;
}

RestartOptions restart_options(const api::RestartRequest& request) {
  RestartOptions options;
  options.attempts = request.attempts.value_or(options.attempts);
  options.in_vain = request.in_vain.value_or(options.in_vain);
  options.first_delay = milliseconds(request.first_delay_ms).value_or(options.first_delay);
  options.longest_delay = milliseconds(request.longest_delay_ms).value_or(options.longest_delay);
  options.factor = request.factor.value_or(options.factor);
  return options;
}

void refuse_command(const std::shared_ptr<AdminCall>& call, const NotApplied& why) {
  if (why.fate == NotApplied::Fate::Refused) return refuse_call(call, http::kConflict, why);
  refuse_call(call, http::kNoAnswer, "the outcome is unknown; check whether the request took effect before you retry: " + why.message);
}

/// Warns about a duplicate job name, which usually means that a deployment ran twice.
std::optional<std::string> name_in_use_warning(const ClusterState& state, const JobRecord& job) {
  for (const auto& [id, other] : state.jobs()) {
    if (id == job.id || other.ended() || other.spec.name != job.spec.name) continue;
    return "job " + std::to_string(id) + " has the name '" + job.spec.name + "' too and is active, so results may be written twice; " +
           "'weir upgrade' replaces a job's code, and 'weir cancel " + std::to_string(job.id) + "' ends the new job";
  }
  return std::nullopt;
}

/// Appends the command to the replicated log, and responds with the resulting state of the job.
void propose(const LeaderCall& asked, ClusterCommand command, std::uint32_t if_changed, std::uint32_t if_so_already) {
  const bool submits = std::holds_alternative<command::Submit>(command);
  asked.control.propose(std::move(command),
                        [call = asked.call, control = &asked.control, if_changed, if_so_already, submits](const Logged& applied) {
                          if (!applied) return refuse_command(call, applied.error());
                          const std::uint32_t status = applied->effect == Applied::Effect::Changed ? if_changed : if_so_already;
                          const JobRecord* job = control->state().job(applied->job);
                          if (job == nullptr) return call->answer(http::kNoContent, "");
                          api::JobInfo info = job_info(*job, control->live(job->id));
                          if (submits) info.warning = name_in_use_warning(control->state(), *job);
                          call->answer(status, api::to_json(info));
                        });
}

void wish(const LeaderCall& asked, JobWish wish, std::string savepoint = {}) {
  propose(asked, command::Wish{asked.id, wish, std::move(savepoint)}, http::kAccepted, http::kAccepted);
}

/// Rejects a request with a body, because it was probably meant for another route.
void wish_without_body(const LeaderCall& asked, JobWish wanted) {
  const std::string& body = asked.call->body;
  if (!body.empty() && body != "{}") return refuse_call(asked.call, http::kBadRequest, "the body must be empty or {}");
  if (find_job(asked)) wish(asked, wanted);
}

bool is_mount_point(const std::filesystem::path& directory) {
  struct stat own{};
  struct stat parent{};
  return ::stat(directory.c_str(), &own) == 0 && ::stat((directory / "..").c_str(), &parent) == 0 && own.st_dev != parent.st_dev;
}

/// Checks that the savepoint directory can be created, before the job is stopped for it.
Result<void> check_can_be_made(const std::filesystem::path& directory) {
  constexpr std::size_t kLongestDirectory = 200;     // bytes; the temporary directory next to it has a longer name
  if (is_remote_url(directory.native())) return {};  // the node that took the request has checked it, since that blocks
  std::error_code error;
  if (directory.filename().string().size() > kLongestDirectory)
    return Error{"the name of the directory is longer than " + std::to_string(kLongestDirectory) + " bytes"};
  if (std::filesystem::is_symlink(directory, error))
    return Error{directory.string() + " is a symbolic link; specify a directory that does not exist yet"};
  const bool there = std::filesystem::exists(directory, error);  // if so, it is empty and will be replaced
  if (there && is_mount_point(directory)) return Error{directory.string() + " is a mount point; specify a directory inside it"};
  const bool made = std::filesystem::create_directories(directory, error);
  const bool usable = !error && ::access(directory.c_str(), W_OK | X_OK) == 0;
  const std::string why = error ? error.message() : std::strerror(errno);
  if (made) std::filesystem::remove(directory, error);  // the savepoint appears atomically later
  return usable ? Result<void>() : Error{directory.string() + " cannot be written on the leader's node: " + why};
}

/// A node of an earlier release would take a URL for a relative path.
Result<void> check_nodes_accept(const ClusterControl& control, const std::string& savepoint) {
  for (const ClusterMember& member : control.members()) {
    if (!is_remote_url(savepoint) || member.node.protocols.newest >= kProtocolOfUploads) continue;
    return Error{"node '" + member.node.node.name + "' runs Weir " + member.node.version +
                 ", which has no savepoints at URLs; finish the upgrade first"};
  }
  return {};
}

/// Passes the command that the request stands for to `use`, or refuses the call.
template <class Use>
void with_submission(const LeaderCall& asked, const Use& use) {
  const auto request = api::from_json<api::SubmitRequest>(asked.call->body, api::UnknownFields::Refuse);
  if (!request) return refuse_call(asked.call, http::kBadRequest, request.error());
  auto spec = job_spec(*request);
  if (!spec) return refuse_call(asked.call, http::kBadRequest, spec.error());
  if (const auto can = check_nodes_accept(asked.control, spec->from_savepoint); !can)
    return refuse_call(asked.call, http::kConflict, can.error());
  use(command::Submit{std::move(*spec), request->token.value_or(""), asked.now.ms});
}

/// Exports the last checkpoint of a job that has ended, and responds once the savepoint is written.
void export_savepoint(const LeaderCall& asked, const std::string& directory) {
  const auto done = [call = asked.call, control = &asked.control, id = asked.id, directory](const Result<void>& written) {
    if (!written) return refuse_call(call, http::kConflict, "no savepoint was written: " + written.error().message);
    const JobRecord* job = control->state().job(id);
    if (job == nullptr) return refuse_call(call, http::kNotFound, "there is no job " + std::to_string(id));
    api::JobInfo info = job_info(*job, control->live(id));
    info.savepoint = directory;
    call->answer(http::kOk, api::to_json(info));
  };
  asked.control.export_savepoint(asked.id, directory, done);
}

std::uint32_t status_of(admin::Refusal::Kind kind) {
  switch (kind) {
    case admin::Refusal::Kind::Refused:
    case admin::Refusal::Kind::NotReady: return http::kConflict;
    case admin::Refusal::Kind::NoSuchJob: return http::kNotFound;
    case admin::Refusal::Kind::Unavailable: return http::kUnavailable;
    case admin::Refusal::Kind::Unknown: return http::kNoAnswer;
    case admin::Refusal::Kind::Fault: break;
  }
  return http::kOurFault;
}

/// Answers the call with what the admin actor replies; `status` says which status a reply has.
template <class T, class Status>
AdminReply<T> reply_to(const JobsCall& asked, Status status) {
  return [call = asked.call, status](const AdminResult<T>& reply) {
    if (reply) return call->answer(status(*reply), api::to_json(*reply));
    api::ErrorInfo refusal{reply.error().message, {}, *reply.error().details};
    if (reply.error().kind == admin::Refusal::Kind::NotReady) refusal.retry = true;  // no 503: a relaying node takes that for a lost lead
    call->answer(status_of(reply.error().kind), api::to_json(refusal));
  };
}

std::optional<std::string> leftover_slots_warning(const JobRecord& job) {
  if (!job.ended() || job.manifests.empty()) return std::nullopt;
  std::string drops;
  for (const OperatorParts& one : job.manifests.front().operators) {
    std::optional<std::string> slot = generated_slot_of(one);
    if (!slot && one.name.starts_with(kSlotSourcePrefix)) slot = one.name.substr(kSlotSourcePrefix.size());
    if (slot) drops += " SELECT pg_drop_replication_slot('" + *slot + "');";
  }
  if (drops.empty()) return std::nullopt;
  return "PostgreSQL retains WAL for the job's replication slot until you drop it:" + drops +
         " if there is no such slot, look for weir_auto_... in pg_replication_slots";
}

api::JobInfo whole_info(const JobRecord& record, const JobHost& host) {
  api::JobInfo info = with_health(job_info(record, host.live(record.id)), record, host.watched(record.id));
  info.warning = leftover_slots_warning(record);
  return info;
}

/// Responds with the content and the current time, against which clients interpret its timestamps.
template <class T>
void answer_as_of_now(const JobsCall& asked, T content) {
  content.now_ms = asked.host.now_ms();
  answer_call(asked, content);
}

/// Whether an edge carries this stream. Side outputs are not named after an operator.
bool has_edge_of(const JobsCall& asked, const std::string& stream) {
  const WatchedJob* watched = asked.host.watched(asked.id);
  return watched != nullptr && std::ranges::count(watched->monitor().flow().edges, stream, &api::EdgeFlow::stream) > 0;
}

}  // namespace

const JobRecord* find_job(const JobsCall& asked) {
  const JobRecord* job = asked.host.record(asked.id);
  if (job == nullptr) refuse_call(asked.call, http::kNotFound, "there is no job " + std::to_string(asked.id));
  return job;
}

namespace handlers {

void get_version(const JobsCall& asked) { answer_call(asked, api::VersionInfo{kVersion}); }

void get_nodes(const JobsCall& asked) { answer_as_of_now(asked, asked.host.nodes()); }

void get_jobs(const JobsCall& asked) {
  api::JobList list;
  for (const JobRecord* job : asked.host.records()) list.jobs.push_back(whole_info(*job, asked.host));
  answer_as_of_now(asked, std::move(list));
}

void get_job(const JobsCall& asked) {
  if (const JobRecord* job = find_job(asked)) answer_as_of_now(asked, whole_info(*job, asked.host));
}

void get_plan(const JobsCall& asked) {
  if (find_job(asked)) answer_call(asked, plan_info(asked.host.live(asked.id)));
}

void get_tasks(const JobsCall& asked) {
  if (find_job(asked)) answer_as_of_now(asked, with_flow(asked.host.tasks(asked.id), asked.host.watched(asked.id)));
}

void get_checkpoints(const JobsCall& asked) {
  const JobRecord* job = find_job(asked);
  if (job == nullptr) return;
  const LiveJob* live = asked.host.live(job->id);
  answer_as_of_now(asked, with_recent(checkpoint_list(*job, live), live, asked.host.watched(job->id)));
}

void get_metrics(const JobsCall& asked) {
  using enum MetricsText::Detail;
  asked.call->answer(http::kOk, metrics_text_of(asked.host, asked.call->body == kMetricsSummary ? Summary : Tasks));
}

void submit(const LeaderCall& asked) {
  with_submission(asked, [&](ClusterCommand command) { propose(asked, std::move(command), http::kCreated, http::kOk); });
}

void check_submission(const LeaderCall& asked) {
  with_submission(asked, [&](const ClusterCommand& command) {
    ClusterState copy = asked.control.state();
    if (const auto applied = copy.apply(command); !applied) return refuse_call(asked.call, http::kConflict, applied.error());
    asked.call->answer(http::kNoContent, "");
  });
}

void cancel(const LeaderCall& asked) { wish_without_body(asked, JobWish::Cancel); }
void stop(const LeaderCall& asked) { wish_without_body(asked, JobWish::Stop); }

void savepoint(const LeaderCall& asked) {
  auto request = api::from_json<api::SavepointRequest>(asked.call->body, api::UnknownFields::Refuse);
  if (!request) return refuse_call(asked.call, http::kBadRequest, request.error());
  if (const auto right = check_path("directory", request->directory); !right)
    return refuse_call(asked.call, http::kBadRequest, right.error());
  std::error_code error;
  const bool taken = std::filesystem::exists(request->directory, error) && !std::filesystem::is_empty(request->directory, error);
  if (taken) return refuse_call(asked.call, http::kConflict, request->directory + " already exists; specify a new directory");
  const JobRecord* job = find_job(asked);
  if (job == nullptr) return;
  if (const auto can = check_can_be_made(request->directory); !can) return refuse_call(asked.call, http::kConflict, can.error());
  if (const auto can = check_nodes_accept(asked.control, request->directory); !can)
    return refuse_call(asked.call, http::kConflict, can.error());
  if (job->ended()) return export_savepoint(asked, request->directory);
  if (request->keep_running.value_or(false))
    return propose(asked, command::TakeSavepoint{asked.id, std::move(request->directory)}, http::kAccepted, http::kAccepted);
  wish(asked, JobWish::Savepoint, std::move(request->directory));
}

void forget(const LeaderCall& asked) {
  if (find_job(asked)) propose(asked, command::ForgetJob{asked.id}, http::kNoContent, http::kNoContent);
}

/// Removes a node that is permanently gone. A running node is refused, because it would rejoin immediately.
void forget_node(const LeaderCall& asked) {
  const auto nodes = node_list(asked.control).nodes;
  const auto node = std::ranges::find(nodes, text_of_node(asked.id), &api::NodeInfo::id);
  if (node == nodes.end()) return refuse_call(asked.call, http::kNotFound, "there is no node " + text_of_node(asked.id));
  const bool gone = node->status == "away" || node->status == "left";
  if (!gone) return refuse_call(asked.call, http::kConflict, "node '" + node->name + "' is " + node->status + "; shut it down first");
  propose(asked, command::ForgetNode{asked.id}, http::kNoContent, http::kNoContent);
}

void drain_node(const LeaderCall& asked) {
  const auto nodes = node_list(asked.control).nodes;
  const auto node = std::ranges::find(nodes, text_of_node(asked.id), &api::NodeInfo::id);
  if (node == nodes.end()) return refuse_call(asked.call, http::kNotFound, "there is no node " + text_of_node(asked.id));
  if (node->status == "away" || node->status == "left")
    return refuse_call(asked.call, http::kConflict, "node '" + node->name + "' is " + node->status);
  asked.control.end_node(asked.id);
  answer_call(asked, *node, http::kAccepted);
}

void set_log_level(const LeaderCall& asked) {
  const auto request = api::from_json<api::LogLevelRequest>(asked.call->body, api::UnknownFields::Refuse);
  if (!request) return refuse_call(asked.call, http::kBadRequest, request.error());
  constexpr std::array<std::string_view, 4> kLevels = {"debug", "info", "warning", "error"};
  if (std::ranges::find(kLevels, request->level) == kLevels.end()) {
    return refuse_call(asked.call, http::kBadRequest, "level: expected debug, info, warning or error");
  }
  asked.control.set_log_level(request->level);
  asked.call->answer(http::kNoContent, "");
}

void get_changes(const JobsCall& asked) {
  if (find_job(asked)) asked.host.admin().list({asked.id}, reply_to<api::ChangeList>(asked, [](const auto&) { return http::kOk; }));
}

void change(const JobsCall& asked) {
  auto request = api::from_json<api::ChangeRequest>(asked.call->body, api::UnknownFields::Refuse);
  if (!request) return refuse_call(asked.call, http::kBadRequest, request.error());
  if (!find_job(asked)) return;
  const bool detach = asked.host.answers() == JobHost::Answers::WhenAccepted;
  const auto status = [detach](const api::ChangeInfo& made) {
    return made.id == 0 || (detach && made.ended_ms) ? http::kOk : http::kAccepted;
  };
  asked.host.admin().change({wire::legacy::upgraded(std::move(*request)), asked.id, detach}, reply_to<api::ChangeInfo>(asked, status));
}

void withdraw(const JobsCall& asked) {
  const std::string& body = asked.call->body;
  const auto request = api::from_json<api::WithdrawRequest>(body.empty() ? "{}" : body, api::UnknownFields::Refuse);
  if (!request) return refuse_call(asked.call, http::kBadRequest, request.error());
  if (!find_job(asked)) return;
  asked.host.admin().withdraw({.change = request->change.value_or(0), .job = asked.id, .detach = true},
                              reply_to<api::ChangeInfo>(asked, [](const auto&) { return http::kAccepted; }));
}

void tap(const JobsCall& asked) {
  constexpr double kHighestRate = 1000;  // rows per second; all of them pass through the leader
  const auto request = api::from_json<api::TapRequest>(asked.call->body, api::UnknownFields::Refuse);
  if (!request) return refuse_call(asked.call, http::kBadRequest, request.error());
  if (!(request->rate > 0 && request->rate <= kHighestRate)) {
    return refuse_call(asked.call, http::kBadRequest, "rate: must be above 0 and at most 1000 rows/s; attach a sink to get all rows");
  }
  const JobRecord* job = find_job(asked);
  if (job == nullptr) return;
  const LiveJob* live = asked.host.live(job->id);
  if (job->ended() || live == nullptr)
    return refuse_call(asked.call, http::kConflict, "job " + std::to_string(job->id) + " is not running");
  if (!live->shape) return answer_call(asked, api::TapRows{});
  if (const auto known = check_operator(request->stream, *job, *live); !known && !has_edge_of(asked, request->stream))
    return refuse_call(asked.call, http::kConflict, known.error());
  asked.host.tap(job->id, request->stream, request->rate);
  const auto open = live->taps.find(request->stream);
  if (open == live->taps.end()) return answer_call(asked, api::TapRows{});
  answer_call(asked, api::TapRows{open->second.read(request->from, request->rate), open->second.next});
}

}  // namespace handlers

std::vector<const JobRecord*> LeaderJobs::records() const {
  return mapped(control_.state().jobs(), [](const auto& job) { return &job.second; });
}

const WatchedJob* LeaderJobs::watched(JobId job) const { return control_.monitor() != nullptr ? control_.monitor()->job(job) : nullptr; }

api::NodeList LeaderJobs::nodes() const {
  api::NodeList list = node_list(control_);
  const ClusterMonitor* monitor = control_.monitor();
  if (monitor == nullptr) return list;
  const LogStatus log = control_.log_status();
  std::map<ClusterNodeId, std::optional<api::HealthInfo>> of_voters{{control_.self().node.id, voter_problem(control_.self(), log)}};
  for (const ClusterMember& member : control_.members()) of_voters[member.node.node.id] = voter_problem(member.node, log);
  for (api::NodeInfo& node : list.nodes) {
    const ClusterNodeId id = std::stoull(node.id, nullptr, 16);
    node.machine = monitor->machine(id);
    node.problem = monitor->problem(id, now_.ms);
    const bool is_minor = !node.problem || node.problem->cause == "no_free_cores";
    if (is_minor && of_voters[id]) node.problem = of_voters[id];
    node.quarantine = monitor->quarantine(id);
  }
  return list;
}

api::TaskList LeaderJobs::tasks(JobId job) const { return task_list(live(job), control_); }

std::optional<JobId> parse_job_id(std::string_view text) {
  if (text.size() > 1 && text.front() == '0') return {};
  return parse_whole<JobId>(text);
}

Result<JobSpec> job_spec(const api::SubmitRequest& request) {
  if (const auto right = check_line("name", request.name.value_or("")); !right) return right.error();
  if (request.from_savepoint) {
    if (const auto right = check_path("from_savepoint", *request.from_savepoint); !right) return right.error();
  }
  if (request.token) {
    if (const auto right = check_line("token", *request.token); !right) return right.error();
  }
  if (request.retained && (*request.retained == 0 || *request.retained > kMostRetained)) {
    return Error{"retained: 1 to " + std::to_string(kMostRetained) + " checkpoints can be kept, not " + std::to_string(*request.retained)};
  }
  if (request.restart.attempts && *request.restart.attempts == 0)
    return Error{"restart.attempts: must be at least 1, because the first attempt counts"};
  JobSpec spec;
  spec.name = *request.name;
  spec.bundle = request.bundle;
  spec.options = request.options;
  spec.links = wire::legacy::take_links(spec.options);
  if (request.links) spec.links = request.links;
  spec.parallelism = request.parallelism.value_or(spec.parallelism);
  spec.key_groups = request.key_groups.value_or(spec.key_groups);
  spec.checkpoint_interval = milliseconds(request.checkpoint_interval_ms).value_or(kCheckpointInterval);
  spec.adaptive_checkpoints = request.adaptive_checkpoints.value_or(!request.checkpoint_interval_ms);
  spec.restart = restart_options(request.restart);
  spec.alignment_limit = milliseconds(request.alignment_limit_ms).value_or(spec.alignment_limit);
  spec.retained = request.retained.value_or(spec.retained);
  spec.replication = request.replication.value_or(spec.replication);
  spec.replication_follows_quorum = !request.replication;
  spec.from_savepoint = request.from_savepoint.value_or("");
  spec.drop_state = request.drop_state.value_or(std::vector<std::string>());
  spec.moved = request.moved.value_or(std::map<std::string, std::string>());
  spec.writes = request.writes;
  if (const auto right = check(spec); !right) return right.error();
  return spec;
}

void answer_admin_call(const std::shared_ptr<AdminCall>& call, ClusterControl& control) {
  answer_admin_call_at(call, control, SystemClock().now());
}

}  // namespace weir
