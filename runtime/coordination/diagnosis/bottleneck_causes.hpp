// Determines the cause of a bottleneck: an exploding join, data skew, or otherwise the activity that dominates its slowest operator. A job
// that processes a bounded input or a backlog always has a bottleneck; a CPU-bound one is then not reported as a problem. Pure.
#pragma once

#include <string>

#include <weir/coordination/backpressure.hpp>
#include <weir/coordination/finding.hpp>
#include <weir/coordination/join_watch.hpp>

namespace weir::diagnosis {

struct Explanation {
  Finding finding;
  bool only_sets_pace = false;
  std::string reason = {};  // the part of the sentence that says what the operator spends its time on, if it has one
};

Explanation explain(const JobPicture& picture, const Bottleneck& bottleneck, const JoinWatch& joins);

}  // namespace weir::diagnosis
