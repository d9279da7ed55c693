// The settings that all tasks of a job's attempt in one process have in common. A value.
#pragma once

#include <memory>

#include <weir/dataflow/alignment_limit.hpp>
#include <weir/dataflow/credit.hpp>
#include <weir/state/state_backend.hpp>

namespace weir {

class MemoryLimit;
struct StateDisk;

struct JobSettings {
  bool checkpointed = false;
  bool temporary_checkpoints = false;  // they are lost with the process
  bool flushes = false;                // see graph/acknowledged_input.hpp
  bool isolating = false;              // batches of one record, so that a failing record can be named
  Duration alignment_limit = kDefaultAlignmentLimit;
  CreditOptions credit = {};
  StateBackend state = {};
  std::shared_ptr<StateDisk> disk = {};      // if `state` uses one; owned by the tasks of the process
  std::shared_ptr<MemoryLimit> memory = {};  // if the process has one; owned likewise
};

}  // namespace weir
