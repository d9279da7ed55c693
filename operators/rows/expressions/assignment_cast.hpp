// CAST truncates a string that is too long, and turns a decimal that is out of range into NULL. INSERT adds such casts implicitly, and
// there the loss must not be silent. Rounding and the removal of trailing spaces do not count as a loss, as in standard SQL.
#pragma once

#include <weir/rows/expression.hpp>

namespace weir::rows {

enum class OnLoss : std::uint8_t { Warn, Fail };

/// Like cast_to(), but checks that each value fits. The call has the name and type of a plain CAST, so it does not alter the identity of a
/// plan or of its state.
Expression assignment_cast(const Expression& value, const DataType& type, const Session& session, OnLoss on_loss);

}  // namespace weir::rows
