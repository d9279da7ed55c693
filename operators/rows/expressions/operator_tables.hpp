// The functions that have a syntax of their own, by family, and what the families share. Only for this folder: see calls.hpp.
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

/// A call that depends on no setting, of a type that is nullable if an argument is.
Expression plain_call(const Function& function, Expressions arguments, DataType type);

/// A constant in the place of a call that has no columns and does not vary, unless it fails.
Expression folded(const Expression& expression);

/// The value as it is if it has the entries of that type, or else its cast.
Expression with_entries_of(const Expression& value, const DataType& type, const Session& session);

/// A text as a date or time for = and <>: NULL where it is none. Its name is COMPARED_CAST, so that it is never taken for a CAST of the same
/// text, but it is written as CAST, since checkpoints store the texts of conditions.
Expression time_for_equality(const Expression& text, const DataType& type, const Session& session);

/// An exact number as a DECIMAL(38, scale) to be compared. One that does not fit becomes greater, or less, than all that do.
Expression rescaled_for_comparison(const Expression& number, int scale);

/// The sum or difference of a time and an interval, the product or quotient of an interval and a number; see time_arithmetic.cpp.
Expression bind_time_arithmetic(Call& call);

/// For messages: without NOT NULL.
std::string name_of(const DataType& type);

}  // namespace weir::rows
