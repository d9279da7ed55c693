#include <weir/shell/catalog_jobs.hpp>

#include <algorithm>
#include <thread>
#include <tuple>

#include <weir/base/bytes.hpp>
#include <weir/base/clock.hpp>
#include <weir/base/error_details.hpp>
#include <weir/base/sql_states.hpp>
#include <weir/base/text.hpp>
#include <weir/cli/api_client.hpp>
#include <weir/dataflow/backfill_names.hpp>
#include <weir/dataflow/state_effects.hpp>
#include <weir/graph/generated_slots.hpp>
#include <weir/node/entry_store.hpp>
#include <weir/node/job_owner.hpp>
#include <weir/shell/catalog_failure.hpp>
#include <weir/sql/upgrade_settings.hpp>
#include <weir/wire/view_reader_messages.hpp>

namespace weir::shell {
namespace {

constexpr std::uint32_t kViewCheckpointIntervalMs = 1000;  // readers and dependent views see only checkpoints
constexpr Duration kJobResponseLimit{30'000};              // for a job to start or end, and for an election
constexpr Duration kFirstCheckpointLimit{3000};            // within which a job with a wrong address or path usually fails
constexpr Duration kRepeatedFailureLimit{10'000};          // within which a failed job usually reaches the cause of its failure again
constexpr Duration kLongestStatementWait = std::chrono::hours(24);
constexpr Duration kShortestJobPoll{20};
constexpr Duration kLongestJobPoll{500};

std::string path_of_job(std::uint64_t job) { return "/api/v1/jobs/" + std::to_string(job); }

bool waits_for_slots(const api::JobInfo& job) { return job.status == "waiting" && !job.message.empty(); }

std::string job_status_notice(const api::JobInfo& job) {
  return "job " + std::to_string(job.id) + " is " + job.status + (job.message.empty() ? "" : ": " + job.message);
}

bool may_succeed_later(const HttpAnswer& answer) {
  if (answer.status == http::kConflict) return api::from_json<api::ErrorInfo>(answer.body).or_throw().retry.value_or(false);
  return answer.status == http::kUnavailable || answer.status == http::kNoAnswer;
}

/// Returns the request that plans a text with the rights of `owner`.
api::ScriptRequest owned_script(std::string text, const std::string& owner, std::string time_zone) {
  api::ScriptRequest request{.script = std::move(text), .name = "statement", .time_zone = std::move(time_zone)};
  if (!owner.empty()) request.options[kOwnerOption] = owner;
  return request;
}

void throw_script_errors(const api::ScriptInfo& info) {
  if (!info.errors.empty()) throw Failure(info.errors.front().message, info.errors.front().details.value_or(ErrorDetails()));
}

std::uint32_t probation_ms_of(const std::string& value) {
  std::string compact = value;
  std::erase(compact, ' ');
  const Result<Duration> time = parse_duration(compact);
  if (!time || *time < Duration(0) || *time > kLongestStatementWait)
    throw Failure("'weir.probation' must be a duration of at most 24 hours, such as '30 s', not '" + value + "'");
  return static_cast<std::uint32_t>(time->count());
}

api::ChangeRequest view_upgrade_request(const api::SubmitRequest& packed, const sql::DefinitionPlan& plan) {
  api::ChangeRequest request{.bundle = packed.bundle, .alone = true, .token = cli::new_token()};
  for (const auto& [key, value] : plan.settings) {
    if (key == "parallelism.default") request.parallelism = packed.parallelism;
    if (key == "execution.checkpointing.interval") request.checkpoint_interval_ms = packed.checkpoint_interval_ms;
    if (key == sql::kProbationSetting) request.probation_ms = probation_ms_of(value);
    if (key.starts_with(sql::kBackfillPrefix)) request.options[key] = value;
  }
  if (const auto names = sql::confirmed_states(plan.settings, sql::kAcceptPrefix); !names.empty()) request.accept = names;
  if (const auto names = sql::confirmed_states(plan.settings, sql::kDropStatePrefix); !names.empty()) request.drop_state = names;
  return request;
}

/// A failed restore names only the first state that must be dropped, while the notes name all.
Failure undone_upgrade(const api::ChangeInfo& change) {
  StateNotes drops = change.details.value_or(StateNotes());
  std::erase_if(drops, [](const api::Note& note) { return note.consent != consent::kDropIfStored; });
  Error error = in_sql_terms({"the view keeps its definition, because the upgrade was undone: " + change.message, flag_terms(drops)});
  for (const api::Note& note : drops) error.message.append(". ").append(in_sql_terms({note.text, flag_terms({note})}).message);
  return Failure(error.message);
}

bool was_backfilled(const api::ChangeInfo& change) {
  return std::ranges::any_of(change.details.value_or(StateNotes()), [](const api::Note& note) { return note.is(note_code::kBackfilled); });
}

/// Returns the notes of a finished upgrade that say how its result differs from that of a new view.
std::vector<std::string> upgrade_notices(const api::ChangeInfo& change) {
  std::vector<std::string> notices;
  for (const api::Note& note : change.details.value_or(StateNotes())) {
    if (note.is(note_code::kNoBackfill) || note.is(note_code::kNotRecomputed) || note.is(note_code::kIncomplete) ||
        note.is(note_code::kCaveat))
      notices.push_back(in_sql_terms({note.text, flag_terms({note})}).message);
  }
  return notices;
}

}  // namespace

bool CatalogJobs::is_abandoned() const { return cluster_.is_abandoned(session_.socket) || is_cancelled(); }

template <class Info, class Done>
Info CatalogJobs::await(const std::string& path, Duration limit, const Done& done) {
  const ProcessingTime began = steady_now();
  while (true) {
    const HttpAnswer answer = cluster_.ask({"GET", path});
    const bool is_last = steady_now() >= began + limit || is_abandoned();
    if (is_last || !may_succeed_later(answer)) {
      Info info = api::from_json<Info>(body_or_throw(answer)).or_throw();
      if (is_last || done(info)) return info;
    }
    std::this_thread::sleep_for(std::clamp<Duration>((steady_now() - began) / 10, kShortestJobPoll, kLongestJobPoll));
  }
}

std::string CatalogJobs::post(HttpHandler JobRoutes::* handler, const std::string& path, const std::string& json,
                              const std::function<void()>& check) {
  HttpCall call;
  call.method = "POST";
  call.path = path;
  call.json = json;
  call.principal = session_.principal;
  const ProcessingTime deadline = steady_now() + kJobResponseLimit;
  while (true) {
    if (check) check();
    const HttpAnswer answer = (jobs_.*handler)(call);
    if (!may_succeed_later(answer) || steady_now() >= deadline || is_abandoned()) return body_or_throw(answer);
    std::this_thread::sleep_for(kLongestJobPoll);
  }
}

template <class Call>
auto CatalogJobs::retry_while_busy(const Call& call) const {
  const ProcessingTime deadline = steady_now() + kJobResponseLimit;
  auto result = call();
  while (!result && result.error().fault == QueryError::Fault::NotNow && steady_now() < deadline && !is_abandoned()) result = call();
  if (!result) body_or_throw(http_error(result.error()));
  return result;
}

sql::DefinitionPlan CatalogJobs::plan(const std::string& statement, const std::string& owner) {
  const auto planned = retry_while_busy([&] { return scripts_.define(owned_script(statement, owner, session_.time_zone)); });
  throw_script_errors(*planned);
  return api::from_json<sql::DefinitionPlan>(planned->printed).or_throw();
}

api::SubmitRequest CatalogJobs::pack(const api::ScriptRequest& script, const std::string& definition) {
  auto packed = retry_while_busy([&] { return scripts_.pack(script); });
  throw_script_errors(packed->info);
  const api::ScriptJobInfo& job = packed->info.jobs.at(0);
  is_bounded_ = job.bounded.value_or(false);
  if (job.savepoint) throw Failure("a statement cannot restore a savepoint; use 'weir submit --from-savepoint'");
  for (const api::ScriptMessage& notice : packed->info.notices) notices_.push_back(notice.message);
  ScriptBundle& bundle = packed->bundles.at(0);
  CatalogLinks links = parse_links(bundle.links).or_throw();
  for (CatalogObject& view : links.defines) view.definition = definition;
  bundle.links = links_text(links);
  api::SubmitRequest request;
  request.bundle = routes_.bundles->put(owned_bundle(to_bytes(bundle), owner_in(script.options)).or_throw()).or_throw();
  request.options = script.options;
  request.parallelism = job.parallelism;
  request.checkpoint_interval_ms = job.checkpoint_interval_ms;
  return request;
}

api::SubmitRequest CatalogJobs::pack(const CatalogObject& view, const sql::DefinitionPlan& plan) {
  api::ScriptRequest script = owned_script(plan.script, view.owner, "UTC");
  script.name = view.name;
  return pack(script, view.definition);
}

api::JobInfo CatalogJobs::submit(api::SubmitRequest request) {
  request.token = cli::new_token();
  const auto submitted = api::from_json<api::JobInfo>(post(&JobRoutes::submit, "/api/v1/jobs", api::to_json(request))).or_throw();
  const auto has_started = [](const api::JobInfo& job) { return job.ended_ms || job.status == "running" || waits_for_slots(job); };
  await<api::JobInfo>(path_of_job(submitted.id), kJobResponseLimit, has_started);
  const auto has_settled = [](const api::JobInfo& job) {
    return job.ended_ms || (job.newest_checkpoint && job.status == "running") || waits_for_slots(job);
  };
  return await<api::JobInfo>(path_of_job(submitted.id), kFirstCheckpointLimit, has_settled);
}

void CatalogJobs::create_view(const CatalogObject& view, const sql::DefinitionPlan& plan) {
  api::SubmitRequest request = pack(view, plan);
  if (!request.checkpoint_interval_ms) {
    request.checkpoint_interval_ms = std::min(kViewCheckpointIntervalMs, routes_.defaults.checkpoint_interval_ms.value_or(UINT32_MAX));
    request.adaptive_checkpoints = !routes_.defaults.checkpoint_interval_ms;
  }
  const api::JobInfo job = submit(request);
  if (job.status == "failed") find_slots(job.id);
  if (job.status == "failed" && cluster_.ask({"DELETE", path_of_job(job.id)}).status == http::kNoContent) {
    const std::string remaining = drop_generated_slots(job.id);
    throw Failure("the view was not created, because its job failed: " + job.message + (remaining.empty() ? "" : "; " + remaining),
                  job.details.value_or(ErrorDetails()));
  }
  if (job.status != "running") notices_.push_back("the view cannot be read yet, because " + job_status_notice(job));
}

void CatalogJobs::alter_view(const CatalogObject& old, const CatalogObject& view, const sql::DefinitionPlan& plan) try {
  api::ChangeRequest request = view_upgrade_request(pack(view, plan), plan);
  const auto mode = request.options.find(backfill::kModeOption);
  if (old.definition == view.definition && mode != request.options.end() && (mode->second == "on" || mode->second == "retained"))
    request.rebuild = std::vector{view.name};
  const std::string path = path_of_job(view.job) + "/changes";
  const auto check_unchanged = [&] {  // an attempt without an answer may have set the new definition
    const std::optional<CatalogObject> now = ClusterCatalog(routes_).find(old);
    if (!now || now->job != old.job || (now->definition != old.definition && now->definition != view.definition))
      throw CatalogFailure("the view was changed concurrently; try again", kEntryChanged);
  };
  const bool had_failed =
      await<api::JobInfo>(path_of_job(view.job), kJobResponseLimit, [](const api::JobInfo&) { return true; }).status == "failed";
  auto change = api::from_json<api::ChangeInfo>(post(&JobRoutes::change, path, api::to_json(request), check_unchanged)).or_throw();
  const auto own_in = [&](const api::ChangeList& list) {
    const auto found = std::ranges::find(list.changes, change.id, &api::ChangeInfo::id);
    return found == list.changes.end() ? change : *found;
  };
  const auto has_ended = [&](const api::ChangeList& list) { return own_in(list).ended_ms.has_value(); };
  change = own_in(await<api::ChangeList>(path, kLongestStatementWait, has_ended));
  if (change.status == "undone") throw undone_upgrade(change);
  if (change.ended_ms) {
    std::ranges::move(upgrade_notices(change), std::back_inserter(notices_));
    // Without a backfill, a failed job reads the same input again, and its first checkpoint may precede that.
    if (had_failed && !was_backfilled(change))
      await<api::JobInfo>(path_of_job(view.job), kRepeatedFailureLimit, [](const api::JobInfo& job) { return job.ended_ms.has_value(); });
    watch_probation(view.job, change, Duration(request.probation_ms.value_or(0)));
    return await_upgraded_job(view.job, change);
  }
  const LeaderRequest withdrawal{"POST", path_of_job(view.job) + "/withdraw", api::to_json(api::WithdrawRequest{change.id})};
  if (is_cancelled() && cluster_.ask(withdrawal).status == http::kAccepted)
    throw Failure("the statement was cancelled", sqlstate::kQueryCanceled);
  notices_.push_back("the upgrade is still in progress; see 'weir changes " + std::to_string(view.job) + "'");
} catch (const Failure&) {
  const CatalogFailure failure = current_catalog_failure();
  const Error error = in_sql_terms({failure.what(), failure.details()});
  throw CatalogFailure(error.message, failure.status(), error.details);
}

void CatalogJobs::watch_probation(std::uint64_t job, const api::ChangeInfo& change, Duration requested) {
  const auto has_successor = [&](const api::ChangeList& list) {
    return std::ranges::any_of(list.changes, [&](const api::ChangeInfo& other) { return other.id > change.id; });
  };
  for (const api::Note& note : change.details.value_or(StateNotes())) {
    if (!note.is(note_code::kOnProbation)) continue;
    const bool has_passed = requested > Duration(0) &&
                            !has_successor(await<api::ChangeList>(path_of_job(job) + "/changes", requested, has_successor)) &&
                            !is_abandoned();
    if (!has_passed) notices_.push_back("the new definition is " + note.text);
  }
}

void CatalogJobs::await_upgraded_job(std::uint64_t id, const api::ChangeInfo& change) {
  const auto has_settled = [&](const api::JobInfo& job) {
    const bool has_checkpoint = job.newest_checkpoint && job.newest_checkpoint->completed_ms > change.ended_ms.value_or(0);
    return job.ended_ms || waits_for_slots(job) || (job.status == "running" && has_checkpoint);
  };
  auto job = await<api::JobInfo>(path_of_job(id), kFirstCheckpointLimit, has_settled);
  if (job.status != "running") job = await<api::JobInfo>(path_of_job(id), kJobResponseLimit, has_settled);
  const auto list = await<api::ChangeList>(path_of_job(id) + "/changes", kJobResponseLimit, [](const api::ChangeList&) { return true; });
  for (const api::ChangeInfo& later : list.changes) {
    for (const api::Note& note : later.details.value_or(StateNotes())) {
      if (note.is(note_code::kRolledBack) && note.subject == std::to_string(change.id))
        throw Failure("the view keeps its definition, because " + note.text);
    }
  }
  if (job.status == "failed")
    throw Failure("the view has its new definition, but its job has failed: " + job.message, job.details.value_or(ErrorDetails()));
  if (job.status != "running") notices_.push_back(job_status_notice(job));
}

void CatalogJobs::drop_view(std::uint64_t job) {
  HttpAnswer answer = cluster_.ask({"POST", path_of_job(job) + "/cancel"});
  if (answer.status == http::kConflict) answer = cluster_.ask({"DELETE", path_of_job(job)});  // it may have ended
  if (answer.status == http::kNotFound) throw CatalogFailure("the view was dropped concurrently; try again", kEntryChanged);
  body_or_throw(answer);
}

void CatalogJobs::find_slots(std::uint64_t job) {
  const HttpAnswer stored = cluster_.ask({"GET", std::string(wire::kViewJobsPath) + "/" + std::to_string(job)});
  const HttpAnswer info = cluster_.ask({"GET", path_of_job(job)});
  if (stored.status != http::kOk || info.status != http::kOk) return;
  const Result<Manifest> manifest = decode_manifest(as_span(stored.body));
  if (!manifest) return;
  JobSlots slots{api::from_json<api::JobInfo>(info.body).or_throw()};
  for (const OperatorParts& source : manifest->operators) {
    if (const auto slot = generated_slot_of(source)) slots.generated.push_back(*slot);
    else if (source.name.starts_with(kSlotSourcePrefix)) slots.named.push_back(source.name.substr(kSlotSourcePrefix.size()));
  }
  // A node removes a bundle that no job uses, unless it was stored recently.
  if (!slots.generated.empty() && bundles_.file(slots.job.bundle)) std::ignore = bundles_.copy_for(slots.job.bundle, "");
  slots_[job] = std::move(slots);
}

std::string CatalogJobs::drop_generated_slots(std::uint64_t job) {
  const JobSlots& slots = slots_[job];
  std::vector<std::string> remaining = slots.named;
  std::string cause;
  try {
    if (!slots.generated.empty()) {
      const api::ScriptRequest request{.script = joined(slots.generated, "\n"),
                                       .name = bundles_.file(slots.job.bundle).or_throw().string(),
                                       .options = slots.job.options};
      throw_script_errors(*retry_while_busy([&] { return scripts_.drop_slots(request); }));
    }
  } catch (const Failure& failure) {
    remaining.insert(remaining.end(), slots.generated.begin(), slots.generated.end());
    cause = std::string("; Weir could not drop it: ") + failure.what();
  }
  if (remaining.empty()) return {};
  return "PostgreSQL retains WAL for the view's replication slot until you drop it with pg_drop_replication_slot(): '" +
         joined(remaining, "', '") + "'" + cause;
}

/// The drop has taken effect, so this must not fail. The leader eventually forgets a cancelled job by itself.
void CatalogJobs::forget(std::uint64_t job) {
  try {
    await<api::JobInfo>(path_of_job(job), kJobResponseLimit, [](const api::JobInfo& info) { return info.ended_ms.has_value(); });
    find_slots(job);
    body_or_throw(cluster_.ask({"DELETE", path_of_job(job)}));
  } catch (const CatalogFailure& failure) {
    if (failure.status() != http::kNotFound)
      notices_.push_back("a dropped view still has checkpoints; delete them with 'weir forget " + std::to_string(job) + "'");
  }
  if (std::string remaining = drop_generated_slots(job); !remaining.empty()) notices_.push_back(std::move(remaining));
}

std::uint64_t CatalogJobs::insert(const std::string& statement, const CatalogObject& table) {
  std::string text;
  for (std::size_t at = 0; at < statement.size(); ++at)  // a statement has no placeholders
    text.append(sql::placeholder_size(std::string_view(statement).substr(at)) > 0 ? 2 : 1, statement[at]);
  api::ScriptRequest script = owned_script(text, table.owner, session_.time_zone);
  script.name = "insert-" + table.name + (table.owner.empty() ? "" : "-" + table.owner);
  api::JobInfo job = submit(pack(script, ""));
  session_.principal.audit("INSERT " + table.name);
  const auto is_over = [&](const api::JobInfo& info) { return info.ended_ms || !is_bounded_ || waits_for_slots(info); };
  job = await<api::JobInfo>(path_of_job(job.id), kLongestStatementWait, is_over);
  if (job.status == "finished") return job.records_written;
  if (job.ended_ms)
    throw Failure("job " + std::to_string(job.id) + " did not finish: " + (job.message.empty() ? job.status : job.message),
                  job.details.value_or(ErrorDetails()));
  if (is_cancelled() && cluster_.ask({"POST", path_of_job(job.id) + "/cancel"}).status < http::kBadRequest)
    throw Failure("the statement was cancelled; the rows that its job has already written remain", sqlstate::kQueryCanceled);
  notices_.push_back("the statement continues in the background: " + job_status_notice(job));
  return 0;
}

}  // namespace weir::shell
