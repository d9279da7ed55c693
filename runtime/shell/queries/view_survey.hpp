// The materialized views of a cluster at one moment: their tasks, and for each job its newest completed aligned checkpoint, which has no
// rows in flight. Values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/base/time.hpp>
#include <weir/rows/view_requests.hpp>
#include <weir/wire/view_reader_messages.hpp>

namespace weir::shell {

/// Thrown when a view cannot be read now. A retry with a new survey may succeed.
class ViewUnavailable final : public Failure {
 public:
  using Failure::Failure;

  /// How long a reader should keep trying.
  Duration retry_period() const;
};

/// Ends the refusals that are temporary.
inline constexpr const char* kTryAgain = "; try again";

struct SurveyedTask {
  std::uint64_t node = 0;
  std::uint32_t number = 0;
  std::string address = {};       // of its worker's ViewServer, if that has one
  std::string partitioning = {};  // packed; empty for a task of release 0.17
};
WEIR_LAZY_RECORD(SurveyedTask, node, number, address, partitioning);

struct SurveyedView {
  std::string name;
  std::string columns = {};  // packed; empty if they are unknown
  std::vector<SurveyedTask> tasks = {};
  bool has_cut = true;            // in all its tasks
  std::string refusal = {};       // if not empty, why it cannot be read
  std::string refusal_code = {};  // the name of its ErrorCode

  /// Tasks of release 0.17 take only filters.
  bool takes_requests() const;
  /// False if a task runs a release that would pass more rows than the scan asks for.
  bool evaluates(const rows::ViewScan& scan) const;
};
WEIR_LAZY_RECORD(SurveyedView, name, columns, tasks, has_cut, refusal, refusal_code);

struct SurveyedJob {
  std::uint64_t id = 0;
  std::string name = {};  // empty if the leader has not answered
  std::uint64_t attempt = 0;
  std::uint64_t cut = 0;
  std::uint64_t age_ms = 0;
  bool has_failed = false;  // its views are read from its last checkpoint
  bool wants_cut = false;   // its cut is old, and later checkpoints were not aligned
  std::string notice = {};  // for those who read the cut
  std::vector<SurveyedView> views = {};
  bool is_pinned = false;                    // its reader cannot start again at another cut
  std::vector<std::string> incomplete = {};  // these two are as in wire::ViewJob
  std::map<std::string, std::string> stale = {};

  std::string schema() const { return "job_" + std::to_string(id); }
  /// Returns "job 7 (shops)".
  std::string title() const;
  const SurveyedView* view(const std::string& view_name) const;
};
WEIR_LAZY_RECORD(SurveyedJob, id, name, attempt, cut, age_ms, has_failed, wants_cut, notice, views, is_pinned, incomplete, stale);

/// Borrows from a survey.
struct FoundView {
  const SurveyedJob& job;
  const SurveyedView& view;
};

struct ViewSurvey {
  /// In the order in which they claim a name: active jobs from the oldest, and then failed jobs from the newest.
  std::vector<SurveyedJob> jobs = {};
  bool is_partial = false;        // a node, a task or the leader did not respond
  std::uint64_t fingerprint = 0;  // of all names and columns

  const SurveyedJob* job(std::uint64_t id) const;
  std::optional<FoundView> find(const std::string& schema, const std::string& name) const;
};
WEIR_LAZY_RECORD(ViewSurvey, jobs, is_partial, fingerprint);

/// Returns the schemas that have a job's views, unless an earlier job has the same names.
std::vector<std::string> schemas_of(const SurveyedJob& job);

/// Combines the answers of all tasks into jobs without names. Of each job, only the newest attempt counts.
std::vector<SurveyedJob> surveyed_jobs(std::vector<wire::TaskViews> answers);
/// Sets the job's cut from the answers of its tasks.
void choose_cut(SurveyedJob& job, const std::vector<wire::TaskViews>& answers);

/// Returns a question for each task of the view.
std::vector<wire::ViewQuestion> questions_for(const FoundView& found, std::uint64_t checkpoint, const std::string& request);
/// The same for a scan, without the tasks that cannot have its key.
std::vector<wire::ViewQuestion> questions_for(const FoundView& found, std::uint64_t checkpoint, const rows::ViewScan& scan,
                                              const rows::Fields& fields);

/// The reply to a scan, which it borrows.
struct ScanReply {
  explicit ScanReply(std::string_view reply) : checkpoint(rows::take_packed(reply)), age_ms(rows::take_packed(reply)), page(reply) {}

  std::uint64_t checkpoint;
  std::uint64_t age_ms;
  std::string_view page;
};

}  // namespace weir::shell
