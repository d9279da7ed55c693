#include <weir/sql/postgres_queries.hpp>

#include <weir/sql/calc.hpp>
#include <weir/sql/clock_conditions.hpp>
#include <weir/sql/parser.hpp>
#include <weir/sql/postgres_casts.hpp>
#include <weir/sql/postgres_routine.hpp>
#include <weir/sql/system_catalog.hpp>
#include <weir/sql/unnest.hpp>

namespace weir::sql {
namespace {

/// A join does not record whether it has padded a row, so a row of only NULLs is taken to be missing.
rows::Datum padded_row(const of_postgres::Arguments& in) {
  return std::ranges::all_of(in.values, &rows::Datum::is_null) ? rows::Datum() : rows::Datum::of_parts(in.values);
}

constexpr of_postgres::Routine kPaddedRow{"$padded_row", "", "", &padded_row, of_postgres::kSeesNulls};

void mark_padded(Scope& scope, const syntax::From& side) {
  for (const syntax::From& input : side.inputs) mark_padded(scope, input);
  const std::string& name = side.alias.text.empty() && !side.path.empty() ? side.path.back().text : side.alias.text;
  for (NamedColumn& column : scope.columns) {
    if (!column.table.empty() && equal_but_for_case(column.table.back(), name)) column.is_padded = true;
  }
}

}  // namespace

RelationPtr bind_system_table(QueryBinder& binder, const syntax::Path& path) {
  const ExpressionContext& context = binder.context();
  const SystemTable* const table = find_system_table(path, *context.postgres);
  if (table == nullptr) return nullptr;
  // A user's view hides a system table, and the legacy dialect has the information_schema of queries over HTTP.
  const bool may_be_hidden = table->name.starts_with("information_schema.") ? !context.follows_postgres() : path.size() == 1;
  if (may_be_hidden) {
    const std::vector<CatalogEntryPtr> namesakes = context.catalog->entries_named(
        path.size() == 1 ? context.database : Database{.name = "information_schema"}, ascii::lowercase(path.back().text));
    if (!namesakes.empty()) return nullptr;
  }
  context.postgres->require_session("the system catalog");
  if (!table->definition.starts_with("SELECT ")) return system_table_rows(*table, *context.postgres, syntax::location_of(path));
  ScriptText& text =
      context.postgres->definitions.emplace_back(std::string(table->name), std::string(table->definition), Grammar::Postgres);
  return binder.bind_view(std::make_shared<const CatalogEntry>(
      CatalogEntry{.kind = CatalogEntry::Kind::View, .name = path.back(), .query = parse_single_query(text)}));
}

BoundCalls bind_set_returning_calls(QueryBinder& binder, const std::vector<syntax::Item>& items, Block& block) {
  std::vector<const syntax::Expr*> calls;
  for (const syntax::Item& item : items) {
    any_part(item.value, [&](const syntax::Expr& part) {
      if (part.is_call("UNNEST") && part.arguments.size() == 1) calls.push_back(&part);
      return false;
    });
  }
  if (calls.empty()) return {};
  const Location& location = calls.front()->location;
  const Expressions arrays =
      mapped(calls, [&](const syntax::Expr* call) { return binder.bind(call->arguments[0], block, "a set-returning function"); });
  const of_postgres::Routine* const zip = of_postgres::find_routine("$ZIP", arrays);
  if (zip == nullptr) throw SqlError(sqlstate::kUndefinedFunction, location, "UNNEST takes an array in the select list");
  notice_clock_values(binder, *block.relation, arrays, "UNNEST", location);
  const Extended zipped = extended(block.relation, {zip->call(arrays, binder.context())}, location);
  block.relation = unnested(zipped.relation, {zipped.columns.front(), false, false}, location);
  BoundCalls values;
  auto column = static_cast<std::uint32_t>(zipped.relation->width());
  for (const syntax::Expr* call : calls) values.emplace(call, block.relation->column(column++));
  return values;
}

std::optional<Expression> bind_whole_row(const Scope& scope, const syntax::Path& path, const ExpressionContext& context) {
  const std::vector<const NamedColumn*> columns = scope.star(path);
  if (columns.empty()) return std::nullopt;
  Expressions values = mapped(columns, [](const NamedColumn* column) { return column->value; });
  const auto type =
      rows::DataType::row(mapped(columns, [](const NamedColumn* column) { return rows::Field{column->name, column->value.type()}; }));
  if (!columns.front()->is_padded) return rows::make_call("ROW", std::move(values), {}).with_type(type);
  if (std::ranges::none_of(columns, &NamedColumn::proves_row)) {
    context.warn_of_difference(
        syntax::location_of(path),
        "a row of " + path.back().text + " whose columns are all NULL counts as missing from the outer join, unlike in PostgreSQL");
  }
  return kPaddedRow.typed_call(std::move(values), type, {});
}

void mark_padded_tables(Scope& scope, const syntax::From& join) {
  if (join.join == syntax::JoinKind::Left || join.join == syntax::JoinKind::Full) mark_padded(scope, join.inputs[1]);
  if (join.join == syntax::JoinKind::Right || join.join == syntax::JoinKind::Full) mark_padded(scope, join.inputs[0]);
}

void adapt_function_columns(Scope& scope, const syntax::From& function) {
  const bool has_names = !function.column_aliases.empty();
  if (function.with_ordinality) {
    NamedColumn& number = scope.columns.back();
    number.value = rows::cast_to(number.value, data_type_of(oids::kInt8), {});
    if (!has_names) number.name = "ordinality";
  }
  if (scope.columns.empty() || function.call.path.empty()) return;
  scope.columns.front().is_function_value = scope.columns.size() == 1;
  if (!has_names && function.call.path.back().text.find("_array_elements") != std::string::npos) scope.columns.front().name = "value";
}

RelationPtr with_object_names(const RelationPtr& result, const ExpressionContext& context) {
  if (std::ranges::none_of(result->columns(), is_object_reference, &Attribute::type)) return result;
  Expressions values = result->all_columns();
  for (Expression& value : values) {
    if (is_object_reference(value.type())) value = of_postgres::converted(value, oids::kText, context);
  }
  return projected(result, std::move(values), mapped(result->columns(), &Attribute::name), result->location());
}

}  // namespace weir::sql
