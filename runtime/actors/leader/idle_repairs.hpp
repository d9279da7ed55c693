// Restores the replicas of idle jobs: those that wait for slots, or that have ended and can be started again. They take no checkpoints, so
// their parts are counted and copied (copy_repair.hpp). Only a few jobs are repaired at a time, and each costs a few messages per node.
// Part of the JobLeader.
#pragma once

#include <functional>
#include <map>
#include <set>

#include <weir/actors/copy_repair.hpp>

namespace weir {

class IdleRepairs {
 public:
  struct Questions {
    std::function<bool(JobId)> waits_for_slots;
    std::function<bool(JobId)> is_exporting;  // a savepoint, for which its stores must stay open
    std::function<bool()> is_alone;           // the leader sees no other node
  };

  IdleRepairs(JobRunEnvironment& leader, Questions questions) : leader_(leader), questions_(std::move(questions)) {}

  /// The job gets a repair once it is idle.
  void doubt(JobId job) { doubted_.insert(job); }
  void doubt_all();
  /// Begins the running repairs again.
  void restart();
  /// Ends the repairs that are done, and starts the next ones. Call it after each event.
  void pursue();
  void on_packet(ClusterNodeId from, const message::Packet& packet);
  void tick();

  std::optional<ProcessingTime> next_event() const;
  bool is_at_work() const { return !repairs_.empty(); }

 private:
  struct Repair {
    Repair(JobId id, JobRunEnvironment& leader) : job(id, leader, [] {}) {}

    JobRunContext job;
    CopyRepair copies{job, [](const std::set<ClusterNodeId>&) {}};
  };

  bool is_idle(const JobRecord& job) const;
  void end_repairs();
  void start_repairs();

  JobRunEnvironment& leader_;
  Questions questions_;
  std::set<JobId, std::greater<>> doubted_;  // the newest first
  std::map<JobId, Repair> repairs_;
  std::uint64_t round_ = std::uint64_t{1} << 62U;  // apart from the rounds of a JobRun
};

}  // namespace weir
