#include <weir/sql/recursive_query.hpp>

#include <unordered_set>

#include <weir/base/clock.hpp>
#include <weir/rows/packed_rows.hpp>
#include <weir/sql/calc.hpp>
#include <weir/sql/job_planner.hpp>
#include <weir/sql/postgres_functions.hpp>
#include <weir/sql/postgres_keys.hpp>
#include <weir/sql/postgres_routine.hpp>
#include <weir/sql/values.hpp>
#include <weir/tables/table_nodes.hpp>
#include <weir/testing/plan_runner.hpp>

namespace weir::sql {
namespace {

using BatchConsumer = std::function<void(rows::RowBatch&)>;

class IterationSink final : public rows::TableConnector {
 public:
  explicit IterationSink(const BatchConsumer& consume) : consume_(consume) {}

  rows::SinkProperties writing(const rows::TableSpec& /*table*/) const override { return {.only_final = true}; }
  GraphNode sink(const rows::TableSpec& /*table*/, const rows::WritePlan& plan) const override {
    return rows::sink_node(plan.name, [&consume = consume_] { return std::make_unique<Writer>(consume); });
  }

 private:
  struct Writer final : rows::RowWriter {
    explicit Writer(const BatchConsumer& consumer) : consume(consumer) {}
    void write(rows::RowBatch& batch) override { consume(batch); }
    const BatchConsumer& consume;
  };

  const BatchConsumer& consume_;
};

void run_iteration(const RelationPtr& relation, const ScriptSettings& settings, const BatchConsumer& consume) {
  JobPlanner planner(rows::TableConnectors{{{"print", std::make_shared<IterationSink>(consume)}}});
  planner.add_printed(relation, settings);
  JobGraph graph = planner.plan().graph;
  graph.name = "query";
  testing::PlanRunner runner(std::move(graph), {}, 0, nullptr, CreditOptions{.first_batch = CreditOptions().batch_records});
  runner.hold_clock(SystemClock().now());
  runner.run([] { return false; });
}

bool reads_name(const syntax::From& from, const std::string& name) {
  if (from.query && from.query->from) return reads_name(*from.query->from, name);
  return (from.path.size() == 1 && equal_but_for_case(from.path[0].text, name)) ||
         std::ranges::any_of(from.inputs, [&](const syntax::From& input) { return reads_name(input, name); });
}

/// A column's type must hold the values of all iterations, so a string or a decimal loses its declared length.
rows::DataType unconstrained(rows::DataType type) {
  if (type.is_text() || type.is_timestamp() || type.id == rows::TypeId::Decimal) return data_type_of(postgres_oid(type));
  for (rows::Field& field : type.fields) field.type = unconstrained(field.type);
  return type.or_null();
}

RelationPtr in_column_types(const RelationPtr& rows, const rows::Fields& fields, const ExpressionContext& context) {
  Expressions values = rows->all_columns();
  if (values.size() != fields.size())
    throw SqlError(sqlstate::kSyntaxError, rows->location(), "the inputs of UNION must have the same number of columns");
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (postgres_common_type(fields[i].type, values[i].type()).value_or(values[i].type()).id != fields[i].type.id)
      throw SqlError(sqlstate::kDatatypeMismatch, rows->location(),
                     "cast the column '" + fields[i].name + "' to " + postgres_type_text(postgres_oid(values[i].type())) +
                         " in the non-recursive term");
    values[i] = bind_cast(values[i], fields[i].type, rows->location(), context);
  }
  return projected(rows, std::move(values), {}, rows->location());
}

}  // namespace

bool is_recursive(const syntax::NamedQuery& named) {
  if (!named.recursive || named.query->kind != syntax::Query::Kind::Union) return false;
  const std::optional<syntax::From>& from = named.query->inputs.back().from;
  return from && reads_name(*from, named.name.text);
}

RelationPtr evaluate_recursion(QueryBinder& binder, const syntax::NamedQuery& named, const RelationPtr& start,
                               const std::function<RelationPtr(RelationPtr)>& bind_step) {
  binder.context().postgres->require_session("a recursive query");
  const rows::Fields fields = unconstrained(rows::DataType::row(start->fields())).fields;
  if (!named.query->all) warn_of_textual_equality(fields, "a recursive UNION", named.name.location, binder.context());
  std::vector<Expressions> all;
  std::vector<Expressions> latest;
  std::unordered_set<std::string> seen;
  const BatchConsumer collect = [&](rows::RowBatch& batch) {
    for (std::size_t row = 0; row < batch.size(); ++row) {
      std::string packed;
      Expressions values;
      for (std::size_t i = 0; i < fields.size(); ++i) {
        rows::pack_value(batch.column(i), row, packed);
        values.push_back(Expression::constant(rows::Datum::at(batch.column(i), row), fields[i].type));
      }
      if (named.query->all || seen.insert(std::move(packed)).second) latest.push_back(all.emplace_back(std::move(values)));
    }
  };
  RelationPtr next = start;
  do {
    latest.clear();
    if (!binder.context().postgres->only_describes)
      run_iteration(in_column_types(next, fields, binder.context()), binder.settings(), collect);
    next = bind_step(listed_values(fields, latest, named.name.location));
  } while (!latest.empty());
  return listed_values(fields, std::move(all), named.name.location);
}

std::optional<Expression> CorrelatedRecursion::deferred(const syntax::Expr& subquery, const ExpressionContext& context) const {
  const std::vector<syntax::Item>& items = subquery.query->items;
  if (subquery.kind != syntax::Expr::Kind::Subquery || items.size() != 1 || items[0].value.kind != syntax::Expr::Kind::Name)
    return std::nullopt;
  const std::optional<Scope::Found> found = columns_.find(items[0].value.path);
  if (!found) return std::nullopt;
  return of_postgres::expand("$fail(a, b)", {rows::null_of(found->column->value.type()), rows::text_of(message())}, context);
}

}  // namespace weir::sql
