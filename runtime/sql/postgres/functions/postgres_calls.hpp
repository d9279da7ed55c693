// Operators and casts with PostgreSQL's results, where Flink's rules would silently give others.
// Only queries over views use them: see Dialect. Functions throw rows::CallError.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include <weir/rows/expression.hpp>
#include <weir/sql/syntax.hpp>

namespace weir::sql {

/// The scale of means, quotients and other results for which PostgreSQL has a numeric of unlimited precision.
inline constexpr int kNumericScale = 16;

/// These classify the name of a call.
bool is_arithmetic_operator(std::string_view name);
bool is_comparison_operator(std::string_view name);
bool has_operands_of_one_type(std::string_view name);

/// Returns the elements of an ARRAY[...], of a constant array or of a string that holds one, and otherwise nullopt.
std::optional<rows::Expressions> postgres_elements_of(const rows::Expression& array);

/// Like postgres_function(), but a string literal takes the type of the other operand, and decimals are compared without rounding.
rows::Expression postgres_call(std::string_view name, rows::Expressions arguments, const rows::Session& session);

/// A cast to an integer rounds, NUMERIC without a precision keeps the fraction, and FLOAT has eight bytes.
rows::Expression postgres_cast(const rows::Expression& value, const syntax::TypeName& name, const rows::Session& session);

/// Binds `value = ANY (array)`, where `name` is a comparison with its quantifier. Returns nullopt unless `array` is an ARRAY[...], a
/// constant array or a string that holds one.
std::optional<rows::Expression> compared_with_elements(std::string_view name, const rows::Expression& value, const rows::Expression& array,
                                                       const rows::Session& session);

/// In PostgreSQL, NULL sorts after all values unless a key says otherwise.
std::vector<syntax::SortKey> in_postgres_order(std::vector<syntax::SortKey> keys);

}  // namespace weir::sql
