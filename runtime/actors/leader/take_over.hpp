// Lets a new leader decide whether the last logged attempt can continue. A JobRun owns it until the decision is made.
//
//   ReportWorker -> WorkerReport from each: the supervisor adopts the attempt
//   otherwise KillWorker -> WorkerGone from each, or a verdict on its node (node_verdicts.hpp)
#pragma once

#include <weir/actors/cluster_change.hpp>

namespace weir {

class TakeOver {
 public:
  /// Workers have until `deadline` to answer.
  TakeOver(JobRunContext& job, ClusterChange& change, ProcessingTime deadline);

  /// Asks the workers whose nodes are up by now, each once.
  void ask();
  /// Handles a packet from a worker of the attempt. Throws if the packet is invalid.
  void on_packet(ClusterNodeId from, const message::Packet& packet);
  /// Aborts the attempt. Idempotent.
  void give_up(const std::string& why, const SharedErrorDetails& details = {});
  /// Returns true once the attempt runs under this leader, or the next attempt may start. Call it after each event and at the deadline.
  bool decide();

  bool given_up() const { return given_up_; }
  ProcessingTime deadline() const { return deadline_; }

 private:
  void on_report(ClusterNodeId from, const wire::WorkerReport& report);
  std::string nodes_missing_from(const std::set<ClusterNodeId>& available) const;

  JobRunContext& job_;
  ClusterChange& change_;
  ProcessingTime deadline_;
  bool given_up_ = false;
  std::set<ClusterNodeId> asked_;
  std::set<ClusterNodeId> running_;        // nodes whose workers run
  std::set<std::uint32_t> finished_;       // tasks
  std::map<ClusterNodeId, Error> absent_;  // workers that were missing before a report has told how many the attempt has
  CheckpointId newest_used_ = 0;
};

}  // namespace weir
