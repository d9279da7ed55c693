// A failure of a C++ connector ends in advice that names fields and options as C++ spells them. A table has other words for some.
#pragma once

#include <weir/base/result.hpp>

namespace weir::rows {

/// Returns the failure's message with its terms as SQL has them; see connector_terms.hpp.
std::string in_table_terms(const Failure& failure);

/// Throws the failure with the advice for a table. Call it where the failure is caught; if there is no advice, it throws that again.
[[noreturn]] void fail_with_table_advice(const Failure& failure);

auto with_table_advice(const auto& call) {
  try {
    return call();
  } catch (const Failure& failure) {
    fail_with_table_advice(failure);
  }
}

}  // namespace weir::rows
