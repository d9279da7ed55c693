// The size of a test in the fast set and in the long set. `deploy/test --long` sets WEIR_TEST_LONG. tests/sql/effort.py is the same for
// Python.
//
//   for (std::uint64_t seed = 1; seed <= effort(20, 200); ++seed) ...
//   TEST_CASE("a job survives ten kills" * long_only()) ...
#pragma once

#include <cstdint>
#include <cstdlib>
#include <type_traits>

#include <doctest/doctest.h>

namespace weir::testing {

inline bool in_long_set() { return std::getenv("WEIR_TEST_LONG") != nullptr; }

/// A number of seeds, rows or kills.
template <class Count = std::uint64_t>
Count effort(std::type_identity_t<Count> fast, std::type_identity_t<Count> thorough) {
  return in_long_set() ? thorough : fast;
}

struct LongOnly {
  void fill(doctest::TestCaseData& test) const {
    if (in_long_set()) return;
    test.m_skip = true;
    test.m_description = "only in the long set";  // main.cpp reports it as the reason
  }
};

/// A decorator for a test case that the fast set skips. Each file must keep a case without it.
inline LongOnly long_only() { return {}; }

}  // namespace weir::testing
