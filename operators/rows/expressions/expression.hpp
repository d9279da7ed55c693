// A bound expression, with resolved names and types: a column of the input, a constant, or a function call. Plans compare, rewrite and
// print expressions, and an Evaluator computes them. It is immutable, cheap to copy and thread-safe. Use calls.hpp to create calls.
//
// Binding normalizes to a few forms, so that rewrite rules have few cases:
//
//   AND, OR (two or more, flat)   NOT   IS NULL, IS TRUE, IS FALSE (x)   IS DISTINCT FROM (a, b)   IN (x, constants...)
//   = <> < <= > >= (a, b)         both sides have one storage and scale, by a CAST where needed; BETWEEN is two comparisons
//   + - * / % (a, b)   NEGATE     of a time and an interval, the time comes first
//   CASE (when, then, ..., else)  also for IF and NULLIF;  COALESCE, also for IFNULL
//   CAST, TRY_CAST (x)            to the type of the call
//   FIELD (row, constant index)   ITEM (array or map, index)   ROW, ARRAY (a, b, ...)   MAP (key, value, ...)
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/rows/datum.hpp>
#include <weir/rows/sql_state.hpp>
#include <weir/rows/time_zone.hpp>

namespace weir::rows {

struct Function;
class Expression;
using Expressions = std::vector<Expression>;

/// The settings that results depend on. A call keeps those that it was bound with, so operators do not need them.
struct Session {
  TimeZone zone = {};
  bool overflow_fails = false;  // otherwise integers wrap around, and a decimal that overflows becomes NULL

  friend bool operator==(const Session&, const Session&) = default;
};

/// Thrown if a call is invalid for its arguments. The message begins in lower case and has no full stop.
class CallError : public SqlFailure {
 public:
  explicit CallError(const std::string& message, std::optional<std::size_t> argument = {})
      : CallError(sqlstate::kUndefinedFunction, message, argument) {}
  CallError(SqlState state, const std::string& message, std::optional<std::size_t> argument = {}, const SharedErrorDetails& details = {})
      : SqlFailure(state, message, details), argument_(argument) {}
  /// The index of the offending argument, if there is one.
  std::optional<std::size_t> argument() const { return argument_; }

 private:
  std::optional<std::size_t> argument_;
};

class Expression {
 public:
  enum class Kind : std::uint8_t { Column, Constant, Call };

  /// The limits of size() and depth(), which let any traversal recurse and revisit shared parts. Exceeding them is a CallError.
  static constexpr std::size_t kLargest = 500'000;
  static constexpr std::size_t kDeepest = 1000;

  /// NULL, of the type NULL.
  Expression();
  /// The name is for messages only: equality ignores it.
  static Expression column(std::uint32_t index, DataType type, std::string name = {});
  static Expression constant(Datum value, DataType type);
  /// Creates a call without any checks, for use in a Function's own `bind`.
  static Expression call(const Function& function, Expressions arguments, DataType type, Session session = {});

  Kind kind() const;
  const DataType& type() const;
  bool is_column() const { return kind() == Kind::Column; }
  bool is_constant() const { return kind() == Kind::Constant; }
  bool is_call() const { return kind() == Kind::Call; }
  bool is_call(std::string_view function) const { return is_call() && name() == function; }
  /// Whether the expression is that constant.
  bool is_null() const;
  bool is_true() const;
  bool is_false() const;

  /// Only for a column.
  std::uint32_t index() const;
  /// The name of a column, or the upper-case name of a call's function.
  std::string_view name() const;
  /// Only for a constant.
  const Datum& value() const;
  /// Only for a call; other expressions have no arguments.
  const Function& function() const;
  const Session& session() const;
  const Expressions& arguments() const;
  const Expression& argument(std::size_t index) const { return arguments()[index]; }
  /// Returns the same call with other arguments, of the same types apart from nullability. It becomes nullable if an argument has.
  Expression with_arguments(Expressions arguments) const;
  /// Returns the same expression with a type that differs only in nullability or field names.
  Expression with_type(DataType type) const;
  /// Returns a column that shares this expression's type instead of copying it. A ROW may have thousands of fields, and be used once for
  /// each.
  Expression as_column(std::uint32_t index, std::string name) const;

  /// Returns true if equal rows always give equal values: it contains no RAND, NOW or similar call.
  bool is_deterministic() const;
  /// Returns true if it contains a call that may fail or is expensive, and so should run only for the rows that need it.
  bool is_guarded() const;
  bool has_columns() const;
  /// The number of nodes, counting shared ones each time they occur, and the number of levels. Check these before repeated substitution.
  std::size_t size() const;
  std::size_t depth() const;

  /// Equality ignores nullability and names. The hash must not be stored.
  friend bool operator==(const Expression& a, const Expression& b);
  std::uint64_t hash() const;
  struct Hash {
    std::size_t operator()(const Expression& expression) const { return expression.hash(); }
  };

 private:
  struct Node;
  explicit Expression(std::shared_ptr<const Node> node) : node_(std::move(node)) {}

  std::shared_ptr<const Node> node_;  // shared by the copies of this value, and by the calls that have it as an argument
};

/// Formats an expression much like SQL: `price * 0.908 > 100 AND bid.channel IS NOT NULL`. An unnamed column is shown as `$3`.
std::string to_text(const Expression& expression);
/// The same, with column names taken from `names` by index.
std::string to_text(const Expression& expression, std::span<const std::string> names);
/// Returns a text that is equal only for equal expressions. It has column indexes, the types of constants and the time zones of calls.
std::string identity_of(const Expression& expression);

/// Visits each node before its arguments, which are skipped if `visit` returns false.
void walk(const Expression& expression, const std::function<bool(const Expression&)>& visit);
/// Calls `replace` top-down. A returned expression replaces the node, and is not traversed.
Expression rewrite(const Expression& expression, const std::function<std::optional<Expression>(const Expression&)>& replace);

/// Returns the distinct indexes of its columns, ascending.
std::vector<std::uint32_t> columns_of(const Expression& expression);
/// Replaces column i by values[i].
Expression substitute(const Expression& expression, std::span<const Expression> values);
/// Replaces column i by column indexes[i].
Expression renumber(const Expression& expression, std::span<const std::uint32_t> indexes);
/// Adds `distance` to the index of each column.
Expression shift_columns(const Expression& expression, std::int64_t distance);
/// A column for each field, in order.
Expressions all_columns(const Fields& fields);

/// Returns the arguments of an AND, nothing for TRUE, or else the condition itself. all_of() in calls.hpp is the inverse.
Expressions conjuncts_of(const Expression& condition);

}  // namespace weir::rows
