// A routine is a function or an operator of PostgreSQL that is declared by a signature. The signature resolves overloads, and gives string
// literals and parameters their types. The routine is defined in SQL, by a C++ function of values, or by a C++ function that binds it.
//
//   signature := (type ['?' | '*'] ' ')*        '?' marks an optional argument, and '*' any number of them
//   type      := a name of postgres_types.hpp | any | anyarray | datetime        a datetime is a timestamp with or without time zone
//
// An operator is named `operator+`, and a function that only the binder calls begins with `$`. Functions here throw rows::CallError.
#pragma once

#include <algorithm>
#include <concepts>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include <weir/rows/characters.hpp>
#include <weir/sql/expression_binder.hpp>
#include <weir/sql/postgres_context.hpp>
#include <weir/sql/postgres_interval.hpp>
#include <weir/sql/postgres_output.hpp>
#include <weir/sql/postgres_overrides.hpp>
#include <weir/sql/postgres_patterns.hpp>

namespace weir::sql::of_postgres {

using Datums = std::vector<Datum>;

/// The arguments of a call for one row.
struct Arguments {
  Expression call;
  Datums values;
  mutable std::optional<std::pair<std::string, PosixRegex>> compiled = {};  // the latest pattern
  mutable std::optional<std::pair<std::string, TimeZone>> named_zone = {};  // the latest zone argument
  TimeZone utc = {};

  std::size_t size() const { return values.size(); }
  const Datum& operator[](std::size_t i) const { return values[i]; }
  const DataType& type(std::size_t i) const { return call.argument(i).type(); }
  const TimeZone& zone() const { return call.session().zone; }
  /// The zone whose calendar applies to a timestamp argument.
  const TimeZone& zone_of(std::size_t i) const { return type(i).id == TimestampLtz ? zone() : utc; }

  std::int64_t integer(std::size_t i) const { return static_cast<std::int64_t>(values[i].integer()); }
  /// Empty for an optional argument that is missing.
  std::string_view text(std::size_t i) const { return i < size() ? values[i].text().view() : std::string_view(); }
  std::string output(std::size_t i) const { return postgres_text(values[i], type(i), zone()); }
  PostgresInterval interval(std::size_t i) const { return PostgresInterval::of(values[i], type(i)); }
  std::int64_t micros(std::size_t i) const { return timestamp_micros(values[i], type(i)); }
};

inline Datum datum(std::integral auto number) { return Datum::of_integer(static_cast<Int128>(number)); }
inline Datum datum(std::string_view text) { return Datum::of_text(text); }
inline Datum timestamp_datum(std::int64_t micros) { return Datum::of_integer(Int128{micros} * 1000); }
inline Datum datums(const std::vector<std::string>& texts) {
  return Datum::of_parts(mapped(texts, [](const std::string& text) { return datum(text); }));
}

KernelPtr routine_kernel(const Expression& call);

struct Routine : Function {
  using Compute = Datum (*)(const Arguments&);  // may throw ValueError
  using Rewrite = Expression (*)(const Expressions&, const ExpressionContext&);

  /// `all_names` are separated by spaces. `result_type` is a type, or the letter of the argument whose type the result has.
  constexpr Routine(std::string_view all_names, std::string_view types, std::string_view result_type, Compute function,
                    Nulls null_rule = Nulls::Propagate)
      : Function{all_names.substr(0, all_names.find(' ')), nullptr, &routine_kernel, null_rule},
        names(all_names),
        signature(types),
        result(result_type),
        compute(function) {}
  /// `expression` refers to the arguments as a, b, c and so on. Without one, the routine only declares the types of Flink's function.
  constexpr Routine(std::string_view all_names, std::string_view types, std::string_view expression = {})
      : Function{}, names(all_names), signature(types), body(expression) {}
  constexpr Routine(std::string_view all_names, std::string_view types, Rewrite function)
      : Function{}, names(all_names), signature(types), rewrite(function) {}

  bool is_defined() const { return compute != nullptr || rewrite != nullptr || !body.empty(); }
  /// Returns the type to which an argument is converted, or 0 if it keeps its own.
  Oid parameter_type(std::size_t index, const Expression& argument) const;
  /// Converts the arguments, and returns the call.
  Expression call(Expressions arguments, const ExpressionContext& context) const;
  /// Returns a call of `compute`, without any checks.
  Expression typed_call(Expressions arguments, const DataType& type, const Session& session) const;

  std::string_view names;
  std::string_view signature;
  std::string_view result = {};
  Compute compute = nullptr;
  std::string_view body = {};
  Rewrite rewrite = nullptr;
};

std::span<const Routine> array_routines();
std::span<const Routine> catalog_routines();
std::span<const Routine> format_routines();
std::span<const Routine> json_routines();
std::span<const Routine> jsonb_routines();
std::span<const Routine> number_format_routines();
std::span<const Routine> regression_routines();
std::span<const Routine> scalar_routines();
std::span<const Routine> time_routines();

/// These two take the name of a call in the syntax tree, such as "DATE_TRUNC" or "+".
bool has_routine(std::string_view name);
/// Returns the overload that needs the fewest conversions, or null if none fits.
const Routine* find_routine(std::string_view name, const Expressions& arguments);

/// Binds an SQL expression that refers to the arguments as a, b, c and so on.
Expression expand(std::string_view expression, const Expressions& arguments, const ExpressionContext& context);

/// Returns true for a string literal, a NULL and an untyped parameter, which take their types from their context.
inline bool is_untyped(const Expression& value) { return value.is_constant() && (value.type().id == Char || value.type().id == Null); }
DataType type_called(std::string_view name);
/// Returns a string that compares like the jsonb value.
std::string sortable_jsonb(std::string_view jsonb);
std::vector<std::string_view> words_in(std::string_view text);

/// The most rows that one call of generate_series returns. They are held in memory.
inline constexpr std::size_t kLongestSeries = 5'000'000;
inline void check_series_length(Int128 length) {
  if (length > Int128{kLongestSeries}) throw ValueError(sqlstate::kLimitExceeded, "the series exceeds the limit of 5,000,000 rows");
}

}  // namespace weir::sql::of_postgres
