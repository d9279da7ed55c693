#include <weir/shell/cluster_views.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/view_rows.hpp>
#include <weir/shell/information_schema.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kMostViewBytes = std::size_t{256} << 20;  // that one query holds in the node's memory

wire::ReadViews addressed_to(const wire::TaskViews& task) {
  return {.node = task.node, .job = task.job, .attempt = task.attempt, .task = task.task};
}

}  // namespace

ClusterViews::ClusterViews(const AskTasks& ask, std::chrono::steady_clock::time_point deadline) : ask_(ask), deadline_(deadline) {
  for (wire::TaskViews& task : ask({})) {
    Tasks& tasks = jobs_[task.job];
    if (!tasks.empty() && tasks.front().attempt < task.attempt) tasks.clear();
    if (tasks.empty() || tasks.front().attempt == task.attempt) tasks.push_back(std::move(task));
  }
}

std::vector<sql::QueriedView> ClusterViews::views() {
  std::map<std::string, std::map<std::uint64_t, std::string>> columns;  // by view and job
  for (const auto& [job, tasks] : jobs_) {
    for (const wire::TaskViews& task : tasks) {
      for (const wire::ViewOutline& view : task.views) columns[view.name][job] = view.columns;
    }
  }
  std::vector<sql::QueriedView> views;
  std::vector<ListedView> listed;
  for (const auto& [name, of_jobs] : columns) {
    std::string full_names;
    for (const auto& [job, packed] : of_jobs) {
      const std::string database = "job_" + std::to_string(job);
      views.push_back({database, name, rows::unpacked_columns(packed), [this, job = job, name = name] { return read(job, name); }});
      listed.push_back({of_jobs.size() == 1 ? kPublicSchema : database, name, job, views.back().fields});
      full_names.append(full_names.empty() ? "" : " or ").append(database).append(".").append(name);
    }
    sql::QueriedView plain = views.back();
    if (of_jobs.size() > 1) plain.refusal = "several jobs have a view of this name; write " + full_names;
    for (const char* database : {"", kPublicSchema}) views.emplace_back(plain).database = database;
  }
  for (sql::QueriedView& view : information_schema(listed)) views.push_back(std::move(view));
  return views;
}

std::vector<api::QueryCut> ClusterViews::cuts() const {
  std::vector<api::QueryCut> cuts;
  cuts.reserve(cuts_.size());
  for (const auto& [job, checkpoint] : cuts_) cuts.push_back({job, checkpoint});
  return cuts;
}

/// What one task knows to be complete, all have taken.
CheckpointId ClusterViews::cut_of(const Tasks& tasks) const {
  const std::string job = "job " + std::to_string(tasks.front().job);
  if (tasks.size() != tasks.front().tasks) throw ViewUnavailable("not all tasks of " + job + " answer");
  const CheckpointId newest = std::ranges::max_element(tasks, {}, &wire::TaskViews::complete)->complete;
  const auto is_aligned = [&](const wire::TaskViews& task) { return std::ranges::count(task.aligned, newest) > 0; };
  if (std::ranges::all_of(tasks, is_aligned)) return newest;
  wire::ReadViews hurry = addressed_to(tasks.front());
  hurry.wants_checkpoint = true;
  ask_(hurry);
  throw ViewUnavailable(job + " has not completed a checkpoint since it started, or its newest one is unaligned; under back pressure, " +
                        "raise its alignment limit with 'weir tune'");
}

sql::ViewPages ClusterViews::read(std::uint64_t job, const std::string& view) {
  const Tasks& tasks = jobs_.at(job);
  const CheckpointId cut = cut_of(tasks);
  cuts_[job] = cut;
  sql::ViewPages pages;
  for (const wire::TaskViews& task : tasks) {
    if (std::ranges::count(task.views, view, &wire::ViewOutline::name) == 0) continue;
    wire::ReadViews wanted = addressed_to(task);
    wanted.view = view;
    wanted.checkpoint = cut;
    do {
      if (std::chrono::steady_clock::now() > deadline_) throw ViewUnavailable("reading " + view + " takes longer than a query may");
      Tasks answers = ask_(wanted);
      if (answers.empty() || !answers.front().has_page) throw ViewUnavailable("a task that keeps " + view + " has stopped answering");
      read_bytes_ += answers.front().rows.size();
      if (read_bytes_ > kMostViewBytes) throw Failure("the views that the query reads have more than the 256 MiB that they may have");
      pages.push_back(std::move(answers.front().rows));
      wanted.from = answers.front().next;
    } while (wanted.from != 0);
  }
  return pages;
}

}  // namespace weir::shell
