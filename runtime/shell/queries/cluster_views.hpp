// The materialized views of a cluster's running jobs, as one query sees them. A survey of all tasks has found the views, and for each job
// its newest completed aligned checkpoint, which has no rows in flight. All pages of a job's views are read at that checkpoint, so they are
// consistent with each other. Not thread-safe.
#pragma once

#include <map>
#include <string>
#include <vector>

#include <weir/node/query_support.hpp>
#include <weir/sql/view_query.hpp>

namespace weir::shell {

/// Thrown when a view cannot be read now. A retry with a new survey may succeed.
class ViewUnavailable final : public Failure {
 public:
  using Failure::Failure;
};

class ClusterViews {
 public:
  /// An entry with parallelism 0 stands for views that were seen recently but whose tasks do not respond. `ask` must outlive this object.
  ClusterViews(const std::vector<wire::TaskViews>& survey, const AskTasks& ask);
  ClusterViews(const ClusterViews&) = delete;
  ClusterViews& operator=(const ClusterViews&) = delete;

  /// Returns each view in the schemas `public` and `job_N`, plus information_schema. The views in the schemas of the search path are listed
  /// again without a schema, in the order of the path. The results refer to this object, and reading their pages may throw ViewUnavailable.
  std::vector<sql::QueriedView> views(const std::vector<std::string>& search_path);
  /// Call it before any page is read.
  void set_reading(sql::Reading reading) { reading_ = reading; }
  /// The checkpoint that was read, for each job whose pages were read.
  const std::vector<api::QueryCut>& cuts() const { return cuts_; }
  const std::vector<std::string>& notices() const { return notices_; }

 private:
  using Tasks = std::vector<wire::TaskViews>;  // the tasks of one attempt of one job

  CheckpointId cut_of(const Tasks& tasks);
  void ask_for_cut(const wire::TaskViews& task) const;
  sql::NextPage pages(const Tasks& tasks, const std::string& view, const std::string& filter);

  const AskTasks& ask_;
  std::map<std::uint64_t, Tasks> jobs_;
  sql::Reading reading_ = sql::Reading::Checkpoint;
  std::vector<api::QueryCut> cuts_;
  std::vector<std::string> notices_;
};

}  // namespace weir::shell
