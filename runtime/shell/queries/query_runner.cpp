#include <weir/shell/query_runner.hpp>

#include <algorithm>
#include <thread>
#include <utility>

#include <weir/base/clock.hpp>
#include <weir/base/error_codes.hpp>
#include <weir/dataflow/kept_view.hpp>
#include <weir/dataflow/state_effects.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/shell/cluster_catalog.hpp>
#include <weir/shell/direct_read.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kLongestQueryBytes = 64 << 10;
constexpr Duration kFirstQueryRetry{10};
constexpr Duration kBetweenAttempts{200};                // at most
constexpr std::size_t kMostHeldResultBytes = 256 << 20;  // results that slow clients have not fetched yet
constexpr std::size_t kSmallResultBytes = 64 << 10;      // a result this small is exempt from that limit
constexpr std::size_t kMostOpenCursors = 16;             // each has a process

void throw_if_failed(const QueryReport& report) {
  if (report.may_succeed_later) throw ViewUnavailable(report.error, report.details);
  if (!report.error.empty()) throw SqlFailure({report.details.sqlstate}, report.error, report.details);
}

/// The planner does not know the views of stopped jobs, although the catalog lists them.
void add_stopped_view_hint(QueryReport& report, const std::vector<CatalogObject>& stopped) {
  const auto view = std::ranges::find_if(
      stopped, [name = ascii::lowercase(report.details.subject)](const CatalogObject& one) { return ascii::lowercase(one.name) == name; });
  if (view == stopped.end()) return;
  report.error += "; the job of " + view->label() + " is not running, and 'weir start " + std::to_string(view->job) + "' resumes it";
}

/// A client that has lowered its time limit does not want to wait longer either.
Duration retry_period(const ViewUnavailable& cause, const QueryClient& client) {
  const Duration period = cause.retry_period();
  return client.time_limit < rows::kLongestQuery ? std::min(period, client.time_limit) : period;
}

std::string lost_snapshot_text(const ViewUnavailable& cause) {
  return "the snapshot that is being read is not available, so start the transaction or the query again: " + std::string(cause.what());
}

}  // namespace

struct ReadSnapshot {
  std::mutex mutex;
  SurveyPtr survey;  // null until a query has succeeded
};

struct QueryCursor {
  std::unique_ptr<QueryProcess> process;  // null after an error or the last page
  SurveyPtr survey;
};

/// One attempt.
struct QueryRunner::Query {
  QueryOrder& order;
  const QueryClient& client;
  const sql::QueryShape& shape;
  std::shared_ptr<const CachedPlan> plan;  // null if the shape is new, or an attempt has failed
  QueryLimits limits;

  bool has_plan_for(const ViewSurvey& survey) const {
    return plan && plan->fingerprint == survey.fingerprint && plan->fits(shape.literals);
  }
};

std::shared_ptr<ReadSnapshot> QueryRunner::snapshot() { return std::make_shared<ReadSnapshot>(); }

/// Between attempts the query releases its permit for others.
Result<QueryRows, QueryError> QueryRunner::answer(QueryOrder order, const QueryClient& client) try {
  if (order.sql.size() > kLongestQueryBytes) throw SqlFailure(sqlstate::kLimitExceeded, "the query exceeds the limit of 64 KiB");
  const ProcessingTime began = steady_now();
  sql::QueryShape shape = shape_of_order(order);
  if (entries_ != nullptr) shape.text += ' ' + std::to_string(entries_->local()->revision);  // a plan depends on the catalog
  ProcessingTime idle_since = began;  // a job that recovers may lack slots for a moment
  for (Duration pause = kFirstQueryRetry;; pause = std::min(2 * pause, kBetweenAttempts)) {
    try {
      Query query{order, client, shape, pause == kFirstQueryRetry ? plans_.find(shape) : nullptr, {permits_, client}};
      if (pause == kBetweenAttempts) query.limits.check_client();
      return client.snapshot ? attempt_in_snapshot(query, *client.snapshot) : attempt(query);
    } catch (const ViewUnavailable& cause) {
      const bool is_idle = cause.is(error_codes::kJobIdle);
      if (!is_idle) idle_since = steady_now();
      if (steady_now() - (is_idle ? idle_since : began) > retry_period(cause, client)) throw;
    }
    std::this_thread::sleep_for(pause);
  }
} catch (...) {
  return current_query_error();
}

