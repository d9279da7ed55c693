// What an input gate (input_gate.hpp) reports to its task. A value.
#pragma once

#include <weir/dataflow/element.hpp>

namespace weir {

/// What the task must do next.
struct GateEvent {
  enum class Kind : std::uint8_t {
    None,        // nothing that may be taken now
    Batch,       // process `batch`, then grant credit to `channel`
    Watermark,   // the joint watermark is now `time`; the least time says only that some channel is active again
    Idle,        // no channel is active
    Barrier,     // snapshot, then forward `barrier`
    InputEnded,  // every channel of `input` has ended, none of them before `time`, and is drained
    Probe,       // `probe` has arrived on all channels
    Ended,       // every channel but those that close a loop has ended and is drained
  };
  Kind kind = Kind::None;
  std::uint32_t channel = 0;
  std::uint32_t input = 0;
  BatchPtr batch;
  EventTime time;
  Barrier barrier;
  Probe probe;
  std::int64_t read_ns = 0;  // of the watermark that moved the joint one
};

}  // namespace weir
