#include <weir/shell/script_server.hpp>

#include <algorithm>
#include <random>
#include <utility>

#include <weir/base/clock.hpp>
#include <weir/base/exception_text.hpp>
#include <weir/base/hex.hpp>
#include <weir/node/job_owner.hpp>
#include <weir/node/process_timeout.hpp>
#include <weir/shell/limited_process.hpp>
#include <weir/shell/postgres_channel.hpp>
#include <weir/shell/script_process.hpp>
#include <weir/shell/script_source.hpp>

namespace weir::shell {
namespace {

constexpr std::uint32_t kDefaultPreviewRows = 1000;
constexpr std::uint32_t kMostPreviewRows = 10'000;
constexpr std::size_t kLongestScriptName = 200;  // bytes
constexpr std::ptrdiff_t kPreviewsAtOnce = 4;
constexpr std::size_t kMostKeptPreviews = 16;    // including finished ones, whose rows can still be fetched
constexpr std::chrono::seconds kWaitsToPlan{2};  // most scripts take some milliseconds

/// Fills in the defaults that script_process.hpp requires, and validates the request.
Result<api::ScriptRequest, QueryError> completed(api::ScriptRequest request) {
  if (request.name.value_or("").empty()) request.name = "script";
  if (!request.time_zone) request.time_zone = machine_time_zone();
  if (!request.rows) request.rows = kDefaultPreviewRows;
  const auto is_beyond = [](std::uint32_t value, std::uint32_t most) { return value == 0 || value > most; };
  if (request.name->size() > kLongestScriptName) return QueryError{{"name: must be at most 200 bytes long"}};
  if (!rows::TimeZone::named(*request.time_zone)) return QueryError{{"time_zone: must be a name such as UTC or Europe/Dublin"}};
  if (request.ddl && request.ddl != "refuse" && request.ddl != "plan" && request.ddl != "run")
    return QueryError{{"ddl: must be refuse, plan or run"}};
  if (is_beyond(*request.rows, kMostPreviewRows)) return QueryError{{"rows: must be a number from 1 to 10000"}};
  if (is_beyond(request.parallelism.value_or(1), kMostShownParallelism))
    return QueryError{{"parallelism: must be a number from 1 to " + std::to_string(kMostShownParallelism)}};
  return request;
}

ScriptReport interrupted_planning(const api::ScriptRequest& request, ScriptUse use, const std::string& cause) {
  api::ScriptInfo info{.errors = {{cause}}};
  if (use == ScriptUse::Pack && request.ddl == "run") {
    info.errors.push_back({"some of the script's statements may have changed their catalog"});
    info.ddl.emplace().push_back(script_file(request) + ": the outcome is unknown");
  }
  return {std::move(info)};
}

/// Plans in a child process. This is the server's only catch site for planning.
ScriptReport planned_in_process(const api::ScriptRequest& request, ScriptUse use) {
  try {
    const LimitedProcess process(kScriptProcessWord);
    PostgresChannel channel(process.socket());
    ProcessTimeout timeout(kLongestPlanning);
    channel.send(static_cast<char>(use), api::to_json(request));
    channel.flush();
    while (!becomes_readable(process.socket(), ProcessTimeout::kSampleInterval)) {
      if (timeout.has_expired(process.id())) return interrupted_planning(request, use, kPlanningTooLong);
    }
    channel.read_until(std::chrono::steady_clock::now() + kLongestPlanning);
    channel.read(1);
    ScriptReport report{api::from_json<api::ScriptInfo>(channel.read_body(kLongestScriptMessage)).or_throw()};
    if (use != ScriptUse::Pack) return report;
    channel.read(1);
    const std::string lines = channel.read_body(kLongestScriptMessage);
    report.catalogs = lines.substr(0, lines.find('\n'));
    report.stored = lines.substr(lines.find('\n') + 1);
    channel.read(1);
    report.files = channel.read_body(kMostCodeBytes + kLongestScriptMessage);
    return report;
  } catch (const ConnectionOver&) {
    return interrupted_planning(request, use, "the process that plans the script ended without a result; the machine may be out of memory");
  } catch (...) {
    return interrupted_planning(request, use, current_exception_text());
  }
}

/// Ids are unguessable, and differ from those of an earlier run of the server.
std::string new_preview_id() {
  std::random_device random;
  return hex_text(big_endian(steady_now().ms, 6) + big_endian(random(), 4) + big_endian(random(), 4));
}

}  // namespace

Result<ScriptReport, QueryError> ScriptServer::plan(const api::ScriptRequest& whole, ScriptUse use) {
  if (!permits_.try_acquire_for(kWaitsToPlan)) {
    return QueryError{{"this server is already planning its limit of " + std::to_string(kPlannedAtOnce) + " scripts; try again"},
                      QueryError::Fault::NotNow};
  }
  ScriptReport report = planned_in_process(whole, use);
  permits_.release();
  return report;
}

Result<api::ScriptInfo, QueryError> ScriptServer::check(const api::ScriptRequest& request) {
  const auto whole = completed(request);
  if (!whole) return whole.error();
  auto report = plan(*whole, ScriptUse::Check);
  if (!report) return report.error();
  return std::move(report->info);
}

Result<PackedScript, QueryError> ScriptServer::pack(const api::ScriptRequest& request) {
  const auto whole = completed(request);
  if (!whole) return whole.error();
  auto report = plan(*whole, ScriptUse::Pack);
  if (!report) return report.error();
  PackedScript packed{std::move(report->info)};
  const std::vector<CatalogLinks> stored = parse_links_list(report->stored).or_throw();
  for (const api::ScriptJobInfo& job : packed.info.jobs) {
    const auto number = static_cast<std::uint32_t>(packed.bundles.size());
    packed.bundles.push_back({job.name, script_file(*whole), *whole->time_zone, number, whole->script, {}, report->catalogs});
    packed.bundles.back().files = report->files;
    packed.bundles.back().stored = links_text(stored.at(0));
    packed.bundles.back().links = links_text(stored.at(number + 1));
  }
  return packed;
}

Result<api::ScriptInfo, QueryError> ScriptServer::define(const api::ScriptRequest& request) {
  auto report = plan(request, ScriptUse::Define);
  if (!report) return report.error();
  return std::move(report->info);
}

Result<api::ScriptInfo, QueryError> ScriptServer::plan_suspension(const api::ScriptRequest& request) {
  auto report = plan(request, ScriptUse::Suspend);
  if (!report) return report.error();
  return std::move(report->info);
}

Result<api::ScriptInfo, QueryError> ScriptServer::drop_slots(const api::ScriptRequest& request) {
  auto report = plan(request, ScriptUse::DropSlots);
  if (!report) return report.error();
  return std::move(report->info);
}

Result<std::string, QueryError> ScriptServer::masked(const std::string& script) {
  const auto report = plan(*completed({script}), ScriptUse::Mask);
  if (!report) return report.error();
  if (!report->info.errors.empty())
    return QueryError{{report->info.errors.front().message, report->info.errors.front().details.value_or(ErrorDetails())}};
  return report->info.printed;
}

std::optional<QueryError> ScriptServer::make_room() {
  std::erase_if(previews_, [](const auto& entry) { return entry.second->is_abandoned(); });
  const auto runs = [](const auto& entry) { return entry.second->has_process(); };
  if (std::ranges::count_if(previews_, runs) >= kPreviewsAtOnce) {
    return QueryError{{"this server is already running its limit of " + std::to_string(kPreviewsAtOnce) + " previews; try again"},
                      QueryError::Fault::NotNow};
  }
  if (previews_.size() >= kMostKeptPreviews) previews_.erase(std::ranges::find_if_not(previews_, runs));
  return std::nullopt;
}

Result<api::PreviewInfo, QueryError> ScriptServer::start_preview(const api::ScriptRequest& request) {
  auto whole = completed(request);
  if (!whole) return whole.error();
  const std::string owner = owner_in(request.options);
  const std::string id = new_preview_id() + (owner.empty() ? "" : "-" + owner);  // route_access.cpp checks the owner
  std::unique_lock lock(mutex_);
  if (std::optional<QueryError> busy = make_room()) return *busy;
  const auto preview = std::make_shared<Preview>(id, std::move(*whole));
  previews_.emplace(id, preview);
  lock.unlock();
  api::PreviewInfo info = preview->await_plan();
  if (info.errors.empty()) return info;
  end_preview(id);
  info.id.reset();
  return info;
}

std::optional<api::PreviewInfo> ScriptServer::read_preview(const std::string& id, std::uint64_t from) {
  const std::lock_guard lock(mutex_);
  const auto found = previews_.find(id);
  if (found == previews_.end() || found->second->is_abandoned()) return std::nullopt;
  return found->second->read(from);
}

bool ScriptServer::end_preview(const std::string& id) {
  std::unique_lock lock(mutex_);
  const auto ended = previews_.extract(id);
  lock.unlock();  // before the preview's thread is joined
  return !ended.empty();
}

}  // namespace weir::shell
