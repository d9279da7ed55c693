// The materialized views of a cluster's running jobs, as one query sees them. A survey of all tasks finds the views, and for each job the
// newest checkpoint that is complete. All pages of the job's views are then read at that one. One thread.
#pragma once

#include <chrono>
#include <map>
#include <set>
#include <vector>

#include <weir/node/query_support.hpp>
#include <weir/sql/view_tables.hpp>

namespace weir::shell {

/// A view cannot be read now. A later survey may do better.
class ViewUnavailable final : public Failure {
 public:
  using Failure::Failure;
};

class ClusterViews {
 public:
  /// Takes the survey. `ask` outlives this.
  ClusterViews(const AskTasks& ask, std::chrono::steady_clock::time_point deadline);
  ClusterViews(const ClusterViews&) = delete;
  ClusterViews& operator=(const ClusterViews&) = delete;

  /// Each under its name, in `public` and in `job_7`; and information_schema. They borrow this, and their pages throw ViewUnavailable.
  std::vector<sql::QueriedView> views();
  /// Of the jobs whose pages were read.
  std::vector<api::QueryCut> cuts() const;

 private:
  using Tasks = std::vector<wire::TaskViews>;  // of one attempt at one job

  CheckpointId cut_of(const Tasks& tasks) const;
  sql::ViewPages read(std::uint64_t job, const std::string& view);

  const AskTasks& ask_;
  std::chrono::steady_clock::time_point deadline_;
  std::map<std::uint64_t, Tasks> jobs_;
  std::map<std::uint64_t, CheckpointId> cuts_;
  std::size_t read_bytes_ = 0;
};

}  // namespace weir::shell
