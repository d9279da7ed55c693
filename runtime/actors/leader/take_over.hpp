// A new leader finds out whether the attempt that was logged last can go on. Part of a JobRun, until that is decided.
//
//   ReportWorker -> WorkerReport from each: the supervisor adopts the attempt
//   otherwise KillWorker -> WorkerGone from each, or the end of the lease, after which a worker that cannot answer opens nothing
#pragma once

#include <weir/actors/cluster_change.hpp>

namespace weir {

class TakeOver {
 public:
  /// Workers have until `deadline` to answer.
  TakeOver(JobRunContext& job, ClusterChange& change, ProcessingTime deadline);

  /// Asks the workers whose nodes are up by now, each once.
  void ask();
  /// From a worker of the attempt. Throws when it makes no sense.
  void on_packet(ClusterNodeId from, const message::Packet& packet);
  /// Ends the attempt, unless that was done before.
  void give_up(const std::string& why);
  /// Whether the attempt runs under this leader, or the next may begin. To be asked after each event, and at the deadline.
  bool decide();

  bool given_up() const { return given_up_; }
  ProcessingTime deadline() const { return deadline_; }

 private:
  void on_report(ClusterNodeId from, const wire::WorkerReport& report);
  std::string away() const;

  JobRunContext& job_;
  ClusterChange& change_;
  ProcessingTime deadline_;
  bool given_up_ = false;
  std::set<ClusterNodeId> asked_;
  std::set<ClusterNodeId> running_;   // nodes whose workers run
  std::set<std::uint32_t> finished_;  // tasks
  CheckpointId newest_used_ = 0;
};

}  // namespace weir
