#include <sstream>

#include <doctest/doctest.h>

#include "scenario.hpp"

namespace weir::testing::cluster {
namespace {

bool is_detected(Flaw flaw, Invariant invariant) {
  for (std::uint64_t seed = 1; seed < 100; ++seed) {
    const auto violation = simulate({seed, flaw, Fault::Kind::Isolation}).violation;
    if (violation && violation->invariant == invariant) return true;
  }
  return false;
}

}  // namespace

TEST_CASE("the invariants hold under partial failures") { check_seeds(Seeds(20)); }

TEST_CASE("a seed determines the whole trace") {
  std::array<std::ostringstream, 2> traces;
  for (std::ostringstream& trace : traces) simulate({.seed = 3, .trace = &trace});
  CHECK(traces[0].str() == traces[1].str());
}

TEST_CASE("without leases, an old attempt overwrites its successor") {
  CHECK(is_detected(Flaw::WorkersIgnoreLease, Invariant::SingleWriter));
}

TEST_CASE("if any peer may declare a node dead, healthy jobs restart") {
  CHECK(is_detected(Flaw::AnyPeerDeclaresDeath, Invariant::NoNeedlessRestart));
}

TEST_CASE("if sinks commit before the log does, rows are repeated") { CHECK(is_detected(Flaw::SinksCommitEarly, Invariant::ExactRows)); }

}  // namespace weir::testing::cluster