/// A recent survey is enough for a known query, because its tasks refuse to answer if their job has changed since.
QueryRows QueryRunner::attempt(Query& query) {
  const SurveyPtr recent = query.plan ? views_.directory().recent_survey() : nullptr;
  if (auto rows = recent ? answer_from_plan(query, *recent) : std::nullopt) return *std::move(rows);
  query.limits.check();
  if (!recent || query.plan->fingerprint != recent->fingerprint || query.plan->report.views.empty())
    return answer_in_process(query, *views_.directory().survey());
  ViewSurvey survey = *recent;
  for (SurveyedJob& job : survey.jobs) {
    if (std::ranges::count(query.plan->report.views, job.id, &ReadView::job) > 0) views_.refresh(job);
  }
  return answer_in_process(query, survey);
}

QueryRows QueryRunner::attempt_in_snapshot(Query& query, ReadSnapshot& snapshot) {
  const auto answer_at = [&](const ViewSurvey& survey) {
    std::optional<QueryRows> rows = answer_from_plan(query, survey);
    return rows ? *std::move(rows) : answer_in_process(query, survey);
  };
  std::unique_lock lock(snapshot.mutex);
  if (!snapshot.survey) {
    SurveyPtr survey = views_.pin(*views_.directory().survey());
    QueryRows rows = answer_at(*survey);
    if (!query.order.only_plans) snapshot.survey = std::move(survey);
    return rows;
  }
  lock.unlock();
  try {
    return answer_at(*snapshot.survey);
  } catch (const ViewUnavailable& cause) {
    throw QueryEnded(lost_snapshot_text(cause), QueryError::Fault::Gone);
  }
}

/// A read that takes a single round trip needs no permit, so it does not wait for long queries.
std::optional<QueryRows> QueryRunner::answer_from_plan(Query& query, const ViewSurvey& survey) {
  const CachedPlan* plan = query.plan.get();
  if (!query.has_plan_for(survey)) return std::nullopt;
  const QueryReport& report = plan->report;
  if (report.is_constant || query.order.only_plans) return result_of(report, plan->rows, survey);
  if (!report.direct) return std::nullopt;
  std::optional<sql::BoundScan> scan = sql::bound_scan(*report.direct, plan->view_fields, query.shape.literals);
  if (!scan) return std::nullopt;
  DirectRead read{found_in(survey, report.views.front()), plan->view_fields, *std::move(scan)};
  const auto& [job, view] = read.found;
  if (!view.refusal.empty() || !view.evaluates(read.bound.scan) || (!report.is_live && !view.has_cut)) return std::nullopt;
  if (!report.is_live || job.has_failed) {
    read.bound.scan.or_newer = !query.client.snapshot && !job.has_failed;
    read.checkpoint = read.bound.scan.or_newer ? views_.newest_cut(job, job.cut) : job.cut;
  }
  std::optional<DirectRows> found = read_directly(views_, read, [&] { query.limits.check(); });
  if (!found) return std::nullopt;
  std::optional<std::string> rows =
      report.direct->computes ? evaluate_select_list(query, found->page)
                              : direct_result(found->page, items_at(plan->view_fields, report.direct->columns), query.order.format());
  if (!rows) return std::nullopt;
  QueryRows result = result_of(report, *std::move(rows), survey);
  if (read.checkpoint != 0) result.cuts = {found->cut};
  if (found->cut.checkpoint > job.cut) {
    views_.newest_cut(job, found->cut.checkpoint);
    std::erase(result.notices, job.notice);
  }
  return result;
}

std::optional<std::string> QueryRunner::evaluate_select_list(Query& query, const std::string& page) {
  if (page.empty()) return page;
  query.limits.check();
  std::unique_ptr<QueryProcess> process = take_process();
  std::optional<std::string> rows = process->evaluate(query.plan->id, page, [&] { query.limits.check(); });
  give_back(std::move(process));
  return rows;
}

/// A process is reused even after a slow query: under overload all are slow, and starting processes would add to the load.
QueryRows QueryRunner::answer_in_process(Query& query, const ViewSurvey& survey) {
  query.limits.check();
  query.order.survey = survey;
  query.order.plan_id = query.has_plan_for(survey) ? query.plan->id : ++last_plan_id_;
  if (entries_ != nullptr) query.order.stored = objects_for_query(*entries_->local(), query.order.sql, query.order.search_path);
  SurveyPtr pinned = query.order.paged ? views_.pin(survey) : nullptr;
  std::unique_ptr<QueryProcess> process = take_process();
  QueryProcess::Outcome outcome = process->run(query.order, asker_for(survey), [&] { query.limits.check(); });
  if (!outcome.report.has_more && outcome.report.details.sqlstate != sqlstate::kOutOfMemory.code)
    give_back(std::exchange(process, nullptr));
  if (entries_ != nullptr && error_codes::kUnknownRelation == outcome.report.details.code)
    add_stopped_view_hint(outcome.report, views_.directory().stopped_views(survey));
  throw_if_failed(outcome.report);
  plans_.add(query.shape, outcome, query.order);
  QueryRows result = result_of(outcome.report, std::move(outcome.rows), survey);
  if (outcome.report.has_more) result.rest = open_cursor(std::move(process), std::move(pinned));
  return result;
}

