#include <weir/shell/dataflow_supervisor.hpp>

#include <algorithm>

#include <weir/base/operator_warning.hpp>
#include <weir/shell/catalog_failure.hpp>
#include <weir/shell/view_changes.hpp>
#include <weir/wire/message.hpp>

namespace weir::shell {
namespace {

constexpr Duration kInspectionInterval{1000};       // a failure stops the other views for about this long, and for the time of an upgrade
constexpr std::uint64_t kInspectionsPerSweep = 30;  // a statement normally ends the jobs that it has merged

}  // namespace

DataflowSupervisor::DataflowSupervisor(const HttpRoutesOptions& routes, ScriptServer& scripts)
    : routes_(routes), scripts_(scripts), catalog_(routes), thread_(kInspectionInterval, [this] {
        try {
          if (++inspections_ > 1) inspect();  // the node is still starting during the first call
        } catch (...) {                       // NOLINT(bugprone-empty-catch): the cluster is unavailable, and the next call tries again
        }
      }) {}

void DataflowSupervisor::inspect() {
  if (!catalog_.has_dataflows()) return;
  if (const api::NodeStatus status = routes_.status(); status.leader != status.name) return;
  const HttpAnswer listed = ClusterCalls(routes_).ask({"GET", std::string(wire::kViewJobsPath)});
  const std::vector<wire::ViewJob> jobs = wire::decode<wire::ViewJobs>(body_or_throw(listed)).or_throw().jobs;
  std::erase_if(handled_, [&](const auto& one) { return std::ranges::count(jobs, one.first, &wire::ViewJob::id) == 0; });
  for (const wire::ViewJob& job : jobs) {
    if (job.has_failed && job.views.size() > 1) handle_failure(job);
  }
  if (jobs.size() < 2 || inspections_ % kInspectionsPerSweep != 0) return;
  const CatalogSession session{Principal::administrator()};
  CatalogJobs changes(routes_, scripts_, session);
  ViewChanges(catalog_, changes).retire_superseded();
}

void DataflowSupervisor::handle_failure(const wire::ViewJob& stored) {
  const std::uint64_t job = stored.id;
  const CatalogSession session{Principal::administrator()};
  CatalogJobs changes(routes_, scripts_, session);
  const api::JobInfo failed = changes.info_of(job);
  const bool is_same_failure = failed.status == "failed" && failed.newest_checkpoint && failed.newest_checkpoint->id == stored.checkpoint;
  if (!is_same_failure || handled_.contains({job, failed.attempt})) return;
  const std::vector<CatalogLinks> all = catalog_.job_links();
  try {
    if (const auto links = std::ranges::find(all, job, &CatalogLinks::job); links != all.end() && links->is_dataflow())
      ViewChanges(catalog_, changes).suspend(*links, stored);
  } catch (const Failure&) {
    const CatalogFailure failure = current_catalog_failure();
    if (failure.status() >= http::kUnavailable || failure.sqlstate() == sqlstate::kSerializationFailure.code) throw;
    warn("job " + std::to_string(job), std::string("its other views cannot continue without the failed ones: ") + failure.what());
    // An upgrade that was undone has used up an attempt. Trying it again would not help, unless it met another view's failure.
    if (const api::JobInfo now = changes.info_of(job); now.message == failed.message) handled_.emplace(job, now.attempt);
  }
  handled_.emplace(job, failed.attempt);
}

}  // namespace weir::shell
