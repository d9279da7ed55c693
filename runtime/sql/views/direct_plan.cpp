#include <weir/sql/direct_plan.hpp>

#include <algorithm>

#include <weir/rows/calls.hpp>
#include <weir/rows/simplify.hpp>
#include <weir/sql/column_predicate.hpp>
#include <weir/sql/missing_functions.hpp>
#include <weir/sql/postgres_calls.hpp>
#include <weir/sql/postgres_routine.hpp>
#include <weir/sql/postgres_types.hpp>
#include <weir/sql/query_parameters.hpp>
#include <weir/sql/select_binder.hpp>
#include <weir/sql/type_names.hpp>

namespace weir::sql {
namespace {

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

/// `(a, b) > (x, y)` is bound as `a > x OR (a = x AND b > y)`. Returns `a >= x AND (a > x OR b > y)`, whose first test can use an index,
/// or nullopt for a condition of another form.
std::optional<Expression> with_leading_bound(const Expression& condition) {
  if (!condition.is_call("OR") || condition.arguments().size() != 2) return std::nullopt;
  const Expression& strict = condition.argument(0);
  if (!strict.is_call("<") && !strict.is_call(">")) return std::nullopt;
  Expressions ties = rows::conjuncts_of(condition.argument(1));
  if (std::erase_if(ties, [&](const Expression& tie) { return tie.is_call("=") && tie.arguments() == strict.arguments(); }) == 0)
    return std::nullopt;
  const Expression bound = rows::make_call(strict.is_call("<") ? "<=" : ">=", strict.arguments(), strict.session());
  return rows::all_of({bound, rows::any_of({strict, rows::all_of(std::move(ties))})});
}

/// Each add_ function returns false if the tasks cannot do that part of the query.
class DirectPlanner {
 public:
  DirectPlanner(const syntax::Query& query, Block view, const DirectContext& context)
      : query_(query), context_(context), view_(std::move(view)), parameters_(context.binder, view_, context.literals) {}

  std::optional<DirectQuery> plan() && {
    const ScriptSettings& settings = context_.binder.settings();
    if (settings.dialect == Dialect::Postgres) plan_.postgres_zone = settings.time_zone;
    if (query_.limit) plan_.limit = parameters_.value_in(*query_.limit);
    if (query_.offset) plan_.offset = parameters_.value_in(*query_.offset);
    if ((query_.limit && !plan_.limit) || (query_.offset && !plan_.offset)) return std::nullopt;
    if (!(is_plain_count(query_) ? add_count(query_.items.front().value.arguments.front()) : add_outputs())) return std::nullopt;
    if (query_.where && !(depends_only_on_row(*query_.where) && add_filter(parameters_.bind(*query_.where)))) return std::nullopt;
    return DirectQuery{std::move(plan_), std::move(results_)};
  }

 private:
  using Test = rows::ColumnTest::Kind;
  using Node = syntax::Expr;

  /// The binder turns a function of no column, such as current_schema(), into a constant that may differ in the next query.
  bool depends_only_on_row(const Node& value) const {
    const auto is_name = [](const Node& part) { return part.kind == Node::Kind::Name; };
    return !any_part(value, [&](const Node& part) {
      if (is_subquery(part) || part.over || reads_session_or_catalog(part)) return true;
      if (part.kind == Node::Kind::Call && is_aggregate_or_window_function(part.text)) return true;
      if (part.is_call("ROW") || part.is_call("ARRAY")) return false;
      if (part.kind == Node::Kind::Call && !part.type && (!part.path.empty() || part.arguments.empty())) return !any_part(part, is_name);
      return is_name(part) && !view_.scope.find(part.path);
    });
  }

  bool add_count(const Node& counted) {
    if (counted.kind == Node::Kind::Star) return counted.path.empty();
    return depends_only_on_row(counted) && add_filter(rows::is_not_null(context_.binder.bind(counted, view_, "COUNT")));
  }

  bool add_outputs() {
    const auto is_reference = [](const Node& key) { return key.kind == Node::Kind::Name || key.kind == Node::Kind::Number; };
    if (!std::ranges::all_of(query_.order_by, is_reference, &syntax::SortKey::value)) return false;
    if (!std::ranges::all_of(query_.items, [&](const syntax::Item& item) { return depends_only_on_row(item.value); })) return false;
    const SelectBinder::Outputs outputs = SelectBinder(context_.binder, query_, nullptr).bind_outputs(view_);
    return outputs.relation == view_.relation && add_results(outputs.values) && add_order(outputs.sort_keys);
  }

