// Collects the input of a task's head (mini_batch.hpp), and returns it to the front of the gate. From there it is processed in short steps
// under backpressure, and a barrier can overtake it, so mini-batches are no state of their own. The task releases them before it takes a
// barrier, idleness or the end of a channel, and delays other watermarks until they are processed.
//
// Unless the user has set limits, records wait in proportion to their number or to the cost of the last mini-batch, so a thin stream does
// not wait at all. A mini-batch takes at most about as long to process as the records that credit allows in flight. An input whose changes
// do not cancel is mostly passed through. Pure, and not thread-safe.
#pragma once

#include <map>

#include <weir/dataflow/input_gate.hpp>
#include <weir/dataflow/mini_batch.hpp>

namespace weir {

class MiniBatches {
 public:
  explicit MiniBatches(Duration in_flight) : in_flight_(in_flight) {}
  void declare(MiniBatchInput input) { std::swap(inputs_[input.input].declared, input); }

  struct Arrival {
    std::uint32_t edge = 0;  // any number that the channels of one edge share
    ProcessingTime now;
    std::size_t amortizing_records = 1;  // see CallCost
  };
  /// Takes the event's batch, unless it should be processed at once. Returns the time in nanoseconds that it is expected to cost.
  std::optional<std::int64_t> take(GateEvent& event, const Arrival& arrival);
  /// Empty if nothing is collected.
  std::optional<ProcessingTime> due() const { return due_; }
  /// Calls give(channel, batch) for each, the newest first.
  void release(const std::function<void(std::uint32_t, BatchPtr)>& give);
  void on_processed(std::uint32_t input, std::size_t records, std::int64_t spent_ns);
  /// Returns the nearest place at or after `records` at which the event's batch may be cut.
  std::size_t cut_at(const GateEvent& event, std::size_t records) const;

  std::optional<EventTime> delayed_watermark;

 private:
  struct Input {
    MiniBatchInput declared;
    std::size_t most = 0;      // net records in a mini-batch
    std::size_t bypassed = 0;  // records that are still to be passed through
    std::uint32_t misses = 0;  // consecutive mini-batches in which few changes cancelled
    // The last mini-batch.
    std::size_t taken = 0;
    std::size_t released = 0;
    std::size_t unprocessed = 0;
    std::int64_t spent_ns = 0;
  };
  struct Collected {
    Input* input = nullptr;
    std::uint32_t channel = UINT32_MAX;  // the first of those that have contributed, which is recorded first
    std::vector<BatchPtr> batches;       // a second one only if it cannot be merged
    std::size_t taken = 0;
    std::size_t consolidated = 0;  // the size of the last batch after its last consolidation
    ProcessingTime since;
    ProcessingTime due;
  };

  static Duration wait_of(Collected& collected, std::size_t most);
  static void consolidate(Collected& collected);

  Duration in_flight_;
  std::map<std::uint32_t, Input> inputs_;
  std::map<std::uint32_t, Collected> collected_;  // by edge
  std::optional<ProcessingTime> due_;
};

}  // namespace weir
