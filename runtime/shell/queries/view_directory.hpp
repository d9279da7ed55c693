// Surveys the materialized views of a cluster. The tasks report the views of running jobs. The leader adds the jobs' names, and the views of
// jobs that are down or have failed; while it does not respond, its last answer is used. Thread-safe.
#pragma once

#include <map>
#include <memory>
#include <mutex>

#include <weir/graph/catalog_links.hpp>
#include <weir/shell/stored_views.hpp>

namespace weir::shell {

/// Shared by the directory and its readers.
using SurveyPtr = std::shared_ptr<const ViewSurvey>;

class ViewDirectory {
 public:
  /// Both arguments must outlive this object.
  ViewDirectory(const ViewAccess& access, StoredViews& stored) : access_(access), stored_(stored) {}

  /// Asks all tasks, which then keep their cuts for as long as a query may take.
  SurveyPtr survey();
  /// Returns a survey that is at most a second old, or a few while another thread renews it. Its cuts may be outdated.
  SurveyPtr recent_survey();
  /// Returns the materialized views of the catalog whose jobs the survey lacks, or none if the leader does not respond.
  std::vector<CatalogObject> stopped_views(const ViewSurvey& survey) const;

 private:
  struct LeaderList {
    std::vector<wire::ViewJob> jobs = {};
    std::uint32_t status = 0;  // of the last request
    ProcessingTime asked = {};
  };

  LeaderList leader_list(const std::vector<SurveyedJob>& responding);
  void add_listed(ViewSurvey& survey, const wire::ViewJob& listed);
  void add_remembered(ViewSurvey& survey, const LeaderList& list);

  const ViewAccess& access_;
  StoredViews& stored_;
  std::mutex mutex_;  // guards the members below
  LeaderList list_;
  std::map<std::pair<std::uint64_t, std::string>, ProcessingTime> seen_;  // when a task last reported a job's view
  SurveyPtr recent_;
  ProcessingTime recent_until_ = {};
  bool is_renewing_ = false;
};

}  // namespace weir::shell
