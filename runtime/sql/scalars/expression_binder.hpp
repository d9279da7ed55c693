// Turns the syntax tree of an expression into a typed Expression. The binder handles literals, operators and scalar functions, and
// delegates names and everything that involves several rows to an ExpressionScope. All functions throw SqlError.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include <weir/rows/expression.hpp>
#include <weir/sql/catalog.hpp>
#include <weir/sql/script_settings.hpp>
#include <weir/sql/syntax.hpp>

namespace weir::sql {

class ExpressionScope {
 public:
  virtual ~ExpressionScope() = default;

  struct Resolved {
    rows::Expression value;
    std::size_t names = 1;  // how many names of the path were consumed; the rest are fields of a ROW
  };
  /// Returns the column that a path begins with. Throws SqlError if there is none.
  virtual Resolved resolve(const syntax::Path& path) = 0;

  /// Called top-down for every part of an expression that is not a literal, so that the scope can bind aggregates, group keys, OVER,
  /// subqueries and pattern variables. A returned value replaces the whole part. The binder rejects any non-scalar part that is not
  /// intercepted.
  virtual std::optional<rows::Expression> intercept(const syntax::Expr&) { return std::nullopt; }
};

/// What binding depends on besides the scope. The catalog and the notices are borrowed.
struct ExpressionContext {
  rows::Session session = {};
  const Catalog* catalog = nullptr;  // for the script's own functions
  Database database = {};            // the database in which those functions are searched
  std::vector<Notice>* notices = nullptr;
  Dialect dialect = Dialect::Script;
  PostgresContext* postgres = nullptr;  // only for a query or a view of the PostgreSQL port

  /// Returns true on the PostgreSQL port, unless the session has the legacy dialect.
  bool follows_postgres() const;
  /// Tells the author of a query or a view of the PostgreSQL port that its result may differ from PostgreSQL's.
  void warn_of_difference(const Location& location, const std::string& message) const;
};

/// Reads the time zone's rules.
rows::Session session_of(const ScriptSettings& settings);

/// A bare NULL has the type NULL, which can be cast to any other.
rows::Expression bind_expression(const syntax::Expr& expression, ExpressionScope& scope, const ExpressionContext& context);

/// Binds an expression that must be a BOOLEAN. `clause` names the clause in messages, such as "WHERE".
rows::Expression bind_condition(const syntax::Expr& expression, ExpressionScope& scope, const ExpressionContext& context,
                                std::string_view clause);

/// Binds an expression that must fold to a constant. `what` names it in messages, such as "the size of a window".
rows::Expression bind_constant(const syntax::Expr& expression, const ExpressionContext& context, std::string_view what);

/// Returns work(), and converts a CallError to a SqlError at `location`.
template <class Work>
auto at_location(const Location& location, const Work& work) {
  try {
    return work();
  } catch (const rows::CallError& error) {
    throw SqlError(error.state(), location, error.what(), error.details());
  }
}

/// Like make_call() and cast_to(), but errors are located at `location`.
rows::Expression bind_call(std::string_view name, rows::Expressions arguments, const Location& location, const ExpressionContext& context);
rows::Expression bind_cast(const rows::Expression& value, const rows::DataType& type, const Location& location,
                           const ExpressionContext& context);

/// Selects the field of a ROW by its name, or by a unique case-insensitive match.
rows::Expression bind_field(const rows::Expression& row, const syntax::Name& name);

}  // namespace weir::sql
