// Creates calls with their SQL result types, and adds the casts that their arguments need. Each function throws CallError for unsuitable
// arguments. A call of constants is folded to a constant. If folding fails, the call is kept, and fails only when a row reaches it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/rows/expression.hpp>

namespace weir::rows {

/// Returns an operator or a named function by its upper-case name, or null.
const Function* find_function(std::string_view name);
std::vector<std::string> function_names();

/// Accepts the forms listed in expression.hpp, BETWEEN, IF and similar forms, and all named functions. A keyword argument is passed as a
/// string constant. `returning` is the type that follows AS or RETURNING.
Expression make_call(std::string_view name, Expressions arguments, const Session& session, const std::optional<DataType>& returning = {});

Expression null_of(const DataType& type);
Expression boolean_of(bool value);
/// Returns a constant of an integer, interval, date or time type. `value` is its representation according to data_type.hpp.
Expression integer_of(std::int64_t value, TypeId type = TypeId::Int);
/// Returns a CHAR constant of the value's length, like a literal.
Expression text_of(std::string_view value);

/// AND and OR of any number of conditions. Without conditions they give TRUE and FALSE respectively.
Expression all_of(Expressions conditions);
Expression any_of(Expressions conditions);
Expression negation_of(const Expression& condition);
Expression is_null(const Expression& value);
Expression is_not_null(const Expression& value);
Expression is_true(const Expression& condition);
/// The session matters only where one side is a TIMESTAMP_LTZ and the other is not.
Expression equals(const Expression& a, const Expression& b, const Session& session = {});
Expression if_else(const Expression& condition, const Expression& then, const Expression& otherwise, const Session& session = {});
Expression field_of(const Expression& row, std::size_t index);

/// Like CAST. The result is nullable if the value is, regardless of `type`. A value that already has the type is returned unchanged.
Expression cast_to(const Expression& value, const DataType& type, const Session& session);

}  // namespace weir::rows
