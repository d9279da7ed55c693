// The channels of one attempt. A plan connects each sender of a shuffle to each receiver. On a wide edge, the senders of one process are
// divided into groups instead, and each group sends through a combiner (dataflow/combiner.hpp). A group has about the square root of the
// number of receivers: larger ones would save more channels, but a combiner runs on one thread.
//
// All workers compute the same wiring from the plan and the placement. Checkpoints do not depend on it. A value.
#pragma once

#include <weir/graph/plan.hpp>

namespace weir {

/// An edge with more receivers is wide.
constexpr std::uint32_t kMostDirectReceivers = 32;

struct Wiring {
  /// The plan's tasks, and then the combiners. A combiner has one output, and the vertex and the index of its first sender.
  std::vector<TaskWiring> ends;
  std::uint32_t tasks = 0;

  /// `worker_of_task` may be empty if there is one process.
  static Wiring make(const Plan& plan, const std::vector<std::uint32_t>& worker_of_task, std::uint32_t most_direct = kMostDirectReceivers);

  bool is_combiner(std::uint32_t end) const { return end >= tasks; }
  /// The task itself, or a combiner's first sender.
  std::uint32_t task_of(std::uint32_t end) const { return is_combiner(end) ? ends[end].senders.front().task : end; }
};

}  // namespace weir
