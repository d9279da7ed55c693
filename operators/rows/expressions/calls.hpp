// Makes calls with the types that SQL gives them, and with the casts that their arguments need. Each function throws CallError for
// arguments that do not fit. A call of constants becomes a constant, unless computing it fails: then it fails when a row reaches it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/rows/expression.hpp>

namespace weir::rows {

/// An operator or a named function, by its name in capitals; null if there is none.
const Function* find_function(std::string_view name);
std::vector<std::string> function_names();

/// Takes the forms of expression.hpp, BETWEEN, IF and their like, and all named functions. A keyword among the arguments is a constant
/// text. `returning` is the type that follows AS or RETURNING.
Expression make_call(std::string_view name, Expressions arguments, const Session& session, const std::optional<DataType>& returning = {});

Expression null_of(const DataType& type);
Expression boolean_of(bool value);
/// Of an integer type, an interval, a date or a time: the entry as data_type.hpp has it.
Expression integer_of(std::int64_t value, TypeId type = TypeId::Int);
/// A CHAR of its length, as a literal is.
Expression text_of(std::string_view value);

/// AND and OR of any number of conditions; TRUE and FALSE of none.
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

/// As CAST. The result is nullable if the value is, whatever `type` says. A value that has the type already is returned.
Expression cast_to(const Expression& value, const DataType& type, const Session& session);

}  // namespace weir::rows
