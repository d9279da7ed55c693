// One seed of the simulation of SQL. The seed draws a scenario and a schedule. The query is planned as `weir sql` plans it, and reads real
// files with the real filesystem connector. It runs twice: undisturbed at parallelism 1, and under the schedule. Both runs must publish the
// same rows, and those of the query's reference model if it has one.
#pragma once

#include <cstdint>

#include "sim/scheduler/sim_job.hpp"
#include "sim/sql/query.hpp"

namespace weir::sim {

/// Writes the tables' folders into the working directory. The history of a fault includes the script and the input.
SimResult simulate_query(const Query& query, std::uint64_t seed);

}  // namespace weir::sim
