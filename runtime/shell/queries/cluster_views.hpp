// The materialized views of a cluster's running jobs, as one query sees them. A survey of the tasks has found the views, and for each job
// the newest cut: a complete checkpoint without rows in flight. All pages of the job's views are read at that one. One thread.
#pragma once

#include <map>
#include <string>
#include <vector>

#include <weir/node/query_support.hpp>
#include <weir/sql/view_query.hpp>

namespace weir::shell {

/// A view cannot be read now. A later survey may do better.
class ViewUnavailable final : public Failure {
 public:
  using Failure::Failure;
};

class ClusterViews {
 public:
  /// An answer whose parallelism is 0 stands for views that were there lately. `ask` outlives this.
  ClusterViews(const std::vector<wire::TaskViews>& survey, const AskTasks& ask);
  ClusterViews(const ClusterViews&) = delete;
  ClusterViews& operator=(const ClusterViews&) = delete;

  /// Each in `public` and in `job_7`, and information_schema. Those in the schemas of the search path come once more without a schema, in
  /// the order of the path. They borrow this, and their pages throw ViewUnavailable.
  std::vector<sql::QueriedView> views(const std::vector<std::string>& search_path);
  /// Before any page is read.
  void set_reading(sql::Reading reading) { reading_ = reading; }
  /// Of the jobs whose pages were read.
  const std::vector<api::QueryCut>& cuts() const { return cuts_; }
  const std::vector<std::string>& notices() const { return notices_; }

 private:
  using Tasks = std::vector<wire::TaskViews>;  // of one attempt at one job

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