  bool add_results(const Expressions& values) {
    results_ = mapped(values, [](const Expression& value) { return rows::simplify(value); });
    if (!std::ranges::equal(results_, context_.result, rows::same_values, &Expression::type, &rows::Field::type)) return false;
    for (const Expression& result : results_) {
      // A row that repeats a large value many times would take the task's memory.
      if (result.is_column() && std::ranges::count(plan_.columns, result.index()) < 2) plan_.columns.push_back(result.index());
      else plan_.computes = true;
    }
    return !results_.empty() && std::ranges::all_of(results_, &Expression::is_deterministic);
  }

  bool add_order(const Expressions& keys) {
    using Nulls = syntax::SortKey::Nulls;
    const auto order = plan_.postgres_zone ? in_postgres_order(query_.order_by) : query_.order_by;
    for (std::size_t i = 0; i < keys.size(); ++i) {
      if (!keys[i].is_column() || keys[i].type().is_nested()) return false;
      const bool nulls_last = order[i].nulls == Nulls::Unspecified ? order[i].descending : order[i].nulls == Nulls::Last;
      if (std::ranges::count(plan_.order, keys[i].index(), &DirectSortKey::column) == 0)
        plan_.order.push_back({keys[i].index(), order[i].descending, nulls_last});
    }
    return true;
  }

  bool add_filter(const Expression& condition) { return condition.is_true() || add_condition(condition); }

  bool add_condition(const Expression& condition) {
    if (!condition.is_call("AND") && !condition.is_call("OR")) return add_predicate(condition);
    if (const std::optional<Expression> bounded = with_leading_bound(condition)) return add_condition(*bounded);
    const Expressions& parts = condition.arguments();
    const Test kind = condition.is_call("OR") ? Test::AnyOf : Test::AllOf;
    plan_.tests.push_back({.kind = static_cast<std::uint32_t>(kind), .parts = static_cast<std::uint32_t>(parts.size())});
    return std::ranges::all_of(parts, [&](const Expression& part) { return add_condition(part); });
  }

  bool add_predicate(const Expression& condition) {
    const std::optional<ColumnPredicate> predicate = column_predicate_of(condition, view_.relation->width());
    if (!predicate) return false;
    DirectTest& test = plan_.tests.emplace_back(DirectTest{predicate->column, static_cast<std::uint32_t>(predicate->kind)});
    if (predicate->values.empty()) return true;
    const Expression& value = predicate->values.front();  // only the dialect's default escape of LIKE can follow a parameter
    if (const QueryParameter* parameter = parameters_.find(value)) {
      if (parameter->is_list && predicate->kind == Test::NotEqual) test.kind = static_cast<std::uint32_t>(Test::NotIn);
      test.values = parameter->values;
      return true;
    }
    test.values = {DirectValue{.boolean = value.is_true()}};
    return predicate->values.size() == 1 && (value.is_true() || value.is_false());
  }

  const syntax::Query& query_;
  const DirectContext& context_;
  Block view_;
  QueryParameters parameters_;
  DirectPlan plan_;
  Expressions results_;
};

}  // namespace

std::optional<DirectQuery> direct_query_of(const syntax::Query& query, const DirectContext& context) {
  if (!is_single_block(query) || !query.from) return std::nullopt;
  const syntax::From& from = *query.from;
  if (from.kind != syntax::From::Kind::Table || !from.hints.empty() || from.as_of) return std::nullopt;
  try {
    return DirectPlanner(query, context.binder.bind_table(from, nullptr), context).plan();
  } catch (const Failure&) {
    return std::nullopt;  // the query is valid only with constants in place of the parameters
  }
}

bool is_constant_query(const syntax::Query& query) {
  const auto is_literal = [](const syntax::Item& item) {
    return item.value.kind == syntax::Expr::Kind::Number || item.value.kind == syntax::Expr::Kind::Text;
  };
  return is_single_block(query) && !query.from && !query.where && !query.limit && !query.offset && query.order_by.empty() &&
         std::ranges::all_of(query.items, is_literal);
}

}  // namespace weir::sql
