// The materialized views of a survey, as the tables of one query. All pages of a job's views are read at the job's cut, so they are
// consistent with each other. Not thread-safe.
#pragma once

#include <string>
#include <vector>

#include <weir/node/query_support.hpp>
#include <weir/shell/information_schema.hpp>
#include <weir/shell/view_survey.hpp>
#include <weir/sql/view_query.hpp>

namespace weir::shell {

class ClusterViews {
 public:
  /// Both arguments must outlive this object.
  ClusterViews(const ViewSurvey& survey, const AskTasks& ask) : survey_(survey), ask_(ask) {}
  ClusterViews(const ClusterViews&) = delete;
  ClusterViews& operator=(const ClusterViews&) = delete;

  /// Returns each view in its job's schemas, plus information_schema. The views in the schemas of the search path are listed again without
  /// a schema, in the order of the path. The results refer to this object, and reading their pages may throw ViewUnavailable.
  std::vector<sql::QueriedView> views(const std::vector<std::string>& search_path, const std::vector<CatalogObject>& stored);
  /// What views() has listed in information_schema, including the stored tables and views.
  const std::vector<ListedView>& listed() const { return listed_; }
  /// Call it before any page is read.
  void set_reading(sql::Reading reading) { reading_ = reading; }
  /// Gives the query's only scan these tests, this order and this limit. Call it before any page is read.
  void set_direct_scan(rows::ViewScan scan) { direct_scan_ = std::move(scan); }

 private:
  sql::NextPage pages(const FoundView& found, rows::ViewScan scan);

  const ViewSurvey& survey_;
  const AskTasks& ask_;
  std::vector<ListedView> listed_;
  std::optional<rows::ViewScan> direct_scan_;
  sql::Reading reading_ = sql::Reading::Checkpoint;
};

}  // namespace weir::shell
