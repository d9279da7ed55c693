#include <weir/sql/direct_plan.hpp>

#include <algorithm>
#include <span>

#include <weir/base/parse_whole.hpp>
#include <weir/sql/block_scope.hpp>
#include <weir/sql/missing_functions.hpp>
#include <weir/sql/postgres_calls.hpp>
#include <weir/sql/postgres_routine.hpp>
#include <weir/sql/postgres_types.hpp>
#include <weir/sql/type_names.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kMostComparedColumns = 32;  // of a row; each adds a level to the tests

bool is_single_block(const syntax::Query& query) {
  return query.kind == syntax::Query::Kind::Select && query.with.empty() && query.hints.empty() && !query.distinct &&
         query.group_by.empty() && !query.having && !query.qualify;
}

bool is_plain_count(const syntax::Query& query) {
  if (query.items.size() != 1 || query.limit || query.offset || !query.order_by.empty()) return false;
  const syntax::Expr& value = query.items.front().value;
  return value.is_call("COUNT") && !value.distinct && !value.filter && !value.over && value.arguments.size() == 1;
}

bool reads_session_or_catalog(const syntax::Expr& call) {
  if (call.kind != syntax::Expr::Kind::Call) return false;
  if (call.type) return is_object_reference(type_of(call.type->name == "ARRAY" ? call.type->children.front() : *call.type));
  return std::ranges::any_of(of_postgres::catalog_routines(), [&](const of_postgres::Routine& routine) {
    return std::ranges::any_of(of_postgres::words_in(routine.names),
                               [&](std::string_view name) { return equal_but_for_case(name, call.text); });
  });
}

/// Each add_ function returns false if the expression has another form.
class DirectPlanner {
 public:
  explicit DirectPlanner(const DirectContext& context)
      : context_(context), view_(context.view), plan_{.postgres_zone = context.postgres_zone} {}

  std::optional<DirectPlan> plan(const syntax::Query& query) && {
    if (!(is_plain_count(query) ? add_count(query.items.front().value.arguments.front()) : add_items(query.items))) return std::nullopt;
    if (query.where && !add_condition(*query.where)) return std::nullopt;
    for (const syntax::SortKey& key : plan_.postgres_zone ? in_postgres_order(query.order_by) : query.order_by) {
      if (!add_sort_key(key)) return std::nullopt;
    }
    if (query.limit) plan_.limit = value_in(*query.limit);
    if (query.offset) plan_.offset = value_in(*query.offset);
    if ((query.limit && !plan_.limit) || (query.offset && !plan_.offset)) return std::nullopt;
    return std::move(plan_);
  }

 private:
  using Test = rows::ColumnTest::Kind;
  using Node = syntax::Expr;

  rows::ColumnList columns_named(const syntax::Name& name) const {
    rows::ColumnList found;
    for (std::uint32_t i = 0; i < view_.size(); ++i) {
      if (equal_but_for_case(view_[i].name, name.text)) found.push_back(i);
    }
    return found;
  }

  /// A qualifier that names a column may select a field of a ROW.
  bool names_view(std::span<const syntax::Name> qualifiers) const {
    return std::ranges::all_of(qualifiers, [&](const syntax::Name& name) { return columns_named(name).empty(); });
  }

  std::optional<std::uint32_t> column_in(const Node& value) const {
    if (value.kind != Node::Kind::Name || !names_view(std::span(value.path).first(value.path.size() - 1))) return std::nullopt;
    const rows::ColumnList found = columns_named(value.path.back());
    return found.size() == 1 ? std::optional(found.front()) : std::nullopt;
  }

  /// Django casts a string column to text.
  std::optional<std::uint32_t> tested_column_in(const Node& value) const {
    const bool is_cast = value.is_call("CAST") && value.type->numbers.empty() && cast_type_of(*value.type) == rows::TypeId::VarChar;
    const auto column = column_in(is_cast ? value.arguments.front() : value);
    if (!column || view_[*column].type.is_nested() || (is_cast && view_[*column].type.id != rows::TypeId::VarChar)) return std::nullopt;
    return column;
  }

