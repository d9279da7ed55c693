// A change of a job that has its process to itself: it fills the next attempt from checkpoints, as coordination/handover.hpp says, until
// that can take over. Belongs to the job's actor, whose thread it uses.
#pragma once

#include <functional>
#include <future>
#include <memory>

#include <weir/actors/attempt.hpp>
#include <weir/actors/embedded_job.hpp>
#include <weir/coordination/handover.hpp>

namespace weir {
namespace message {

// To the job. Promises are owned with who waits for them.
struct Replan {
  std::shared_ptr<const Plan> plan;
  PlanCode code = PlanCode::Same;
  std::shared_ptr<std::promise<Result<Replanned>>> done = std::make_shared<std::promise<Result<Replanned>>>();
};
/// To itself, while a switch waits for sinks.
struct LookAtSinks {};
struct SteerJob {
  wire::Steer steer;
  std::optional<Duration> checkpoint_interval;
  std::shared_ptr<std::promise<void>> done = std::make_shared<std::promise<void>>();
};

}  // namespace message

class EmbeddedChange {
 public:
  /// What it needs of the job, all of which outlives it.
  struct Job {
    caf::event_based_actor* self;
    JobSupervisor& supervisor;
    caf::actor writer;
    std::function<std::unique_ptr<Attempt>(const message::Replan&)> spawn;  // the next attempt
  };

  EmbeddedChange(Job job, message::Replan wanted) : job_(std::move(job)), wanted_(std::move(wanted)) {}

  /// Takes the next step, if one is due. `newest` is the newest complete checkpoint, or null. Throws Failure when it cannot be made.
  void pursue(const Manifest* newest, const Attempt& running);
  void on_look() { look_is_due_ = false; }
  void on_trigger(const Barrier& barrier, Attempt& running);
  /// Throws Failure when it could not be read, or does not fit the plan.
  void on_piece(const message::PieceRead& read);
  void on_preloaded(const message::Preloaded& preloaded);
  void on_go();
  /// Tells who asked: done, or why not. Ends what was prepared.
  void end(const Result<void>& result, Attempt& running);

  /// Whether the attempt that ran was told to give way.
  bool switched() const { return switched_; }
  /// Null before it is spawned, and once it is taken.
  std::unique_ptr<Attempt>& next() { return next_; }
  const std::shared_ptr<const Plan>& plan() const { return wanted_.plan; }

 private:
  void copy_on();
  bool may_switch(const Attempt& running);
  void release(Attempt& running);

  Job job_;
  message::Replan wanted_;
  Handover handover_;
  std::unique_ptr<Attempt> next_;
  bool switched_ = false;
  bool look_is_due_ = false;
  ProcessingTime held_since_;
  Replanned done_;
};

}  // namespace weir

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Replan)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::LookAtSinks)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::SteerJob)
