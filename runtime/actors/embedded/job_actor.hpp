// The actor around one JobSupervisor, for a job in this process: turns what its tasks and the checkpoint writer say into calls,
// and carries the effects out. A task belongs to one attempt; what an actor of an earlier one still sends is refused (I10).
#pragma once

#include <functional>
#include <memory>
#include <string>

#include <caf/event_based_actor.hpp>

#include <weir/actors/embedded_job.hpp>
#include <weir/actors/job_board.hpp>
#include <weir/state/checkpoint_uploader.hpp>

namespace weir {
namespace message {

// To the job, as EmbeddedJob has them.
struct Replan {
  std::shared_ptr<const Plan> plan;
  PlanCode code = PlanCode::Same;
  ReplanNews news = {};
  ReplanTerms terms = {};
};
struct WithdrawReplan {
  std::string why;
  std::function<void()> then;
};
struct SteerJob {
  wire::Steer steer;
  std::optional<Duration> checkpoint_interval;
  std::function<void()> then;
};
struct FollowJob {
  JobFollower follower;
};
struct FollowReports {
  std::function<void(const ChangeReport&)> record;
};
struct TapJob {
  std::map<std::string, double> rates;
};

}  // namespace message

struct JobActorOptions {
  std::shared_ptr<const Plan> plan;  // shared with the job's owner, which outlives the tasks' actors
  EmbeddedJobOptions job;
  std::shared_ptr<JobBoard> board;
  const Clock* clock = nullptr;      // outlives the actors
  caf::actor writer;                 // may be null
  std::function<void(JobOutcome)> ended;  // called once
  /// Called when the tasks of an attempt begin to work.
  std::function<void(PlannedTasks)> began = [](const PlannedTasks&) {};
};

caf::behavior job_actor(caf::event_based_actor* self, JobActorOptions options);

}  // namespace weir

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::UploaderEvent)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Replan)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::WithdrawReplan)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::SteerJob)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::FollowJob)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::FollowReports)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::TapJob)