  /// Returns the type of a cast that changes no value that fits it.
  std::optional<rows::TypeId> cast_type_of(const syntax::TypeName& name) const {
    using enum rows::TypeId;
    const rows::DataType type = type_of(name);
    const bool is_known = type.is_integer() || type.id == VarChar || type.id == Date || type.id == Double || type.id == Boolean ||
                          (type.is_timestamp() && type.precision >= 6) || (type.id == Decimal && plan_.postgres_zone);
    return is_known && !is_tagged(type) ? std::optional(type.id) : std::nullopt;
  }

  /// `cast` may be null.
  std::optional<DirectValue> literal_in(const Node& value, const syntax::TypeName* cast) const {
    const auto type = cast != nullptr ? cast_type_of(*cast) : rows::TypeId::Null;
    const std::vector<QueryLiteral>& literals = context_.literals;
    if (value.location.script == nullptr) return std::nullopt;
    const std::string_view written =
        std::string_view(value.location.script->text())
            .substr(value.location.begin, value.location.end - value.location.begin);  // JDBC puts literals in parentheses
    const std::size_t begin = value.location.begin + written.find_first_not_of('(');
    const std::size_t end = value.location.begin + written.find_last_not_of(')') + 1;
    const auto literal = std::ranges::lower_bound(literals, end, {}, &QueryLiteral::end);
    if (!type || !value.arguments.empty() || literal == literals.end() || literal->end != end) return std::nullopt;
    const bool is_typed = value.kind == Node::Kind::Typed && value.type.get() == cast && value.text == literal->text;
    if (value.kind == Node::Kind::Name || (!is_typed && literal->begin != begin)) return std::nullopt;
    DirectValue found{static_cast<std::uint32_t>(literal - literals.begin()), static_cast<std::uint32_t>(*type)};
    if (cast != nullptr) found.cast_numbers = cast->numbers;
    return found;
  }

  std::optional<DirectValue> value_in(const Node& value) const {
    if (value.kind == Node::Kind::Boolean) return DirectValue{.boolean = value.text == "TRUE"};
    return literal_in(value.is_call("CAST") ? value.arguments.front() : value, value.type.get());
  }

  /// The binder turns a function of no column, such as current_schema(), into a constant that may differ in the next query.
  bool depends_only_on_row(const Node& value) const {
    const auto is_name = [](const Node& part) { return part.kind == Node::Kind::Name; };
    return !any_part(value, [&](const Node& part) {
      if (is_subquery(part) || part.over || reads_session_or_catalog(part)) return true;
      if (part.kind == Node::Kind::Call && is_aggregate_or_window_function(part.text)) return true;
      if (part.kind == Node::Kind::Call && !part.type && (!part.path.empty() || part.arguments.empty())) return !any_part(part, is_name);
      return is_name(part) && !column_in(part);
    });
  }

  bool add_count(const Node& counted) {
    return counted.kind == Node::Kind::Number || (counted.kind == Node::Kind::Star && counted.path.empty()) ||
           add_test(counted, Test::IsNotNull, {});
  }

  bool add_items(const std::vector<syntax::Item>& items) {
    for (const syntax::Item& item : items) {
      const bool is_star = item.value.kind == Node::Kind::Star;
      if (is_star ? !names_view(item.value.path) : !depends_only_on_row(item.value)) return false;
      for (std::uint32_t i = 0; is_star && i < view_.size(); ++i) selected_.emplace_back(i);
      if (!is_star) selected_.push_back(column_in(item.value));
    }
    if (selected_.empty() || selected_.size() != context_.result.size()) return false;
    for (std::size_t i = 0; i < selected_.size() && !plan_.computes; ++i) {
      const std::optional<std::uint32_t> column = selected_[i];
      // A row that repeats a large value many times would take the task's memory.
      if (column && rows::same_values(view_[*column].type, context_.result[i].type) && std::ranges::count(plan_.columns, *column) < 2)
        plan_.columns.push_back(*column);
      else plan_.computes = true;
    }
    return true;
  }

