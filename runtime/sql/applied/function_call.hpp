// A call of a table function, while it is bound. The function says which parameters it has, and asks for their values:
//
//   call.takes({"features", "label", "rate"});
//   const ColumnList features = call.columns("features");
//   const double rate = call.number("rate").value_or(0.01);
//   return call.apply({.name = "regression", ...});
//
// Arguments come by name, in any case, or in the order of the parameters. All functions throw SqlError. One thread.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/sql/apply.hpp>
#include <weir/sql/query_binder.hpp>

namespace weir::sql {

class FunctionCall {
 public:
  /// Binds the first table, its PARTITION BY and its ORDER BY. Borrows the binder and the words.
  FunctionCall(QueryBinder& binder, const syntax::From& from, const Block* outer);

  QueryBinder& binder() { return binder_; }
  /// In capitals.
  const std::string& name() const { return from_.call.text; }
  const Place& place() const { return from_.place; }
  /// Grows as values become columns, so ask anew after columns().
  const Relation& input() const { return *input_.relation; }
  /// Of PARTITION BY.
  const ColumnList& keys() const { return keys_; }
  bool is_ordered() const { return !from_.order_by.empty(); }

  /// The parameters behind the first table, in lower case. Call it first.
  void takes(const std::vector<std::string>& parameters);

  /// Null if it was not given. `MODEL m` is a Call "MODEL" with the model's path.
  const syntax::Expr* argument(const std::string& parameter) const;
  const syntax::Expr& required(const std::string& parameter) const;

  /// Of `DESCRIPTOR(a, b)`, which may also hold expressions. Required.
  ColumnList columns(const std::string& parameter);
  /// The same, with each value cast to the type that `wanted` says for it. That may throw SqlError.
  using WantedType = std::function<rows::DataType(std::size_t number, const Expression& value, const Place& place)>;
  ColumnList columns(const std::string& parameter, const WantedType& wanted);
  /// Of `TABLE u`; null if it was not given.
  RelationPtr table(const std::string& parameter);

  /// Constants; empty if not given.
  std::optional<Expression> constant(const std::string& parameter) const;
  std::optional<double> number(const std::string& parameter) const;
  std::optional<std::int64_t> integer(const std::string& parameter) const;
  std::optional<std::string> text(const std::string& parameter) const;
  std::optional<bool> flag(const std::string& parameter) const;

  /// The call's result, whose columns have the names by which they are called.
  RelationPtr apply(TableFunction function);

 private:
  void bind_partitions();
  ColumnList as_columns(const Expressions& values);
  /// Cast to `type`, if `fits`; otherwise the message says that it takes `what`.
  std::optional<rows::Datum> constant_as(const std::string& parameter, rows::TypeId type, bool (*fits)(const rows::DataType&),
                                         const char* what) const;

  QueryBinder& binder_;
  const syntax::From& from_;
  Block input_;
  ColumnList keys_;
  std::vector<std::string> key_names_;
  std::map<std::string, const syntax::Expr*> arguments_;
};

}  // namespace weir::sql
