// Makes a typed expression of the words for one. The binder knows literals, operators and scalar functions. What a name means, and
// everything that looks at more than one row, it asks of an ExpressionScope. All functions throw SqlError.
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
    std::size_t names = 1;  // of the path, that were used; the binder takes the rest for fields of a ROW
  };
  /// The column that a path begins with. Throws SqlError if there is none.
  virtual Resolved resolve(const syntax::Path& path) = 0;

  /// Asked first about every part of an expression that is no literal, from the top down: for aggregates, keys of groups, OVER,
  /// subqueries, pattern variables. What it returns stands for the whole part. Of what it leaves, the binder refuses all that is not scalar.
  virtual std::optional<rows::Expression> intercept(const syntax::Expr&) { return std::nullopt; }
};

/// What binding depends on beside the scope. Borrows the catalog and the notices.
struct ExpressionContext {
  rows::Session session = {};
  const Catalog* catalog = nullptr;  // for the script's own functions
  Database database = {};            // in which these are looked for
  std::vector<Notice>* notices = nullptr;
  Dialect dialect = Dialect::Script;
};

/// Reads the time zone's rules.
rows::Session session_of(const ScriptSettings& settings);

/// A bare NULL has the type NULL, which can be cast to any other.
rows::Expression bind_expression(const syntax::Expr& expression, ExpressionScope& scope, const ExpressionContext& context);

/// One that must be a BOOLEAN; `clause` is for the message: "WHERE".
rows::Expression bind_condition(const syntax::Expr& expression, ExpressionScope& scope, const ExpressionContext& context,
                                std::string_view clause);

/// One that must come to a constant, such as the size of a window; `what` is for the message: "the size of a window".
rows::Expression bind_constant(const syntax::Expr& expression, const ExpressionContext& context, std::string_view what);

/// rows::make_call() and rows::cast_to(), with errors at a place.
rows::Expression bind_call(std::string_view name, rows::Expressions arguments, const Place& place, const ExpressionContext& context);
rows::Expression bind_cast(const rows::Expression& value, const rows::DataType& type, const Place& place, const ExpressionContext& context);

/// The field of a ROW by its name, or by the only one that differs from it in case alone.
rows::Expression bind_field(const rows::Expression& row, const syntax::Name& name);

}  // namespace weir::sql