Result<QueryRows, QueryError> QueryRunner::fetch(const std::shared_ptr<QueryCursor>& cursor, const QueryClient& client) try {
  QueryLimits limits(permits_, client);
  limits.check_client();
  limits.check();
  std::unique_ptr<QueryProcess> process = std::move(cursor->process);
  if (!process) return QueryError{{"the query has already ended"}};
  auto [rows, report] = process->next_page(asker_for(*cursor->survey), [&] { limits.check(); });
  throw_if_failed(report);
  if (report.has_more) cursor->process = std::move(process);
  return QueryRows{rows::unpacked_columns(report.columns), counted(std::move(rows)), {}, {}, report.has_more ? cursor : nullptr};
} catch (const ViewUnavailable& cause) {
  return QueryError{{lost_snapshot_text(cause)}, QueryError::Fault::Gone};
} catch (...) {
  return current_query_error();
}

QueryRows QueryRunner::result_of(const QueryReport& report, std::string rows, const ViewSurvey& survey) {
  if (rows.size() > kSmallResultBytes && result_bytes_ + rows.size() > kMostHeldResultBytes)
    throw QueryEnded("this node holds 256 MiB of results that other clients have not fetched yet; try again", QueryError::Fault::NotNow);
  QueryRows result{rows::unpacked_columns(report.columns), counted(std::move(rows)), {}, report.notices, nullptr, report.postgres};
  for (const SurveyedJob& job : survey.jobs) {
    for (const auto& [id, view] : report.views) {
      const std::string name = std::string(kViewPrefix) + view;
      if (id == job.id && std::ranges::count(job.incomplete, name) > 0) result.notices.push_back(note_on_incomplete(name).text);
      if (id == job.id && job.stale.contains(view)) result.notices.push_back(job.stale.at(view));
    }
    if ((report.is_live && !job.has_failed) || std::ranges::count(report.views, job.id, &ReadView::job) == 0) continue;
    result.cuts.push_back({job.id, job.cut, job.age_ms});
    views_.newest_cut(job, job.cut);
    if (!job.notice.empty()) result.notices.push_back(job.notice);
    if (job.wants_cut) views_.request_cut(job);
  }
  return result;
}

AskTasks QueryRunner::asker_for(const ViewSurvey& survey) {
  return [this, &survey](const wire::ViewQuestion& question) {
    const SurveyedJob* job = survey.job(question.job);
    WEIR_CHECK(job != nullptr, "a query asks for a job that is not in its survey:", question.job);
    if (!question.wants_cut) return views_.ask(*job, {question});
    views_.request_cut(*job);
    return std::vector<wire::TaskViews>();
  };
}

std::shared_ptr<QueryCursor> QueryRunner::open_cursor(std::unique_ptr<QueryProcess> process, SurveyPtr survey) {
  const std::lock_guard lock(mutex_);
  std::erase_if(cursors_, [](const std::weak_ptr<QueryCursor>& cursor) { return cursor.expired(); });
  if (cursors_.size() == kMostOpenCursors) {
    throw QueryEnded("this node already has " + std::to_string(kMostOpenCursors) + " large results that clients are fetching; try again",
                     QueryError::Fault::NotNow);
  }
  auto cursor = std::make_shared<QueryCursor>(QueryCursor{std::move(process), std::move(survey)});
  cursors_.push_back(cursor);
  return cursor;
}

std::unique_ptr<QueryProcess> QueryRunner::take_process() {
  const std::lock_guard lock(mutex_);
  while (!idle_.empty() && idle_.back()->has_ended()) idle_.pop_back();
  if (idle_.empty()) return std::make_unique<QueryProcess>();
  std::unique_ptr<QueryProcess> process = std::move(idle_.back());
  idle_.pop_back();
  return process;
}

void QueryRunner::give_back(std::unique_ptr<QueryProcess> process) {
  const std::lock_guard lock(mutex_);
  idle_.push_back(std::move(process));
}

std::shared_ptr<const std::string> QueryRunner::counted(std::string rows) {
  result_bytes_ += rows.size();
  return {new std::string(std::move(rows)), [this](const std::string* freed) {
            result_bytes_ -= freed->size();
            delete freed;
          }};
}

}  // namespace weir::shell
