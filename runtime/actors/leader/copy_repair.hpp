// Restores the replication of a job's checkpoints after nodes join, leave or drain. A small job simply takes a full checkpoint. With large
// state that would delay the sinks' commits for minutes, so checkpoints stay incremental while the nodes copy the missing parts:
//
//   repair := doubt  [a checkpoint that began since is complete]  count (copy count)*
//   count  := CountParts -> PartsCounted, of each node            copy := CopyParts -> PartsCopied, in batches
//
// A node counts a part list only if it has all members. A list is copied before its members, which the store would otherwise delete.
// A full checkpoint is the fallback if a part is on no node, if copying makes no progress, or if a node uses protocol 1. Part of a JobRun.
// IdleRepairs has further instances for idle jobs, which take no checkpoints and so have no fallback.
#pragma once

#include <functional>

#include <weir/actors/job_run_context.hpp>
#include <weir/coordination/copy_plan.hpp>
#include <weir/wire/copy_messages.hpp>

namespace weir {

class CopyRepair {
 public:
  /// `repaired` receives the nodes that together hold enough replicas of all parts.
  CopyRepair(JobRunContext& job, std::function<void(const std::set<ClusterNodeId>&)> repaired)
      : job_(job), repaired_(std::move(repaired)) {}

  /// Starts a repair, because replicas may be missing.
  void doubt();
  /// Starts with the count, for a job that does not run. Rounds are numbered after `round`, so that replies to other instances are ignored.
  void repair_idle_job(std::uint64_t round);
  /// True if the repair can progress without another checkpoint.
  bool is_at_work() const { return stage_ == Stage::Counting || stage_ == Stage::Copying; }
  /// True if the repair is waiting for a checkpoint.
  bool awaits_checkpoint() const { return stage_ == Stage::AwaitsCheckpoint; }

  void observe(const JobEffect& effect);
  /// Returns false if the packet is not for this class.
  bool take(ClusterNodeId from, const message::Packet& packet);

 private:
  enum class Stage : std::uint8_t { Idle, AwaitsCheckpoint, Counting, Copying };

  bool is_worth_it() const;
  void require_full_checkpoint();
  void give_up();
  void count();
  void on_counted(ClusterNodeId from, const wire::PartsCounted& counted);
  void on_copied(ClusterNodeId from, const wire::PartsCopied& copied, std::span<const PartReference> members = {});
  void ask(ClusterNodeId node);
  void ask_again_later();

  JobRunContext& job_;
  std::function<void(const std::set<ClusterNodeId>&)> repaired_;
  Stage stage_ = Stage::Idle;
  CheckpointId first_ = 0;  // the first checkpoint triggered since doubt()
  std::uint64_t round_ = 0;
  PartCensus census_;
  std::string encoded_manifest_;
  CopyPlan plan_;
  std::map<ClusterNodeId, ProcessingTime> asked_;  // nodes that have not replied, and when they were asked
  std::uint32_t copy_rounds_ = 0;                  // both counters are reset by doubt()
  std::uint32_t recounts_ = 0;
  bool is_job_idle_ = false;
  bool has_copied_ = false;
  bool will_ask_again_ = false;
};

}  // namespace weir
