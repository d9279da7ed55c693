// Serves a standalone program's admin port as if it were a cluster with one node and one job, whose id is 1. Like a leader, it samples the
// job once per second for its health and history, on a dedicated thread.
//
// Thread-safe. It must be destroyed before its job and its admin.
#pragma once

#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>

#include <weir/actors/log_call.hpp>
#include <weir/admin/local_changes.hpp>
#include <weir/node/api_handlers.hpp>
#include <weir/node/machine_meter.hpp>

namespace weir {

class ProgramJobs final : private JobHost {
 public:
  /// Disk metrics describe the file system of `state_dir`, or of the working directory if that is empty.
  ProgramJobs(EmbeddedJob& job, EmbeddedAdmin& admin, const std::filesystem::path& state_dir);

  /// Refuses a call that needs a cluster.
  void answer(const std::shared_ptr<AdminCall>& call);
  NodeLogs logs(JobId job, const wire::ReadWorkerLogs& wanted) const;

 private:
  struct Inbox;

  void look();
  void refresh();
  void steer_taps();

  // JobHost
  std::vector<const JobRecord*> records() const override { return {&record_}; }
  const JobRecord* record(JobId job) const override { return job == record_.id ? &record_ : nullptr; }
  const LiveJob* live(JobId) const override { return &live_; }
  const WatchedJob* watched(JobId) const override { return watched_.observed() ? &watched_ : nullptr; }
  api::TaskList tasks(JobId) const override;
  api::NodeList nodes() const override;
  std::int64_t now_ms() const override { return SystemClock().now().ms; }
  void tap(JobId job, const std::string& stream, double rate) override;
  AdminService& admin() const override { return admin_.runtime(); }
  Answers answers() const override { return Answers::WhenOver; }

  EmbeddedJob& job_;
  EmbeddedAdmin& admin_;
  const std::string host_name_;
  const std::shared_ptr<Inbox> inbox_;  // shared with the job's actor
  MachineWatch machine_;
  std::mutex mutex_;  // guards the members below
  JobRecord record_;
  LiveJob live_;
  PlannedTasks tasks_;  // the tasks whose metrics are in live_
  WatchedJob watched_;
  NodeMonitor node_monitor_;
  std::optional<RepeatingThread> thread_;  // declared last, so that it stops first
};

}  // namespace weir
