// The metrics of one operator in one task, which show which operator of a chain takes the time, drops records or waits. Counters, times and
// histograms are cumulative since the start of the attempt, or of the operator if it has survived a change. All other fields are from the
// task's last measurement, which is at most about a second old unless the task is in one long call. Unknown values are absent. Values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <weir/dataflow/time_histogram.hpp>

namespace weir {

/// Cumulative time by activity. The categories do not overlap.
struct StateTimes {
  std::uint64_t busy_ns = 0;           // computing
  std::uint64_t core_ns = 0;           // ready to run, and waiting for a thread or a processor
  std::uint64_t blocking_ns = 0;       // asleep in an operator's own code: a sleep, a lock, a synchronous call
  std::uint64_t disk_ns = 0;           // waiting for a file, or for a snapshot to be stored
  std::uint64_t server_ns = 0;         // an asynchronous step, a lookup or a sink has no room, or a source's records have not come
  std::uint64_t backpressured_ns = 0;  // waiting for credit from a slower task
  std::uint64_t idle_ns = 0;           // waiting for input; of a source also for its rate, its limit, or a server that has nothing for it

  std::uint64_t total_ns() const { return busy_ns + core_ns + blocking_ns + disk_ns + server_ns + backpressured_ns + idle_ns; }
};
WEIR_LAZY_RECORD(StateTimes, busy_ns, core_ns, blocking_ns, disk_ns, server_ns, backpressured_ns, idle_ns);

/// What a source's task has not read yet, over all its splits.
struct SourceLag {
  std::optional<std::uint64_t> records = {};
  std::optional<std::uint64_t> bytes = {};
  /// How long the oldest unread record has been waiting: since it was due, or at least since the task first saw it. This can grow while an
  /// old backlog shrinks. It is absent for a bounded source without a schedule.
  std::optional<double> seconds = {};
  bool bounded = false;    // the input is bounded, so this is remaining work and not a delay
  std::string split = {};  // the split with the most lag
};
WEIR_LAZY_RECORD(SourceLag, records, bytes, seconds, bounded, split);

/// The rows that a sink still buffers although their checkpoint is complete. Such a sink causes backpressure only when its buffer is full,
/// so until then this is the only sign of a slow server.
struct SinkBacklog {
  std::uint64_t bytes = 0;  // including newer rows, while any rows are waiting
  double seconds = 0;       // how long the oldest rows have waited
  /// A steady_now() time that the sink sets. `seconds` is derived from it on each read, because a sink no longer runs after its input ends.
  std::optional<std::int64_t> since_ms = {};
};
WEIR_LAZY_RECORD(SinkBacklog, bytes, seconds, since_ms);

/// The metrics of an operator that generates watermarks from the event times of its records.
struct EventTimeFigures {
  std::string split = {};                        // that holds the watermark; empty: none does, or the task knows no splits
  std::optional<std::int64_t> silent_ms = {};    // since it, or else the task, last gave a record; absent where all is idle
  std::optional<std::int64_t> greatest_ms = {};  // event time of its records; absent before the first
  std::optional<std::int64_t> newest_ms = {};    // the greatest event time of all splits
  std::int64_t out_of_orderness_ms = 0;
  std::optional<std::int64_t> idle_after_ms = {};  // absent: a silent split holds the watermark for ever
  std::uint32_t splits = 0;                        // that are open
  std::uint32_t idle_splits = 0;                   // of these
};
WEIR_LAZY_RECORD(EventTimeFigures, split, silent_ms, greatest_ms, newest_ms, out_of_orderness_ms, idle_after_ms, splits, idle_splits);

/// The metrics of an asynchronous operator, or of a lookup whose calls each ask a server for a batch of keys.
struct CallFigures {
  std::uint64_t under_way = 0;
  std::uint64_t capacity = 0;   // the maximum number of concurrent calls
  std::uint64_t failed = 0;     // attempts, also those that timed out
  TimeHistogram times = {};     // of attempts that have ended
  std::uint64_t oldest_ns = 0;  // the age of the oldest call in flight, which reveals a server that hangs
};
WEIR_LAZY_RECORD(CallFigures, under_way, capacity, failed, times, oldest_ns);

struct OperatorProfile {
  std::string name;
  std::uint64_t records_in = 0;   // 0 for a source
  std::uint64_t records_out = 0;  // on outputs that something reads, each once however many read it
  /// The operator's sampled share of the task's time, excluding downstream operators. It has no backpressured or idle time, and `core_ns`
  /// counts only within its calls.
  StateTimes time = {};
  std::uint64_t state_bytes = 0;
  std::string peer = {};  // the server that it talks to, without credentials; empty: none, or unknown
  std::optional<SourceLag> lag = {};
  std::optional<EventTimeFigures> event_time = {};
  std::optional<CallFigures> calls = {};
  bool needs_watermark = false;                // it has windows, event-time timers or the like, which depend on the watermark
  std::optional<std::uint64_t> late = {};      // as OperatorFigures has it
  TimeHistogram lateness = {};                 // how far late records were behind the watermark: the latest of each batch
  std::optional<std::uint64_t> bad_rows = {};  // skipped or collected
  /// For a sink: the time from reading each record until the sink has accepted it, excluding network time. The result of a window or an
  /// event-time timer counts from the record that advanced the watermark; that of a processing-time timer is not counted.
  TimeHistogram latency = {};
  std::optional<SinkBacklog> unwritten = {};
  std::uint64_t disk_bytes = 0;  // of `state_bytes`, with --state disk
  std::string full_disk = {};    // why that disk blocks the task; empty if it does not
};
WEIR_LAZY_RECORD(OperatorProfile, name, records_in, records_out, time, state_bytes, peer, lag, event_time, calls, needs_watermark, late,
                 lateness, bad_rows, latency, unwritten, disk_bytes, full_disk);

}  // namespace weir
