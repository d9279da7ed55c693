// The changes of a job in this process. Requests are checked as a cluster's leader does it; the job's actor carries them out, one at a time.
// A resource; any thread.
#pragma once

#include <mutex>

#include <weir/actors/cluster_control.hpp>
#include <weir/actors/embedded_job.hpp>
#include <weir/graph/program.hpp>
#include <weir/node/api_types.hpp>

namespace weir {

class LocalChanges {
 public:
  /// `plan` says how the job was started. The job outlives this.
  LocalChanges(EmbeddedJob& job, JobPlan plan);

  /// Blocks until the change is done or undone. `code` builds the job anew where the request wants that; null: it is refused. Throws
  /// Failure with the reason for a refusal.
  api::ChangeInfo carry_out(const api::ChangeRequest& request, const JobDefinition* code);

  api::ChangeList list() const;
  api::JobInfo info() const;
  /// What a cluster's leader would know of the job.
  JobRecord record() const;
  LiveJob live() const;

 private:
  api::ChangeInfo note(EndedChange ended, const JobPlan& wanted, const Result<Replanned>& done);

  EmbeddedJob& job_;
  std::mutex changing_;
  Plan first_;                // of the code that runs, without branches
  mutable std::mutex mutex_;  // of record_, which is written under both
  JobRecord record_;
};

}  // namespace weir
