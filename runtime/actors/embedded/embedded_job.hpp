// A job in this process: the actor system, the checkpoint writer and the job's actors behind a plain class, so that nothing
// above includes an actor. Start, watch, stop, wait.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include <weir/actors/job_board.hpp>
#include <weir/base/clock.hpp>
#include <weir/base/moved_paths.hpp>
#include <weir/coordination/job_supervisor.hpp>
#include <weir/coordination/upload_status.hpp>
#include <weir/dataflow/alignment_limit.hpp>
#include <weir/dataflow/change_report.hpp>
#include <weir/dataflow/credit.hpp>
#include <weir/dataflow/fencing_token.hpp>
#include <weir/graph/plan.hpp>
#include <weir/state/checkpoint_store.hpp>
#include <weir/state/storage_location.hpp>
#include <weir/wire/view_messages.hpp>
#include <weir/wire/worker_messages.hpp>

namespace weir {

class CheckpointUploader;

struct EmbeddedJobOptions {
  std::uint32_t threads = 0;  // 0: one per core
  CheckpointOptions checkpoint;
  RestartOptions restart;
  CreditOptions credit;
  Duration alignment_limit = kDefaultAlignmentLimit;
  std::size_t retained = 2;                                                    // complete checkpoints to keep
  ManifestKind last_checkpoint = ManifestKind::Checkpoint;                     // with which the job ends; a savepoint is full and exact
  MovedPaths moved = {};                                                       // files that the state names, of a run before this one
  std::optional<std::filesystem::path> savepoint = {};                         // to start from when the store has no checkpoint yet
  std::function<void(const std::string&)> warn = [](const std::string&) {};    // called from any thread
  std::function<void(const std::string&)> inform = [](const std::string&) {};  // likewise
  StateBackend state = {};
  std::shared_ptr<StateDisk> disk = {};                   // if that uses one; owned with the tasks
  StorageSettings storage = {};                           // for savepoints at URLs
  std::shared_ptr<CheckpointUploader> uploader = {};      // owned with the caller; the job starts and stops it
  PublishAfter publish_after = PublishAfter::Checkpoint;  // with an uploader
  bool temporary_checkpoints = false;                     // the store is removed when the process ends

  std::function<void(const JobOutcome&)> ended = {};  // called on the job actor's thread, before wait_for() has the outcome
  FencingToken fencing_token = {};                    // with an uploader
  /// The process belongs to a service: its allocator is left alone, and the warnings of operators go to `warn`.
  bool is_guest = false;
};

/// Whether a plan was made from the same graph as the one before, so that tasks can stay.
enum class PlanCode : std::uint8_t { Same, New };

struct Replanned {
  Duration pause{0};
  std::uint64_t moved_bytes = 0;
};

/// What becomes of another plan. Both are called on the job actor's thread, and must not block.
struct ReplanNews {
  std::function<void(const std::string& state)> entered = [](const std::string&) {};     // as ChangeEnvironment has it
  std::function<void(const Result<Replanned>&)> over = [](const Result<Replanned>&) {};  // an Error says why the job goes on as before
};

/// The old code's plan, by which a job goes on when it fails within the probation of an upgrade.
struct FallbackPlan {
  std::shared_ptr<const Plan> plan;                       // owned with the attempts that run it
  std::optional<Duration> probation;                      // from when the job has changed; empty: what is left of the last one
  std::function<void(const std::string& failure)> taken;  // comes before its news, and on the same thread
  ReplanNews news;
};

/// What goes with another plan.
struct ReplanTerms {
  std::optional<FallbackPlan> fallback = {};  // takes the place of the one before
  std::uint32_t fallbacks_known = 0;          // a plan that was made without knowing of the last one is refused
  std::string name = "the change";            // for the log
};

/// The tasks of one plan, and their figures. Shared with the job, which may have gone on to another plan.
struct PlannedTasks {
  std::shared_ptr<const Plan> plan;
  std::shared_ptr<const JobBoard> board;
  ProcessingTime began = steady_now();  // their attempt
};

/// Follows a job for an admin port. Its functions are called on the job actor's thread until the job is destroyed, and must not block.
struct JobFollower {
  std::function<void(const JobSupervisor&)> changed;  // or may have
  std::function<void(const std::string&)> warned;     // this and the next: what EmbeddedJobOptions' functions are told
  std::function<void(const std::string&)> informed;
  std::function<void(const std::vector<SeenRow>&)> tapped;
  JsonOfBatch json = nullptr;
};

class EmbeddedJob {
 public:
  /// `store` may be null: then nothing survives the process, and restarts begin at the beginning. Holds its checkpoints already:
  /// the job continues from the newest intact one.
  EmbeddedJob(Plan plan, EmbeddedJobOptions options, std::unique_ptr<CheckpointStore> store);
  /// Ends a job that still runs where it is, without another checkpoint.
  ~EmbeddedJob();
  EmbeddedJob(const EmbeddedJob&) = delete;
  EmbeddedJob& operator=(const EmbeddedJob&) = delete;

  /// Of the plan that it began with.
  const JobBoard& board() const;
  const Plan& plan() const;
  const StateBackend& state_backend() const;
  /// Empty unless its checkpoints are uploaded.
  std::optional<UploadStatus> upload_status() const;
  /// Of the plan that it has now.
  PlannedTasks tasks() const;

  /// Asks the job to stop; safe from any thread, and more than once.
  void stop();
  /// Has a savepoint written to a directory at which nothing is yet, and runs on; what becomes of it is told to inform or warn. One at
  /// a time. Needs a store.
  void take_savepoint(const std::filesystem::path& directory);
  /// Blocks and returns the result instead. For a job that has ended, it writes the last checkpoint.
  Result<void> write_savepoint(const std::filesystem::path& directory);

  // For the job's admin actor. These return at once; `then` is called on the job actor's thread.
  /// Goes on by another plan. One at a time. Needs a store.
  void replan(Plan plan, PlanCode code, ReplanNews news, ReplanTerms terms = {});
  /// Gives that plan up, unless the job has switched to it. If it does, the news that it is over comes before `then`.
  void withdraw(std::string why, std::function<void()> then);
  /// Tells the tasks; it holds for later attempts too.
  void steer(wire::Steer steer, std::optional<Duration> checkpoint_interval, std::function<void()> then);
  /// At most once.
  void follow(JobFollower follower);
  /// At most once. `record` gets the changes that operators report, on the job actor's thread.
  void follow_reports(std::function<void(const ChangeReport&)> record);
  /// Has so many rows a second of these operators' streams, and of no others, go to the follower.
  void tap(std::map<std::string, double> rates);
  /// Replan and steer, blocking until they are done.
  Result<Replanned> replan(Plan plan, PlanCode code);
  void steer(wire::Steer steer, std::optional<Duration> checkpoint_interval);

  /// Asks the tasks that keep materialized views, and blocks until all have answered. Empty if that takes over two seconds. Any thread.
  std::vector<wire::TaskViews> ask_views(const wire::ViewQuestion& wanted);

  /// The outcome, or nothing when it is not there within `limit`.
  std::optional<JobOutcome> wait_for(Duration limit);

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace weir
