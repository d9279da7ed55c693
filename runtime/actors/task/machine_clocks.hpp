// Reads the two clocks of a task (dataflow/operator_clock.hpp) from the machine, and logs steps of the wall clock. Not thread-safe.
#pragma once

#include <weir/base/clock.hpp>
#include <weir/dataflow/clock_steps.hpp>

namespace weir {

class MachineClocks {
 public:
  /// The wall clock must outlive this object.
  explicit MachineClocks(const Clock& wall_clock);

  TaskTime read();

 private:
  struct Reading {
    ProcessingTime wall;
    Duration offset;  // from the steady clock
  };

  Reading compare() const;

  const Clock& wall_clock_;
  Reading last_;
  ClockSteps steps_;
};

}  // namespace weir
