#include <weir/sql/postgres_rewrites.hpp>

#include <algorithm>
#include <array>
#include <utility>

#include <weir/encoding/ascii.hpp>
#include <weir/sql/grammar.hpp>
#include <weir/sql/postgres_calls.hpp>
#include <weir/sql/postgres_types.hpp>
#include <weir/sql/select_syntax.hpp>
#include <weir/sql/type_names.hpp>

namespace weir::sql::syntax {
namespace {

constexpr std::string_view kUnnamedColumn = "?column?";
constexpr std::string_view kSetReturningFunctions =
    " GENERATE_SERIES GENERATE_SUBSCRIPTS REGEXP_SPLIT_TO_TABLE STRING_TO_TABLE JSON_ARRAY_ELEMENTS JSONB_ARRAY_ELEMENTS"
    " JSON_ARRAY_ELEMENTS_TEXT JSONB_ARRAY_ELEMENTS_TEXT _PG_EXPANDARRAY PG_PARTITION_ANCESTORS REGEXP_MATCHES"
    " JSON_EACH JSONB_EACH JSON_EACH_TEXT JSONB_EACH_TEXT JSON_OBJECT_KEYS JSONB_OBJECT_KEYS ";
constexpr std::string_view kRegressionFunctions = " CORR COVAR_POP COVAR_SAMP REGR_COUNT REGR_SLOPE REGR_INTERCEPT REGR_R2 ";

bool calls_one_of(const Expr& call, std::string_view names) { return names.find(' ' + call.text + ' ') != std::string_view::npos; }

Expr wrapped(std::string_view function, Expr call) {
  Expr outer{.kind = Expr::Kind::Call, .location = call.location, .text = std::string(function), .path = call.path};
  outer.arguments.push_back(std::move(call));
  return outer;
}

void require_arguments(const Expr& call, std::size_t count) {
  if (call.arguments.size() != count)
    throw SqlError(sqlstate::kUndefinedFunction, call.location,
                   call.text + " takes " + std::to_string(count) + (count == 1 ? " argument" : " arguments"));
}

/// Rewrites an aggregate of one argument to a function of the sorted array of its values.
Expr over_sorted_array(Expr call, std::vector<SortKey> order) {
  const std::string function = '$' + std::exchange(call.text, "ARRAY_AGG");
  if (order.empty()) return wrapped(function, std::move(call));
  Expr& row = call.arguments.front();
  row = operation("ROW", call.location, std::move(row));
  std::string directions;
  for (SortKey& key : in_postgres_order(std::move(order))) {
    directions += {key.descending ? 'd' : 'a', key.nulls == SortKey::Nulls::First ? 'f' : 'l'};
    row.arguments.push_back(operation("$SORT_KEY", call.location, std::move(key.value)));
  }
  Expr sorted = wrapped("$SORTED", std::move(call));
  sorted.arguments.push_back(symbol(directions, sorted.location));
  return wrapped(function, std::move(sorted));
}

Expr collecting_aggregate(TokenCursor& cursor, Expr call, std::vector<SortKey> order) {
  const bool of_numbers = calls_one_of(call, kRegressionFunctions);
  const bool has_pairs = of_numbers || call.text == "STRING_AGG" || call.text.ends_with("OBJECT_AGG");
  require_arguments(call, has_pairs ? 2 : 1);
  if (call.distinct && order.empty()) {
    cursor.count_copies(call.arguments[0], 1);
    order.push_back({call.arguments[0]});
  }
  if (of_numbers || call.text == "STRING_AGG") {
    for (Expr& argument : call.arguments) argument = cast_of(std::move(argument), type_name_of(of_numbers ? oids::kFloat8 : oids::kText));
  }
  if (has_pairs) call.arguments = {operation("ROW", call.location, std::move(call.arguments[0]), std::move(call.arguments[1]))};
  return over_sorted_array(std::move(call), std::move(order));
}

Expr ordered_set_aggregate(TokenCursor& cursor, Expr call, std::vector<SortKey> order) {
  if (order.size() != 1) throw SqlError(call.location, call.text + " needs WITHIN GROUP (ORDER BY one expression)");
  require_arguments(call, call.text == "MODE" ? 0 : 1);
  cursor.count_copies(order[0].value, 2);
  std::vector<Expr> fraction = std::exchange(call.arguments, {order[0].value});
  const Expr is_known = operation("NOT", call.location, operation("IS NULL", call.location, order[0].value));
  call.filter = std::make_shared<const Expr>(call.filter ? operation("AND", call.location, *call.filter, is_known) : is_known);
  Expr result = over_sorted_array(std::move(call), std::move(order));
  std::ranges::move(fraction, std::back_inserter(result.arguments));
  return result;
}

Expr nth_of_frame(Expr call) {
  require_arguments(call, 2);
  Expr position = std::move(call.arguments.back());
  call.arguments.pop_back();
  Expr result = over_sorted_array(std::move(call), {});
  result.arguments.push_back(std::move(position));
  return result;
}

void order_interval_arguments(Expr& call) {
  constexpr std::array<std::string_view, 7> kNames = {"years", "months", "weeks", "days", "hours", "mins", "secs"};
  std::size_t position = 0;
  for (Expr& argument : std::exchange(call.arguments, std::vector(kNames.size(), number_of(0, call.location)))) {
    const std::string label = ascii::lowercase(std::exchange(argument.label, {}).text);
    const std::size_t index = label.empty() ? position++ : static_cast<std::size_t>(std::ranges::find(kNames, label) - kNames.begin());
    if (index >= kNames.size())
      throw SqlError(sqlstate::kUndefinedFunction, argument.location,
                     "make_interval takes years, months, weeks, days, hours, mins and secs");
    call.arguments[index] = std::move(argument);
  }
}

/// A string literal and a parameter are never nested arrays, and must stay untyped.
void flatten_arguments(Expr& unnest) {
  for (Expr& array : unnest.arguments) {
    const Location location = array.location;
    if (array.kind != Expr::Kind::Text && array.kind != Expr::Kind::Parameter) array = operation("$FLAT", location, std::move(array));
  }
}

std::string column_name_of(const Item& item) { return item.alias.text.empty() ? postgres_column_name(item.value) : item.alias.text; }

/// The name of a column or a function, which outranks the name of a type or `case`. Empty if there is none.
std::string written_name(const Expr& value) {
  if (value.kind == Expr::Kind::Subquery) return value.query->items.empty() ? "" : column_name_of(value.query->items.front());
  if (value.kind == Expr::Kind::Exists) return "exists";
  if (value.kind != Expr::Kind::Call) return value.path.empty() ? "" : value.path.back().text;
  if (calls_one_of(value, " CAST ITEM $SLICE ")) return value.arguments.empty() ? "" : written_name(value.arguments.front());
  if (value.path.empty() && value.text.starts_with("CASE")) return written_name(value.arguments.back());
  if (value.is_call("TRIM") && value.path.size() == 1)
    return value.arguments[0].text == "BOTH" ? "btrim" : value.arguments[0].text == "LEADING" ? "ltrim" : "rtrim";
  return calls_one_of(value, " ARRAY ROW OVERLAPS ") ? ascii::lowercase(value.text) : value.path.empty() ? "" : value.path.back().text;
}

}  // namespace

Expr sort_expression(const Expr& key, const std::vector<Item>& items) {
  if (const auto position = listed_position(key, items.size())) return items[*position].value;
  if (key.kind != Expr::Kind::Name || key.path.size() != 1) return key;
  const auto item = std::ranges::find(items, key.path[0].text, column_name_of);
  return item == items.end() ? key : item->value;
}

Expr cast_of(Expr value, TypeName type) {
  const Location location = value.location;
  Expr cast = operation("CAST", location, std::move(value));
  cast.type = std::make_shared<const TypeName>(std::move(type));
  return cast;
}

Expr number_of(int number, const Location& location) {
  return {.kind = Expr::Kind::Number, .location = location, .text = std::to_string(number)};
}

std::string postgres_column_name(const Expr& value) {
  if (std::string name = written_name(value); !name.empty()) return name;
  if (value.path.empty() && (value.is_call("ITEM") || value.is_call("$SLICE"))) return postgres_column_name(value.arguments.front());
  if (value.type && value.type->name == "VARCHAR") return "varchar";
  if (value.type) return std::string(find_postgres_type(postgres_oid(type_of(*value.type)))->name);
  if (value.kind == Expr::Kind::Interval) return "interval";
  return std::string(value.is_call("CASE") || value.is_call("CASE OF") ? "case" : kUnnamedColumn);
}

Expr rewrite_postgres_call(TokenCursor& cursor, Expr call, std::vector<SortKey> order) {
  if (calls_one_of(call, " ARRAY_AGG STRING_AGG JSON_AGG JSONB_AGG JSON_OBJECT_AGG JSONB_OBJECT_AGG ") ||
      calls_one_of(call, kRegressionFunctions))
    return collecting_aggregate(cursor, std::move(call), std::move(order));
  if (calls_one_of(call, " PERCENTILE_CONT PERCENTILE_DISC MODE ")) return ordered_set_aggregate(cursor, std::move(call), std::move(order));
  if (calls_one_of(call, " BOOL_AND BOOL_OR EVERY ")) call.text = call.text == "BOOL_OR" ? "MAX" : "MIN";
  if (!order.empty() && !calls_one_of(call, " MIN MAX SUM AVG COUNT "))
    throw SqlError(sqlstate::kFeatureNotSupported, call.location, "Weir does not support ORDER BY in " + call.text);
  if (call.text == "NTH_VALUE" && call.over) return nth_of_frame(std::move(call));
  if (call.text == "MAKE_INTERVAL") order_interval_arguments(call);
  if (call.text == "UNNEST" && cursor.grammar() == Grammar::Postgres) flatten_arguments(call);
  if (call.text == "UNNEST" && call.arguments.size() > 1) call.text = "$ZIP";
  else if (!calls_one_of(call, kSetReturningFunctions)) return call;
  return wrapped("UNNEST", std::move(call));
}

void rewrite_postgres_table_function(From& function, Grammar grammar) {
  const Name name = function.call.path.back();
  if (calls_one_of(function.call, " PG_GET_KEYWORDS PG_AVAILABLE_EXTENSIONS ")) {
    function = {.location = name.location, .path = {name}};
    return;
  }
  if (!function.call.is_call("UNNEST")) function.call = wrapped("UNNEST", operation("ARRAY", name.location, std::move(function.call)));
  if (grammar == Grammar::Postgres || !equal_but_for_case(name.text, "UNNEST")) function.alias = name;
}

void rewrite_lateral_values(From& from) {
  if (!from.lateral || from.kind != From::Kind::Subquery) return;
  const Query& values = *from.query;
  if (values.kind != Query::Kind::Values || from.column_aliases.empty() || !values.order_by.empty() || values.limit || values.offset)
    return;
  Expr array = operation("ARRAY", values.location);
  for (const std::vector<Expr>& row : values.rows) array.arguments.emplace_back(operation("ROW", values.location)).arguments = row;
  from.kind = From::Kind::Unnest;
  from.call = wrapped("UNNEST", std::move(array));
  from.query.reset();
}

void rewrite_join_after_comma(From& join) {
  if (join.join != JoinKind::Right && join.join != JoinKind::Full && !join.natural && join.using_columns.empty()) return;
  From* at = &join;
  for (; at->kind == From::Kind::Join; at = &at->inputs.front()) {
    if (at->inputs[1].lateral || at->inputs[1].kind == From::Kind::Unnest) return;  // it may refer to the tables before the comma
    if (at->location.words() == ",") break;
  }
  if (at->kind != From::Kind::Join) return;
  From comma = std::exchange(*at, {});
  std::swap(*at, comma.inputs[1]);
  std::swap(join, comma.inputs[1]);
  join = std::move(comma);
}

Expr array_of_query(Query query) {
  const Location location = query.location;
  From from{.kind = From::Kind::Subquery, .location = location, .alias = {"array", location}, .column_aliases = {{"0", location}}};
  const auto last_column = [&] { return Expr{.kind = Expr::Kind::Name, .location = location, .path = {from.column_aliases.back()}}; };
  Expr call = operation("ARRAY", location, last_column());
  call.path = {from.alias};
  std::vector<SortKey> order = query.order_by;
  for (SortKey& key : order) {
    if (query.kind == Query::Kind::Select) {
      from.column_aliases.push_back({std::to_string(from.column_aliases.size()), location});
      query.items.push_back({sort_expression(key.value, query.items), from.column_aliases.back()});
    }
    key.value = last_column();
  }
  from.query = std::make_shared<const Query>(std::move(query));
  Query outer{.location = location, .items = {{over_sorted_array(std::move(call), std::move(order))}}, .from = std::move(from)};
  return {.kind = Expr::Kind::Subquery, .query = std::make_shared<const Query>(std::move(outer))};
}

void rewrite_grouped_set(Query& select) {
  const auto is_set = [](const Item& item) { return item.value.is_call("UNNEST"); };
  if (!select.from || std::ranges::count_if(select.items, is_set) != 1) return;
  Item& item = *std::ranges::find_if(select.items, is_set);
  const auto key =
      std::ranges::find(select.group_by, text_of(item.value), [&](const Expr& one) { return text_of(sort_expression(one, select.items)); });
  if (key == select.group_by.end()) return;
  const Name name{"$element", item.value.location};
  From join{.kind = From::Kind::Join, .location = name.location, .join = JoinKind::Cross};
  join.inputs = {std::move(*select.from), {.kind = From::Kind::Unnest, .location = name.location, .alias = name, .call = item.value}};
  select.from = std::move(join);
  item.alias.text = column_name_of(item);
  item.value = *key = {.kind = Expr::Kind::Name, .location = name.location, .path = {name}};
}

void rewrite_distinct_on(Query& select) {
  for (Query& input : select.inputs) rewrite_distinct_on(input);
  if (select.distinct_on.empty()) return;
  if (select.qualify)
    throw SqlError(sqlstate::kFeatureNotSupported, select.location, "Weir does not support DISTINCT ON together with QUALIFY");
  Over over{.location = select.location, .partition_by = std::exchange(select.distinct_on, {}), .order_by = select.order_by};
  for (Expr& key : over.partition_by) key = sort_expression(key, select.items);
  for (SortKey& key : over.order_by) key.value = sort_expression(key.value, select.items);
  Expr number = operation("ROW_NUMBER", select.location);
  number.over = std::make_shared<const Over>(std::move(over));
  select.qualify = operation("=", select.location, std::move(number), number_of(1, select.location));
}

}  // namespace weir::sql::syntax
