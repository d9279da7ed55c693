// What the actors of one process tell each other. All are local: content travels by pointer and is moved out by its one
// receiver. Elements, grants and barriers between two tasks are FIFO and of normal priority, so that a barrier never
// passes a batch on its way. What outlives its attempt on the way to the checkpoint writer and back names it, and is refused
// in a later one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <caf/actor.hpp>
#include <caf/allowed_unsafe_message_type.hpp>

#include <weir/actors/stored_state.hpp>
#include <weir/actors/task_actor.hpp>
#include <weir/coordination/checkpoint_coordinator.hpp>
#include <weir/coordination/restart_policy.hpp>
#include <weir/dataflow/change_report.hpp>
#include <weir/dataflow/fencing_token.hpp>
#include <weir/dataflow/lane_progress.hpp>
#include <weir/dataflow/row_watch.hpp>
#include <weir/dataflow/task.hpp>
#include <weir/state/manifest.hpp>

namespace weir::message {

/// Who takes what is sent to a task: that task or, when it runs in another process, the link to there (link_actor.hpp).
struct TaskPeer {
  caf::actor actor;
  bool remote = false;
};

// To a task.
struct Setup {
  std::shared_ptr<const std::vector<TaskPeer>> peers;  // of all ends of the wiring; shared by the tasks of the attempt
  std::shared_ptr<std::vector<TaskNode>> nodes;    // for the receiver alone to move from
  std::shared_ptr<std::vector<TaskInput>> inputs;
  std::optional<ProcessingTime> before;            // of the steady clock: later is too late
  std::shared_ptr<TaskChunks> rest = {};           // in the place of nodes, for a successor: what it lacks of their state
  std::optional<TaskActorOptions> stays = {};      // in the place of nodes, for a task of the attempt before: what it is from now on
};
/// A piece of a round (copy_rounds.hpp) for a successor, which the first one makes. Answered by Preloaded.
struct Preload {
  std::shared_ptr<TaskChunks> chunks;  // for the receiver alone to move from
  bool first = false;                  // of its round
  bool last = false;
};
struct Release {
  CheckpointId checkpoint;
};
/// Answered by Retired.
struct Retire {};
struct Dispose {};
struct Go {};
struct Delivery {
  std::uint32_t channel = 0;
  Element element;
};
struct Deliver {
  std::shared_ptr<std::vector<Delivery>> parcel;
  std::uint64_t attempt = 0;  // as in Credit
};
struct Credit {
  std::uint32_t edge;
  std::uint32_t channel;
  Grant grant;
  std::uint64_t attempt;  // a task that stays may get some for channels that it no longer has
};
struct Trigger {
  Barrier barrier;
  bool stops = false;  // as in effect::Trigger
};
struct Complete {
  CheckpointId checkpoint;
};

/// To a task of a job that uploads its checkpoints, before the first Complete and after each upload.
struct Uploaded {
  static constexpr CheckpointId kNoUploads = ~CheckpointId{0};
  CheckpointId checkpoint = 0;  // the newest one in the object store, or 0
};
/// To the same tasks, before Uploaded.
struct Fence {
  FencingToken token;
};
/// To a task of a job with temporary checkpoints, before the first Complete and whenever all tasks have published another one.
struct Published {
  CheckpointId checkpoint = 0;
  CheckpointId flushed = 0;  // no input after this one may be acknowledged; see Task::last_flushed()
};
struct Abandon {
  CheckpointId checkpoint;
};
/// What people set while the job runs.
struct Steer {
  std::optional<double> limit;  // of the task's source, as Task::limit_source has it
  Duration alignment_limit;
  std::map<RowWatch::Output, RowWatch::Wanted> watched = {};
  JsonOfBatch json = nullptr;
};
struct Run {};
struct Tick {
  ProcessingTime due;
};
struct Wake {};
/// To a task: see MeasureBell.
struct Measure {};
struct Taken {
  std::size_t bytes;  // of a chunk that waits for the writer no more
};

// From a task to its job.
struct Ready {
  std::uint32_t task;
};
struct Preloaded {
  std::uint32_t task;
  std::vector<OperatorTable> recovered = {};  // as Task has them, after the very first piece
};
struct Retired {
  std::uint32_t task;
};
struct Seen {
  SeenRows rows;
};
/// It came to its setup after `before`, and did nothing yet; it may be sent it again.
struct TooLate {
  std::uint32_t task;
  Setup setup;
};
struct Failed {
  std::uint32_t task;
  TaskFailure failure;
};
struct Finished {
  std::uint32_t task;
};
struct CheckpointWanted {
  std::uint32_t task = 0;
};
struct Demand {
  std::uint32_t task = 0;
  CheckpointDemand demand;
};
/// From a task to its job, which relays it to all tasks.
struct Lanes {
  std::uint32_t task = 0;
  std::shared_ptr<const LaneNotice> notice;  // owned by all receivers
};
struct Completed {
  std::uint32_t task;
  CheckpointId checkpoint;
  // Only if checkpoints are temporary:
  CheckpointId flushed = 0;         // Task::last_flushed() as of that checkpoint
  bool has_to_acknowledge = false;  // so the job must not end yet, and this message is sent again
};

// To the checkpoint writer.
struct Begin {
  std::uint64_t attempt;  // of the sender, which gets the answers
  std::shared_ptr<const Plan> plan = {};  // of that attempt; null: as before
  std::optional<Manifest> rest = {};      // what is to be read, if not all of the newest checkpoint
  Reading reading = Reading::Pieces;      // of that
};
/// Answered by PieceRead.
struct ReadPiece {
  std::uint64_t attempt;  // that it is for
  Manifest piece;
};
struct StoreChunk {
  std::uint64_t attempt;
  std::uint32_t task;
  NodeId node;
  CheckpointId checkpoint;
  std::shared_ptr<StateChunk> chunk;
};
struct SnapshotDone {
  std::uint64_t attempt;
  std::uint32_t task;
  CheckpointId checkpoint;
  SnapshotMode mode;
};
struct Commit {
  std::shared_ptr<Manifest> manifest;
  bool is_early = false;  // it need not be uploaded
};
struct GiveUp {
  std::uint64_t attempt;
  CheckpointId checkpoint;
};
/// A complete checkpoint is to be a savepoint, too.
struct WriteSavepoint {
  CheckpointId checkpoint;
  std::filesystem::path directory;
};

// From the writer to the job.
struct NewestRead {
  std::uint64_t attempt;
  std::shared_ptr<StoredState> state;
};
struct PieceRead {
  std::uint64_t attempt;
  std::shared_ptr<Result<StoredState>> state;
};
struct Stored {
  std::uint64_t attempt;
  std::uint32_t task;
  CheckpointId checkpoint;
  std::shared_ptr<StoredParts> parts;
};
struct Committed {
  std::uint64_t attempt;
  CheckpointId checkpoint;
};
struct StoreFailed {
  std::uint64_t attempt;
  CheckpointId checkpoint;  // 0: the newest one cannot be read
  std::string message;
  SharedErrorDetails details = {};
};

/// Or not: an error says why.
struct SavepointWritten {
  std::filesystem::path directory;
  std::string error;
};

// To the job.
struct TakeSavepoint {
  std::filesystem::path directory;
  std::function<void(const Result<void>&)> done = {};  // if empty, the job logs the result
};
struct StartJob {};
struct JobTick {
  ProcessingTime due;
};
struct StopJob {};
struct Quit {};

}  // namespace weir::message

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Setup)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Preload)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Preloaded)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Release)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Retire)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Retired)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Dispose)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Seen)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::ReadPiece)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::PieceRead)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Go)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Steer)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Deliver)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Credit)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Trigger)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Complete)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Uploaded)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Fence)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Published)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Abandon)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Run)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Tick)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Wake)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Measure)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Taken)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Ready)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::TooLate)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Failed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Finished)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::CheckpointWanted)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Demand)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Lanes)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::ChangeReport)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Completed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Begin)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::StoreChunk)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::SnapshotDone)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Commit)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::GiveUp)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::WriteSavepoint)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::SavepointWritten)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::TakeSavepoint)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::NewestRead)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Stored)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Committed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::StoreFailed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::StartJob)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::JobTick)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::StopJob)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(weir::message::Quit)
