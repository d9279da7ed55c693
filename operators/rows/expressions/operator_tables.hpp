// The functions that have their own syntax, by family, and what the families share. Internal to this folder; see calls.hpp.
#pragma once

#include <span>
#include <string>

#include <weir/rows/function.hpp>

namespace weir::rows {

std::span<const Function> logic_operators();
std::span<const Function> choice_operators();
std::span<const Function> comparison_operators();
std::span<const Function> arithmetic_operators();
std::span<const Function> nested_operators();
std::span<const Function> cast_operators();

/// Returns a call that depends on no setting, with a type that is nullable if any argument is.
Expression plain_call(const Function& function, Expressions arguments, DataType type);

/// Folds a deterministic call without columns to a constant, unless evaluating it fails.
Expression folded(const Expression& expression);

/// Returns the value unchanged if it has the same representation as `type`, and otherwise its cast.
Expression with_entries_of(const Expression& value, const DataType& type, const Session& session);

/// Converts a string to a date or time for = and <>, giving NULL if it is invalid. The call is named COMPARED_CAST, so that it is never
/// confused with a CAST of the same string, but it is printed as CAST, since checkpoints store the texts of conditions.
Expression time_for_equality(const Expression& text, const DataType& type, const Session& session);

/// Converts an exact number to DECIMAL(38, scale) for a comparison. A number that does not fit compares above or below all that do.
Expression rescaled_for_comparison(const Expression& number, int scale);

/// The sum or difference of a time and an interval, the product or quotient of an interval and a number; see time_arithmetic.cpp.
Expression bind_time_arithmetic(Call& call);

/// Formats a type for messages, without NOT NULL.
std::string name_of(const DataType& type);

}  // namespace weir::rows
