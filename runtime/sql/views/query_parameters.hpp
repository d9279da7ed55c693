// Binding folds constants, so the bound form of a condition holds only for its own values. To plan all queries of a shape at once, this
// class replaces the compared values with parameters before it calls the binder. Parameter i is bound as the column i places after the
// view's last one. It has the type of what it is compared with, and bound_scan() later accepts only values that are exact in that type.
//
// Not thread-safe. The arguments must outlive it.
#pragma once

#include <weir/sql/block_scope.hpp>
#include <weir/sql/direct_plan.hpp>

namespace weir::sql {

struct QueryParameter {
  rows::DataType type = {};
  std::vector<DirectValue> values;
  bool is_list = false;  // `=` with it means IN, and `<>` means NOT IN
};

class QueryParameters final : private ExpressionScope {
 public:
  QueryParameters(QueryBinder& binder, Block& view, const std::vector<QueryLiteral>& literals)
      : scope_(binder, view, {"WHERE"}), context_(binder.context()), width_(view.relation->width()), literals_(literals) {}

  /// Throws SqlError if the condition is invalid with parameters.
  Expression bind(syntax::Expr condition);
  /// Returns null unless the value is a parameter.
  const QueryParameter* find(const Expression& value) const;
  /// Returns nullopt unless the value is a literal of the shape with at most one CAST, or TRUE or FALSE.
  std::optional<DirectValue> value_in(const syntax::Expr& value) const;

 private:
  using Node = syntax::Expr;
  using Values = std::vector<std::optional<DirectValue>>;

  Resolved resolve(const syntax::Path& path) override { return scope_.resolve(path); }
  std::optional<Expression> intercept(const Node& node) override;

  void replace_values(Node& condition);
  void replace_operand(const Node& tested, Node& value);
  void replace_list(Node& call, const Values& values);
  /// Returns the node that stands for the new parameter.
  Node add(const Node& tested, QueryParameter parameter);

  Values elements_in(const Node& array) const;
  /// `cast` may be null.
  std::optional<DirectValue> literal_in(const Node& value, const syntax::TypeName* cast) const;
  /// Returns the type of a cast that changes no value that fits it.
  std::optional<rows::TypeId> cast_type_of(const syntax::TypeName& name) const;

  BlockScope scope_;
  const ExpressionContext& context_;
  std::size_t width_;
  const std::vector<QueryLiteral>& literals_;
  std::vector<QueryParameter> parameters_;
};

}  // namespace weir::sql
