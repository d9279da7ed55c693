#include <weir/shell/view_survey.hpp>

#include <algorithm>
#include <map>

#include <weir/base/error_codes.hpp>
#include <weir/rows/view_rows.hpp>
#include <weir/shell/information_schema.hpp>

namespace weir::shell {
namespace {

constexpr std::uint64_t kOldCutMs = 10'000;   // an aligned checkpoint up to this age is used without requesting a newer one
constexpr Duration kWaitForRecovery{30'000};  // a restart, and the 20 s for which tasks try to align a checkpoint
constexpr Duration kWaitForIdleJob{5000};     // a job that has failed or has no slots may stay so for hours

SurveyedJob job_of_answers(const std::vector<wire::TaskViews>& answers) {
  SurveyedJob job{.id = answers.front().job, .attempt = answers.front().attempt};
  std::map<std::string, SurveyedView> views;
  for (const wire::TaskViews& task : answers) {
    for (const wire::ViewOutline& outline : task.views) {
      SurveyedView& view = views[outline.name];
      if (view.tasks.empty()) view = {outline.name, rows::packed_columns(rows::unpacked_columns(outline.columns))};
      view.tasks.push_back({task.node, task.task, task.rows, outline.columns.substr(view.columns.size())});
      view.has_cut = view.has_cut && outline.cut != 0;
      view.refusal = view.tasks.size() == task.parallelism ? "" : "some tasks of " + job.title() + " do not respond" + kTryAgain;
      view.refusal_code = view.refusal.empty() ? "" : error_codes::kViewUnavailable.name;
    }
  }
  job.views = map_values(views);
  choose_cut(job, answers);
  return job;
}

/// Returns the partitioning hash of all rows that pass the tests, if they have only one.
std::optional<std::uint64_t> hash_of_wanted_key(const rows::ColumnList& key, const rows::ViewScan& scan, const rows::Fields& fields) {
  std::string row;
  for (const std::uint32_t column : key) {
    const auto test = std::ranges::find_if(scan.tests, [&](const rows::ColumnTest& one) {
      return one.column == column && one.kind == rows::ColumnTest::Kind::In && one.values.size() == 1;
    });
    if (test == scan.tests.end()) return std::nullopt;
    row += test->values.front();
  }
  std::string_view packed = row;
  std::vector<std::uint64_t> hashes;
  rows::hash_rows(rows::columns_of_packed(items_at(fields, key), {&packed, 1}), 1, hashes);
  return hashes.front();
}

}  // namespace

Duration ViewUnavailable::retry_period() const {
  return is(error_codes::kJobIdle) || is(error_codes::kJobFailed) ? kWaitForIdleJob : kWaitForRecovery;
}

bool SurveyedView::takes_requests() const {
  return std::ranges::none_of(tasks, [](const SurveyedTask& task) { return task.partitioning.empty(); });
}

bool SurveyedView::evaluates(const rows::ViewScan& scan) const {
  const auto is_older = [&](const SurveyedTask& task) {
    return rows::unpacked_partitioning(task.partitioning).scan_version < scan.version();
  };
  return takes_requests() && (scan.version() == 0 || std::ranges::none_of(tasks, is_older));
}

std::string SurveyedJob::title() const { return "job " + std::to_string(id) + (name.empty() ? "" : " (" + name + ")"); }

const SurveyedView* SurveyedJob::view(const std::string& view_name) const {
  const auto found = std::ranges::find(views, view_name, &SurveyedView::name);
  return found == views.end() ? nullptr : &*found;
}

const SurveyedJob* ViewSurvey::job(std::uint64_t id) const {
  const auto found = std::ranges::find(jobs, id, &SurveyedJob::id);
  return found == jobs.end() ? nullptr : &*found;
}

std::optional<FoundView> ViewSurvey::find(const std::string& schema, const std::string& name) const {
  for (const SurveyedJob& one : jobs) {
    const SurveyedView* view = one.view(name);
    if (view != nullptr && std::ranges::count(schemas_of(one), schema) > 0) return FoundView{one, *view};
  }
  return std::nullopt;
}

std::vector<std::string> schemas_of(const SurveyedJob& job) {
  const std::string& name = job.name;
  const bool is_reserved = (name.starts_with("job_") && name.find_first_not_of("0123456789", 4) == std::string::npos) ||
                           name == "information_schema" || name == "pg_catalog" || name == "default_database";
  if (name.empty() || is_reserved) return {kPublicSchema, job.schema()};
  return {kPublicSchema, job.schema(), name};
}

std::vector<SurveyedJob> surveyed_jobs(std::vector<wire::TaskViews> answers) {
  std::ranges::sort(answers, {}, &wire::TaskViews::task);
  std::map<std::uint64_t, std::vector<wire::TaskViews>> by_job;
  for (wire::TaskViews& task : answers) {
    if (task.job == 0) continue;
    std::vector<wire::TaskViews>& tasks = by_job[task.job];
    if (!tasks.empty() && tasks.front().attempt < task.attempt) tasks.clear();
    if (tasks.empty() || tasks.front().attempt == task.attempt) tasks.push_back(std::move(task));
  }
  return mapped(by_job, [](const auto& entry) { return job_of_answers(entry.second); });
}

/// If one task knows that a checkpoint is complete and aligned, all tasks have it.
void choose_cut(SurveyedJob& job, const std::vector<wire::TaskViews>& answers) {
  std::uint64_t complete = 0;
  for (const wire::TaskViews& task : answers) {
    complete = std::max(complete, task.complete);
    for (const wire::ViewOutline& view : task.views) {
      if (view.cut >= job.cut) std::tie(job.cut, job.age_ms) = std::pair(view.cut, view.age_ms);
    }
  }
  job.wants_cut = job.cut != 0 && complete > job.cut && job.age_ms > kOldCutMs;
  job.notice.clear();
  if (!job.wants_cut) return;
  job.notice = "the views of " + job.title() + " are " + std::to_string(job.age_ms / 1000) +
               " s old, because its later checkpoints were unaligned under backpressure or inside a source transaction; SET 'read' = "
               "'live' shows the newest rows";
}

std::vector<wire::ViewQuestion> questions_for(const FoundView& found, std::uint64_t checkpoint, const std::string& request) {
  return mapped(found.view.tasks, [&](const SurveyedTask& task) {
    return wire::ViewQuestion{0, 0, task.node, found.job.id, found.job.attempt, task.number, found.view.name, checkpoint, 0, request};
  });
}

std::vector<wire::ViewQuestion> questions_for(const FoundView& found, std::uint64_t checkpoint, const rows::ViewScan& scan,
                                              const rows::Fields& fields) {
  if (!found.view.takes_requests()) return questions_for(found, checkpoint, rows::packed_filter(scan));
  if (!found.view.evaluates(scan)) return questions_for(found, checkpoint, scan.widened(), fields);
  std::vector<wire::ViewQuestion> questions = questions_for(found, checkpoint, rows::packed_request(scan));
  if (questions.size() <= 1) return questions;
  const auto partitioning_of = [&](std::size_t task) { return rows::unpacked_partitioning(found.view.tasks[task].partitioning); };
  const std::optional<std::uint64_t> hash = hash_of_wanted_key(partitioning_of(0).columns, scan, fields);
  for (std::size_t task = 0; hash && task < questions.size(); ++task) {
    if (partitioning_of(task).ownership.owns(*hash)) return {questions[task]};
  }
  return questions;
}

}  // namespace weir::shell
