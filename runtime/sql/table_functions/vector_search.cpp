#include <weir/sql/vector_search.hpp>

#include <algorithm>
#include <utility>

#include <weir/sql/calc.hpp>
#include <weir/sql/join_operators.hpp>
#include <weir/sql/server_call.hpp>

namespace weir::sql {
namespace {

constexpr std::int64_t kMaxTopK = 1000;  // the most rows that one scan of pgvector's HNSW index returns
/// A search costs the server far more than a lookup by key, so its requests are small.
constexpr LookupLimits kSearchLimits{.requests = 8, .rows_per_request = 16};

void require_vector(const rows::DataType& type, const Location& location) {
  if (type.id != rows::TypeId::Array || !type.element().is_number())
    throw SqlError(location, "VECTOR_SEARCH needs an ARRAY<FLOAT> or ARRAY<DOUBLE>, not " + to_text(type.or_null()));
}

const Scan& searched_scan(const FunctionCall& call) {
  const Scan* scan = scan_of_table(call.input());
  if (scan == nullptr || !scan->table().reading.has_vector_search)
    throw SqlError(sqlstate::kFeatureNotSupported, call.location(),
                   "this table does not support VECTOR_SEARCH; use a 'jdbc' table of PostgreSQL with pgvector");
  if (!calc_of_table(call.input()).condition.is_true() || !call.keys().empty())
    throw SqlError(call.location(), "the table of VECTOR_SEARCH cannot have WHERE or PARTITION BY; search a view in the database instead");
  return *scan;
}

/// Everything but the argument and the join type.
ServerCall plan_vector_search(FunctionCall& call, const std::string& searched_parameter) {
  const ColumnList searched = call.columns(searched_parameter);
  const Location& location = call.required(searched_parameter).location;
  const Scan& scan = searched_scan(call);
  const Expressions columns = calc_of_table(call.input()).results;
  const rows::FieldPath* path =
      searched.size() == 1 && columns[searched.front()].is_column() ? scan.path_of(columns[searched.front()].index()) : nullptr;
  if (path == nullptr || path->size() != 1) throw SqlError(location, "VECTOR_SEARCH searches exactly one physical column");
  require_vector(columns[searched.front()].type(), location);
  const std::int64_t top_k = call.integer("top_k").value_or(0);
  if (top_k < 1 || top_k > kMaxTopK)
    throw SqlError(call.required("top_k").location, "'top_k' must be between 1 and " + std::to_string(kMaxTopK));

  const rows::TableSpec& table = scan.table().table.connected.spec();
  ServerCall search{"vector search in " + table.name, scan.table().table, {*path, {}, static_cast<std::uint32_t>(top_k)}, 0, {}, {}};
  search.limits = kSearchLimits;
  for (std::uint32_t column = 0; column < scan.width(); ++column) {
    if (scan.path_of(column) == nullptr) throw SqlError(call.location(), "the table of VECTOR_SEARCH cannot have a computed event time");
    search.lookup.columns.push_back(*scan.path_of(column));
  }
  for (const NamedColumn* column : call.scope().star({})) {
    search.results.push_back(rows::substitute(column->value, columns));
    search.names.push_back(column->name);
  }
  std::string score = "score";
  for (int number = 0; std::ranges::count(search.names, score) > 0; ++number) score = "score" + std::to_string(number);
  search.names.push_back(score);
  search.results.push_back(Expression::column(static_cast<std::uint32_t>(scan.width()), rows::DataType::of(rows::TypeId::Double)));
  search.lookup.columns.push_back({static_cast<std::uint32_t>(table.columns.size())});
  return search;
}

}  // namespace

bool is_vector_search(const syntax::From& from) { return from.kind == syntax::From::Kind::Apply && from.call.text == "VECTOR_SEARCH"; }

Block bind_vector_search(QueryBinder& binder, const syntax::From& from, Block left, const syntax::From* join) {
  FunctionCall call(binder, from, nullptr);
  std::string searched = "column_to_search";
  std::string queried = "column_to_query";
  call.takes({searched, queried, "top_k", "config"});
  if (call.required(queried).is_call("DESCRIPTOR")) std::swap(searched, queried);  // the order in Flink's manual
  if (!runtime_config_of(call).empty())
    binder.notice(call.required("config").location,
                  "CONFIG is ignored: a vector search is always asynchronous and keeps the order of rows");
  ServerCall search = plan_vector_search(call, searched);

  const syntax::Expr& query = call.required(queried);
  const Expression vector = binder.bind(query, left, "VECTOR_SEARCH");
  require_vector(vector.type(), query.location);
  const rows::DataType floats = rows::DataType::array(rows::DataType::of(rows::TypeId::Float));
  const Extended input = extended(left.relation, {bind_cast(vector, floats, query.location, binder.context())}, from.location);
  search.argument = input.columns.front();
  if (join != nullptr && join->join == syntax::JoinKind::Left) search.join = rows::JoinType::Left;

  Expressions values;
  for (const Expression& result : search.results)
    values.push_back(Expression::column(static_cast<std::uint32_t>(values.size()), result.type()));
  left.relation = call_server(input.relation, search, from.location);
  left.scope = Scope::joined(left.scope, QueryBinder::scope_of(from, values, search.names), input.relation->width(),
                             left.relation->columns(), from.location);
  if (join == nullptr || !join->on) return left;
  const Expression condition = binder.bind_condition(*join->on, left, "ON");
  if (search.join == rows::JoinType::Left && !condition.is_true())
    throw SqlError(join->on->location, "a LEFT JOIN with VECTOR_SEARCH must have the condition ON TRUE");
  left.relation = filtered(left.relation, condition, join->on->location);
  return left;
}

}  // namespace weir::sql
