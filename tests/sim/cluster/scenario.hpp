// One run: a seed draws a cluster, its jobs and its faults.
#pragma once

#include "faults.hpp"
#include "support/seeds.hpp"

namespace weir::testing::cluster {

struct Scenario {
  std::uint64_t seed = 0;
  Flaw flaw = Flaw::None;
  std::optional<Fault::Kind> only = {};  // injects only single faults of this kind
  std::ostream* trace = nullptr;
};

struct RunReport {
  std::optional<Violation> violation;
  std::uint64_t faults = 0;
  std::uint64_t restarts = 0;
  Duration longest_stall{0};  // after a single fault
};

RunReport simulate(const Scenario& scenario);

/// Fails the current test case for each seed that violates an invariant. A replayed seed prints its trace.
void check_seeds(const Seeds& seeds);

}  // namespace weir::testing::cluster
