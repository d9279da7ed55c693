// The handlers that route_table.cpp names for a cluster's leader and for a program's admin port.
//
// A handler answers its call exactly once. To do so later or from another thread, it must copy the shared_ptr `call`, because all its other
// arguments are valid only until it returns.
#pragma once

#include <memory>
#include <vector>

#include <weir/actors/admin_call.hpp>
#include <weir/actors/admin_service.hpp>
#include <weir/actors/cluster_control.hpp>
#include <weir/actors/watched_job.hpp>
#include <weir/base/http_status.hpp>
#include <weir/node/api_types.hpp>

namespace weir {

class JobHost;

/// Where a node asks the leader whether it would accept a submission. A leader before release 0.22 responds with 404.
inline constexpr const char* kSubmissionCheckPath = "/internal/submission-check";

struct JobsCall {
  const std::shared_ptr<AdminCall>& call;
  JobHost& host;
  std::uint64_t id = 0;  // the job id or node id in the path
};

struct LeaderCall : JobsCall {
  ClusterControl& control;
  ProcessingTime now;
};

/// Provides the jobs of a cluster, or the single job of a program, for the duration of one request.
class JobHost {
 public:
  virtual ~JobHost() = default;
  /// Returns all jobs, ordered by id.
  virtual std::vector<const JobRecord*> records() const = 0;
  /// Returns null if there is no such job. The functions below require a job that exists.
  virtual const JobRecord* record(JobId job) const = 0;
  virtual const LiveJob* live(JobId job) const = 0;
  /// Returns null if there is no monitoring data for the job.
  virtual const WatchedJob* watched(JobId job) const = 0;
  virtual api::TaskList tasks(JobId job) const = 0;
  /// See ClusterControl::tap.
  virtual void tap(JobId job, const std::string& stream, double rate) = 0;
  virtual api::NodeList nodes() const = 0;
  virtual std::int64_t now_ms() const = 0;
  /// Returns the admin actor, through which all changes are requested, listed and withdrawn.
  virtual AdminService& admin() const = 0;
  /// Whether the catalog or a job cannot be uploaded. Absent without a backup.
  virtual std::optional<bool> is_backup_failing() const { return std::nullopt; }
  /// When a request for a change is answered.
  enum class Answers : std::uint8_t { WhenAccepted, WhenOver };
  virtual Answers answers() const { return Answers::WhenAccepted; }
};

class LeaderJobs final : public JobHost {
 public:
  LeaderJobs(ClusterControl& control, ProcessingTime now) : control_(control), now_(now) {}
  std::vector<const JobRecord*> records() const override;
  const JobRecord* record(JobId job) const override { return control_.state().job(job); }
  const LiveJob* live(JobId job) const override { return control_.live(job); }
  const WatchedJob* watched(JobId job) const override;
  api::TaskList tasks(JobId job) const override;
  void tap(JobId job, const std::string& stream, double rate) override { control_.tap(job, stream, rate); }
  api::NodeList nodes() const override;
  std::int64_t now_ms() const override { return now_.ms; }
  AdminService& admin() const override { return control_.admin(); }
  std::optional<bool> is_backup_failing() const override;

 private:
  ClusterControl& control_;
  ProcessingTime now_;  // of the wall clock
};

/// Returns the job in the request's path. If there is none, refuses the call and returns null.
const JobRecord* find_job(const JobsCall& asked);

/// A conflict always has details, even if they are empty. That tells it from that of an older leader.
inline void refuse_call(const std::shared_ptr<AdminCall>& call, std::uint32_t status, const Error& error) {
  call->answer(status,
               api::to_json(api::ErrorInfo{error.message, {}, status == http::kConflict ? *error.details : details_if_any(error.details)}));
}

inline void refuse_call(const std::shared_ptr<AdminCall>& call, std::uint32_t status, std::string why) {
  refuse_call(call, status, Error{std::move(why)});
}

template <class T>
void answer_call(const JobsCall& asked, const T& content, std::uint32_t status = http::kOk) {
  asked.call->answer(status, api::to_json(content));
}

using JobsHandler = void(const JobsCall&);
using LeaderHandler = void(const LeaderCall&);

namespace handlers {
JobsHandler get_version, get_jobs, get_job, get_plan, get_tasks, get_checkpoints, get_changes, change, withdraw;
JobsHandler get_nodes, get_metrics, get_flow, get_history, tap;
LeaderHandler submit, check_submission, cancel, stop, savepoint, forget, forget_node, drain_node, set_log_level, restore;
LeaderHandler get_view_jobs, get_view_manifest;
}  // namespace handlers
}  // namespace weir
