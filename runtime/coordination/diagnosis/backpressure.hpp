// Finds the task that causes backpressure. The search starts at every saturated task: a source that is never idle, or a task that is mostly
// backpressured or always occupied. It follows the channels with the longest waits downstream, and picks the most occupied task on that
// path, which may be the starting task. A cycle is traversed once. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/coordination/job_picture.hpp>

namespace weir::diagnosis {

/// The state of a bottleneck's input, in order of increasing severity.
enum class Demand : std::uint8_t {
  Bounded,     // the job processes a bounded input as fast as it can
  CatchingUp,  // lag shrinks
  Unknown,     // the source cannot report its lag: it may be falling behind, or produce records on demand
  Undecided,   // there is lag, but its trend is not known yet
  Behind,      // lag stays or grows
};

struct Bottleneck {
  std::uint32_t task = 0;
  Demand demand = Demand::Bounded;
  double sources_wait = 0;           // the largest share of time that an upstream source task is backpressured
  std::optional<double> lag_s = {};  // this field and the next two describe the upstream sources
  std::optional<double> catch_up_s = {};
  std::optional<double> overload = {};  // arrival rate divided by read rate; absent if the sources cannot report it
};

/// Returns at most one bottleneck per vertex, the most occupied first. The result is empty if the job keeps up.
std::vector<Bottleneck> find_bottlenecks(const JobPicture& picture);

}  // namespace weir::diagnosis
