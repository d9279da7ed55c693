// A task runs a chain of operators, and people want to know which of them takes the time, drops records or waits. These are the figures of
// one operator in one task. Values. Counts, times and histograms run from the beginning of the task's attempt, or of the operator where
// that has outlived a change, and never fall; all else is as of the task's last measurement, which is about a second old at the most unless
// the task is in one long call. What is unknown is absent.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <weir/dataflow/time_histogram.hpp>

namespace weir {

/// Time by what it went into. No moment counts twice.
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
  /// For how long the oldest unread record has been waiting: since it was due, or at least since the task saw that it is there. So it grows
  /// while an old backlog shrinks. Absent for a bounded source without a schedule.
  std::optional<double> seconds = {};
  bool bounded = false;    // the input is all there: this is the rest of the work, and no falling behind
  std::string split = {};  // that has most of it
};
WEIR_LAZY_RECORD(SourceLag, records, bytes, seconds, bounded, split);

/// The rows that a sink holds for its server although their checkpoint is complete. Such a sink pushes back only when its buffer is full,
/// so until then nothing else shows that its server is too slow.
struct SinkBacklog {
  std::uint64_t bytes = 0;  // while any wait, with the newer rows behind them
  double seconds = 0;       // for which the oldest have waited
  /// By steady_now(). The sink sets this, and `seconds` follows whenever the profile is read: one whose input has ended no longer runs.
  std::optional<std::int64_t> since_ms = {};
};
WEIR_LAZY_RECORD(SinkBacklog, bytes, seconds, since_ms);

/// Of an operator that makes watermarks from its records' event times.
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

/// Of an asynchronous step, or of a lookup in a server, whose calls each ask for a batch of keys.
struct CallFigures {
  std::uint64_t under_way = 0;
  std::uint64_t capacity = 0;   // calls at the same time
  std::uint64_t failed = 0;     // attempts, also those that timed out
  TimeHistogram times = {};     // of attempts that have ended
  std::uint64_t oldest_ns = 0;  // for how long the oldest one under way has been waiting: a server that hangs ends none
};
WEIR_LAZY_RECORD(CallFigures, under_way, capacity, failed, times, oldest_ns);

struct OperatorProfile {
  std::string name;
  std::uint64_t records_in = 0;   // 0 for a source
  std::uint64_t records_out = 0;  // on outputs that something reads, each once however many read it
  /// Its part of the task's time, found by sampling; without the operators behind it. Never backpressured or idle, and `core_ns` only
  /// within its calls.
  StateTimes time = {};
  std::uint64_t state_bytes = 0;
  std::string peer = {};  // the server that it talks to, without credentials; empty: none, or unknown
  std::optional<SourceLag> lag = {};
  std::optional<EventTimeFigures> event_time = {};
  std::optional<CallFigures> calls = {};
  bool needs_watermark = false;                // it has windows, event-time timers or the like, which wait while the watermark stands
  std::optional<std::uint64_t> late = {};      // as OperatorFigures has it
  TimeHistogram lateness = {};                 // how far late records were behind the watermark: the latest of each batch
  std::optional<std::uint64_t> bad_rows = {};  // skipped or collected
  /// Of a sink, for each record: from when it was read until the sink had taken it. The result of a window or an event-time timer counts
  /// from the record that moved the watermark; that of a processing-time timer does not count. Time on the network is left out.
  TimeHistogram latency = {};
  std::optional<SinkBacklog> unwritten = {};
  std::uint64_t disk_bytes = 0;  // of `state_bytes`, with --state disk
  std::string full_disk = {};    // why that disk holds its task back; empty: it does not
};
WEIR_LAZY_RECORD(OperatorProfile, name, records_in, records_out, time, state_bytes, peer, lag, event_time, calls, needs_watermark, late,
                 lateness, bad_rows, latency, unwritten, disk_bytes, full_disk);

}  // namespace weir