  /// A name that could mean different columns of the view and of the result is left to the planner.
  std::optional<std::uint32_t> sort_column_in(const Node& value) const {
    if (value.kind == Node::Kind::Number) {
      const std::size_t index = parse_whole<std::size_t>(value.text).value_or(0) - 1;
      return index < selected_.size() ? selected_[index] : std::nullopt;
    }
    std::optional<std::uint32_t> column = column_in(value);
    for (std::size_t i = 0; value.kind == Node::Kind::Name && value.path.size() == 1 && i < selected_.size(); ++i) {
      if (!equal_but_for_case(context_.result[i].name, value.path.front().text)) continue;
      if (!selected_[i] || (column != selected_[i] && (column || !columns_named(value.path.front()).empty()))) return std::nullopt;
      column = selected_[i];
    }
    return column;
  }

  bool add_sort_key(const syntax::SortKey& key) {
    using Nulls = syntax::SortKey::Nulls;
    const std::optional<std::uint32_t> column = sort_column_in(key.value);
    if (!column || view_[*column].type.is_nested()) return false;
    if (std::ranges::count(plan_.order, *column, &DirectSortKey::column) == 0)
      plan_.order.push_back({*column, key.descending, key.nulls == Nulls::Unspecified ? key.descending : key.nulls == Nulls::Last});
    return true;
  }

  void begin_group(Test kind, std::size_t parts) {
    plan_.tests.push_back({.kind = static_cast<std::uint32_t>(kind), .parts = static_cast<std::uint32_t>(parts)});
  }

  bool add_value(std::optional<DirectValue> value) {
    if (!value) return false;
    plan_.tests.back().values.push_back(*std::move(value));
    return true;
  }

  bool add_test(const Node& tested, Test kind, std::span<const Node> values) {
    const auto column = tested_column_in(tested);
    if (!column) return false;
    if (plan_.postgres_zone && view_[*column].type.is_real()) kind = rows::with_nan_last(kind);
    plan_.tests.push_back({*column, static_cast<std::uint32_t>(kind)});
    return std::ranges::all_of(values, [&](const Node& value) { return add_value(value_in(value)); });
  }

  bool add_array_test(const Node& tested, Test kind, const Node& array) {
    if (array.is_call("ARRAY")) return add_test(tested, kind, array.arguments);
    const bool is_cast = array.is_call("CAST") && array.type->name == "ARRAY";
    const Node& inner = is_cast ? array.arguments.front() : array;
    const syntax::TypeName* cast = is_cast ? &array.type->children.front() : nullptr;
    if (!add_test(tested, kind, {})) return false;
    if (inner.is_call("ARRAY"))
      return std::ranges::all_of(inner.arguments, [&](const Node& element) { return add_value(literal_in(element, cast)); });
    std::optional<DirectValue> value = literal_in(inner, cast);
    if (value) value->is_array = true;
    return add_value(std::move(value));
  }

  /// `(a, b) > (x, y)` becomes `a >= x AND (a > x OR b > y)`, whose first test can use an index.
  bool add_row_test(std::span<const Node> tested, Test kind, std::span<const Node> values) {
    if (tested.size() == 1) return add_test(tested.front(), kind, values);
    const bool is_less = kind == Test::Less || kind == Test::AtMost;
    begin_group(Test::AllOf, 2);
    if (kind == Test::In)
      return add_test(tested.front(), kind, values.first(1)) && add_row_test(tested.subspan(1), kind, values.subspan(1));
    if (kind == Test::NotEqual || !plan_.postgres_zone ||
        !add_test(tested.front(), is_less ? Test::AtMost : Test::AtLeast, values.first(1)))
      return false;
    begin_group(Test::AnyOf, 2);
    return add_test(tested.front(), is_less ? Test::Less : Test::Greater, values.first(1)) &&
           add_row_test(tested.subspan(1), kind, values.subspan(1));
  }

