// The metrics that a task reports twice a second. Counters and times are cumulative since the start of the attempt, so rates and shares are
// differences of two reports. Edges, vertices and tasks are numbered as in the plan and its JobShape. Values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/dataflow/operator_metrics.hpp>
#include <weir/dataflow/operator_profile.hpp>

namespace weir::wire {

/// The most frequent key among those that a task sends to a vertex.
struct HotKey {
  std::uint32_t group = 0;
  std::string text;
  std::optional<double> share = {};  // of the records recently sent there, from 0 to 1; absent while there are few samples
};
WEIR_LAZY_RECORD(HotKey, group, text, share);

/// The metrics of an incoming edge of a task.
struct InputFigures {
  std::uint32_t edge = 0;
  std::uint64_t records = 0;
  std::optional<std::uint64_t> bytes = {};  // as they are encoded for another process; estimated from a batch a second
  std::uint32_t queued_batches = 0;         // at the task's last measurement
  std::uint32_t capacity_batches = 0;       // that its senders may have in flight; 0 means unlimited, as in a loop
};
WEIR_LAZY_RECORD(InputFigures, edge, records, bytes, queued_batches, capacity_batches);

/// The metrics of an outgoing edge of a task.
struct OutputFigures {
  std::uint32_t edge = 0;
  std::uint64_t records = 0;  // each once, also where all receivers get it
  std::optional<std::uint64_t> bytes = {};
  /// Keyed by the receiving task that granted no credit. The times of all outputs add up to the task's backpressured time.
  std::map<std::uint32_t, std::uint64_t> backpressured_ns = {};
  std::uint32_t node = 0;  // the operator of the chain that feeds the edge
  std::uint32_t port = 0;  // of that operator; above 0: a side output, or a further branch of a split
};
WEIR_LAZY_RECORD(OutputFigures, edge, records, bytes, backpressured_ns, node, port);

enum class CheckpointPhase : std::uint8_t {
  Aligning,  // the task knows of the checkpoint, and waits for its barriers
  Writing,   // state is frozen and being written; or the barrier still waits for credit, or overtaken records are still coming
  Storing,   // the task has handed all over, and the stores have not confirmed it
  Done,
  Abandoned,
};

/// A task's part in a checkpoint. The time of the current phase is counted up to now.
struct TaskCheckpoint {
  std::uint64_t checkpoint = 0;
  CheckpointPhase phase = CheckpointPhase::Aligning;
  std::uint64_t aligning_ns = 0;
  std::uint64_t writing_ns = 0;
  std::uint64_t storing_ns = 0;
  std::uint64_t bytes = 0;  // handed over so far
};
WEIR_LAZY_RECORD(TaskCheckpoint, checkpoint, phase, aligning_ns, writing_ns, storing_ns, bytes);

/// What a task did since the attempt began.
struct TaskFigures {
  std::uint32_t task = 0;
  std::uint64_t records_in = 0;
  std::uint64_t records_out = 0;
  std::uint64_t records_read = 0;
  std::uint64_t records_written = 0;
  std::uint64_t records_dropped = 0;
  std::uint64_t busy_ns = 0;  // in runs that have ended, whether it computed or blocked
  std::uint64_t longest_pause_ns = 0;
  std::uint64_t state_bytes = 0;
  std::int64_t watermark_ms = 0;
  bool blocked = false;
  std::vector<OperatorFigures> operators;  // those that have something to show
  std::uint64_t ran_ns = 0;
  std::map<std::uint32_t, std::vector<std::uint64_t>> key_loads = {};  // what it sent, as KeyLoads has it
  std::uint64_t held_back_ns = 0;                                      // backpressured time
  std::uint64_t idle_ns = 0;                                           // it waited for input
  std::uint64_t refusing_ns = 0;                  // its first operator took no input: an asynchronous step or a sink that was full
  std::uint64_t capacity_used_ns = 0;             // of an asynchronous step: time, weighted by the share of its threads or capacity in use
  std::uint64_t limited = 0;                      // how often its source was throttled
  std::string split = {};                         // that its source has read most recently
  std::map<std::uint32_t, HotKey> hot_keys = {};  // by the vertex that gets them

  StateTimes time = {};                     // all time since the task started, including the current state
  std::vector<OperatorProfile> chain = {};  // all its operators, in the order of the vertex; empty until they are open
  std::vector<InputFigures> inputs = {};
  std::vector<OutputFigures> outputs = {};
  std::optional<std::uint32_t> watermark_holder = {};  // the task upstream that is furthest behind; absent where none is active
  /// The last three checkpoints that the task knows of, oldest first. A task that is in one long call learns of none.
  std::vector<TaskCheckpoint> checkpoints = {};
  bool finished = false;
};
WEIR_LAZY_RECORD(TaskFigures, task, records_in, records_out, records_read, records_written, records_dropped, busy_ns, longest_pause_ns,
                 state_bytes, watermark_ms, blocked, operators, ran_ns, key_loads, held_back_ns, idle_ns, refusing_ns, capacity_used_ns,
                 limited, split, hot_keys, time, chain, inputs, outputs, watermark_holder, checkpoints, finished);

/// The metrics of the process that runs tasks: a worker or a standalone job.
struct ProcessFigures {
  std::uint64_t resident_bytes = 0;
  std::uint64_t memory_bytes = 0;                        // allocated memory without thread stacks, which is what the limit applies to
  std::optional<std::uint64_t> memory_limit_bytes = {};  // at which an allocation fails; absent: none is set
  std::uint64_t cpu_ns = 0;                              // of all threads since it started, which may be before the attempt
  std::uint32_t cores = 0;                               // that it may run on
};
WEIR_LAZY_RECORD(ProcessFigures, resident_bytes, memory_bytes, memory_limit_bytes, cpu_ns, cores);

}  // namespace weir::wire
