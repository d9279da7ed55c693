// When nodes come, go or are to end, the parts of a job's checkpoints may lack copies. A small job writes its next checkpoint whole. With
// large state that would keep its sinks from publishing for minutes, so its checkpoints go on as increments while nodes copy what is missing:
//
//   repair := doubt  [a checkpoint that began since is complete]  count (copy count)*
//   count  := CountParts -> PartsCounted, of each node            copy := CopyParts -> PartsCopied, a lot at a time
//
// A whole checkpoint is still the way out when a part is on no node, when copying gets nowhere, and beside nodes of protocol 1. Part of a
// JobRun.
#pragma once

#include <functional>

#include <weir/actors/job_run_context.hpp>
#include <weir/coordination/copy_plan.hpp>
#include <weir/wire/copy_messages.hpp>

namespace weir {

class CopyRepair {
 public:
  /// `repaired` gets the nodes that have enough copies of all parts between them.
  CopyRepair(JobRunContext& job, std::function<void(const std::set<ClusterNodeId>&)> repaired)
      : job_(job), repaired_(std::move(repaired)) {}

  /// Copies may be missing.
  void doubt();
  /// Whether it gets on without another checkpoint.
  bool is_at_work() const { return stage_ == Stage::Counting || stage_ == Stage::Copying; }
  /// Whether a checkpoint would start its work.
  bool awaits_checkpoint() const { return stage_ == Stage::AwaitsCheckpoint; }

  void observe(const JobEffect& effect);
  /// False when the packet is for somebody else.
  bool take(ClusterNodeId from, const message::Packet& packet);

 private:
  enum class Stage : std::uint8_t { Idle, AwaitsCheckpoint, Counting, Copying };

  bool is_worth_it() const;
  void write_whole();
  void count();
  void on_counted(ClusterNodeId from, const wire::PartsCounted& counted);
  void on_copied(ClusterNodeId from, const wire::PartsCopied& copied);
  void ask(ClusterNodeId node);
  void ask_again_later();

  JobRunContext& job_;
  std::function<void(const std::set<ClusterNodeId>&)> repaired_;
  Stage stage_ = Stage::Idle;
  CheckpointId first_ = 0;  // the first checkpoint that has begun since the doubt
  std::uint64_t round_ = 0;
  PartCensus census_;
  std::string encoded_manifest_;
  CopyPlan plan_;
  std::map<ClusterNodeId, ProcessingTime> asked_;  // who has not answered, and since when
  std::uint32_t copy_rounds_ = 0;                  // this and the next: since the doubt
  std::uint32_t recounts_ = 0;
  bool has_copied_ = false;
  bool will_ask_again_ = false;
};

}  // namespace weir