  bool add_comparison(const Node& tested, Test kind, std::span<const Node> values) {
    if (!tested.is_call("ROW")) return add_test(tested, kind, values);
    if (tested.arguments.empty() || tested.arguments.size() > kMostComparedColumns) return false;
    if (values.size() > 1) begin_group(Test::AnyOf, values.size());
    return std::ranges::all_of(values, [&](const Node& row) {
      return row.is_call("ROW") && row.arguments.size() == tested.arguments.size() && add_row_test(tested.arguments, kind, row.arguments);
    });
  }

  bool add_truth_test(const Node& tested, Test kind) { return add_test(tested, kind, {}) && add_value(DirectValue{.boolean = true}); }

  bool add_negation(const Node& condition) {
    const std::span<const Node> operands = condition.arguments;
    if (condition.is_call("IS NULL")) return add_test(operands[0], Test::IsNotNull, {});
    if (condition.is_call("IN")) return add_test(operands[0], Test::NotIn, operands.subspan(1));
    if (condition.is_call("=")) return add_test(operands[0], Test::NotEqual, operands.last(1));
    if (condition.is_call("LIKE")) return operands.size() == 2 && add_test(operands[0], Test::NotLike, operands.last(1));
    return add_truth_test(condition, Test::NotEqual);
  }

  bool add_condition(const Node& condition) {
    const std::span<const Node> operands = condition.arguments;
    if (condition.kind != Node::Kind::Call) return add_truth_test(condition, Test::In);
    if (condition.is_call("AND") || condition.is_call("OR")) {
      begin_group(condition.is_call("OR") ? Test::AnyOf : Test::AllOf, operands.size());
      return std::ranges::all_of(operands, [&](const Node& part) { return add_condition(part); });
    }
    if (condition.is_call("NOT")) return add_negation(operands[0]);
    if (condition.is_call("IS NULL")) return add_test(operands[0], Test::IsNull, {});
    if (condition.is_call("IS TRUE")) return add_truth_test(operands[0], Test::In);
    if (condition.is_call("IS FALSE")) return add_truth_test(operands[0], Test::NotEqual);
    if (condition.is_call("IN")) return add_comparison(operands[0], Test::In, operands.subspan(1));
    if (condition.is_call("= ANY")) return add_array_test(operands[0], Test::In, operands[1]);
    if (condition.is_call("<> ALL")) return add_array_test(operands[0], Test::NotIn, operands[1]);
    if (condition.is_call("LIKE")) return operands.size() == 2 && add_test(operands[0], Test::Like, operands.last(1));
    if (condition.is_call("BETWEEN")) {
      begin_group(Test::AllOf, 2);
      return add_test(operands[0], Test::AtLeast, operands.subspan(1, 1)) && add_test(operands[0], Test::AtMost, operands.last(1));
    }
    const std::optional<Test> kind = rows::comparison_test(condition.text);
    if (kind && tested_column_in(operands[1])) return add_test(operands[1], rows::mirrored(*kind), operands.first(1));
    return kind && add_comparison(operands[0], *kind, operands.last(1));
  }

  const DirectContext& context_;
  const rows::Fields& view_;
  std::vector<std::optional<std::uint32_t>> selected_;  // for each column of the result, the view's column if it is one
  DirectPlan plan_;
};

}  // namespace

std::optional<DirectPlan> direct_plan_of(const syntax::Query& query, const DirectContext& context) {
  if (!is_single_block(query) || !query.from) return std::nullopt;
  const syntax::From& from = *query.from;
  if (from.kind != syntax::From::Kind::Table || !from.column_aliases.empty() || !from.hints.empty() || from.as_of) return std::nullopt;
  return DirectPlanner(context).plan(query);
}

bool is_constant_query(const syntax::Query& query) {
  const auto is_literal = [](const syntax::Item& item) {
    return item.value.kind == syntax::Expr::Kind::Number || item.value.kind == syntax::Expr::Kind::Text;
  };
  return is_single_block(query) && !query.from && !query.where && !query.limit && !query.offset && query.order_by.empty() &&
         std::ranges::all_of(query.items, is_literal);
}

}  // namespace weir::sql
