#include <weir/sql/direct_plan.hpp>

#include <algorithm>
#include <span>

namespace weir::sql {
namespace {

bool is_single_block(const syntax::Query& query) {
  return query.kind == syntax::Query::Kind::Select && query.with.empty() && query.hints.empty() && !query.distinct &&
         query.group_by.empty() && !query.having && !query.qualify && query.order_by.empty() && !query.offset;
}

bool is_count_of_rows(const syntax::Expr& value) {
  if (!value.is_call("COUNT") || value.distinct || value.filter || value.over || value.arguments.size() != 1) return false;
  const syntax::Expr& counted = value.arguments.front();
  return counted.kind == syntax::Expr::Kind::Number || (counted.kind == syntax::Expr::Kind::Star && counted.path.empty());
}

/// Returns the type of a cast that changes no value that fits it.
std::optional<rows::TypeId> lossless_cast_type(const syntax::TypeName& type) {
  using enum rows::TypeId;
  if (!type.numbers.empty() && (type.name != "TIMESTAMP" || type.numbers.front() < 6)) return std::nullopt;
  constexpr std::pair<std::string_view, rows::TypeId> kTypes[] = {
      {"SMALLINT", SmallInt}, {"INT", Int},       {"BIGINT", BigInt},       {"STRING", VarChar}, {"DATE", Date},
      {"VARCHAR", VarChar},   {"DOUBLE", Double}, {"TIMESTAMP", Timestamp}, {"BOOLEAN", Boolean}};
  for (const auto& [name, id] : kTypes) {
    if (name == type.name) return id;
  }
  return std::nullopt;
}

/// Each add_ function returns false if the expression has another form.
class DirectPlanner {
 public:
  DirectPlanner(const rows::Fields& view, const std::vector<QueryLiteral>& literals) : view_(view), literals_(literals) {}

  std::optional<DirectPlan> plan(const syntax::Query& query) && {
    const bool counts = query.items.size() == 1 && is_count_of_rows(query.items.front().value) && !query.limit;
    if (!counts && !std::ranges::all_of(query.items, [&](const syntax::Item& item) { return add_item(item.value); })) return std::nullopt;
    if (query.items.empty() || (query.where && !add_condition(*query.where))) return std::nullopt;
    // A row that repeats a large value many times would take the task's memory.
    if (std::ranges::any_of(plan_.columns, [&](std::uint32_t column) { return std::ranges::count(plan_.columns, column) > 2; }))
      return std::nullopt;
    if (query.limit) plan_.limit = value_in(*query.limit);
    if (query.limit && !plan_.limit) return std::nullopt;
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

  std::optional<DirectValue> value_in(const Node& value) const {
    if (value.kind == Node::Kind::Boolean) return DirectValue{.boolean = value.text == "TRUE"};
    const Node& inner = value.is_call("CAST") ? value.arguments.front() : value;
    const auto cast = value.type ? lossless_cast_type(*value.type) : rows::TypeId::Null;
    const auto literal = std::ranges::lower_bound(literals_, inner.location.end, {}, &QueryLiteral::end);
    if (!cast || !inner.arguments.empty() || literal == literals_.end() || literal->end != inner.location.end) return std::nullopt;
    const bool is_typed = value.kind == Node::Kind::Typed && value.text == literal->text;
    if (inner.kind == Node::Kind::Name || (!is_typed && literal->begin != inner.location.begin)) return std::nullopt;
    return DirectValue{static_cast<std::uint32_t>(literal - literals_.begin()), static_cast<std::uint32_t>(*cast)};
  }

  bool add_item(const Node& value) {
    if (value.kind == Node::Kind::Star) {
      for (std::uint32_t i = 0; i < view_.size(); ++i) plan_.columns.push_back(i);
      return names_view(value.path);
    }
    const auto column = column_in(value);
    if (column) plan_.columns.push_back(*column);
    return column.has_value();
  }

  bool add_test(const Node& tested, Test kind, std::span<const Node> values) {
    const auto column = column_in(tested);
    if (!column || view_[*column].type.is_nested()) return false;
    DirectTest test{*column, static_cast<std::uint32_t>(kind)};
    for (const Node& written : values) {
      const std::optional<DirectValue> value = value_in(written);
      if (!value) return false;
      test.values.push_back(*value);
    }
    plan_.tests.push_back(std::move(test));
    return true;
  }

  bool add_condition(const Node& condition) {
    const std::span<const Node> operands = condition.arguments;
    const Node yes{.kind = Node::Kind::Boolean, .text = "TRUE"};
    if (condition.kind != Node::Kind::Call) return add_test(condition, Test::In, {&yes, 1});
    if (condition.is_call("AND")) return std::ranges::all_of(operands, [&](const Node& part) { return add_condition(part); });
    if (condition.is_call("IS NULL")) return add_test(operands[0], Test::IsNull, {});
    if (condition.is_call("NOT") && operands[0].is_call("IS NULL")) return add_test(operands[0].arguments[0], Test::IsNotNull, {});
    if (condition.is_call("NOT")) return add_test(operands[0], Test::NotEqual, {&yes, 1});
    if (condition.is_call("IN")) return add_test(operands[0], Test::In, operands.subspan(1));
    if (condition.is_call("BETWEEN"))
      return add_test(operands[0], Test::AtLeast, operands.subspan(1, 1)) && add_test(operands[0], Test::AtMost, operands.last(1));
    const std::optional<Test> kind = rows::comparison_test(condition.text);
    return kind && (add_test(operands[0], *kind, operands.last(1)) || add_test(operands[1], rows::mirrored(*kind), operands.first(1)));
  }

  const rows::Fields& view_;
  const std::vector<QueryLiteral>& literals_;
  DirectPlan plan_;
};

}  // namespace

std::optional<DirectPlan> direct_plan_of(const syntax::Query& query, const rows::Fields& view, const std::vector<QueryLiteral>& literals) {
  if (!is_single_block(query) || !query.from) return std::nullopt;
  const syntax::From& from = *query.from;
  if (from.kind != syntax::From::Kind::Table || !from.column_aliases.empty() || !from.hints.empty() || from.as_of) return std::nullopt;
  return DirectPlanner(view, literals).plan(query);
}

bool is_constant_query(const syntax::Query& query) {
  const auto is_literal = [](const syntax::Item& item) {
    return item.value.kind == syntax::Expr::Kind::Number || item.value.kind == syntax::Expr::Kind::Text;
  };
  return is_single_block(query) && !query.from && !query.where && !query.limit && std::ranges::all_of(query.items, is_literal);
}

}  // namespace weir::sql
