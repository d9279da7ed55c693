#include <weir/sql/view_query.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/clock.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/rows/packed_rows.hpp>
#include <weir/sql/deep_stack.hpp>
#include <weir/sql/job_planner.hpp>
#include <weir/sql/named_relations.hpp>
#include <weir/sql/parser.hpp>
#include <weir/sql/postgres_context.hpp>
#include <weir/sql/query_binder.hpp>
#include <weir/sql/query_expansion.hpp>
#include <weir/sql/type_names.hpp>
#include <weir/testing/plan_runner.hpp>

namespace weir::sql {
namespace {

std::optional<std::size_t> written_limit(const syntax::Query& query, const PostgresContext* postgres) {
  if (!query.limit) return std::nullopt;
  const syntax::Expr& count = query.limit->is_call("CAST") ? query.limit->arguments.front() : *query.limit;
  if (count.kind == syntax::Expr::Kind::Parameter)
    return parse_whole<std::size_t>(postgres->order.parameters.at(std::stoul(count.text) - 1).text.value_or(""));
  if (count.kind != syntax::Expr::Kind::Number) return std::nullopt;
  return parse_whole<std::size_t>(count.text);
}

Reading reading_set_by(const syntax::Option& option) {
  if (option.key.text != "read") throw SqlError(option.key.location, "a query can set only 'read'");
  const std::optional<Reading> reading = reading_named(option.value.text);
  if (!reading) throw SqlError(option.value.location, "'read' must be 'checkpoint' or 'live'");
  return *reading;
}

}  // namespace

std::optional<Reading> reading_named(std::string_view name) {
  if (equal_but_for_case(name, "live")) return Reading::Live;
  return equal_but_for_case(name, "checkpoint") ? std::optional(Reading::Checkpoint) : std::nullopt;
}

ViewQuery::ViewQuery(const std::string& text, std::vector<QueriedView> views, const QuerySettings& settings)
    : text_("query", text, settings.postgres == nullptr ? Grammar::Weir : settings.postgres->grammar()),
      stored_([objects = settings.stored] { return objects; }, StoredCatalog::User::Query) {
  catalog_.attach(stored_);
  for (QueriedView& view : views) add(std::move(view));
  run_on_deep_stack([&] { plan(settings); });
}

void ViewQuery::add(QueriedView view) {
  CatalogEntry entry{.name = {view.name, {}}};
  if (!view.database.empty()) entry.database.name = view.database;
  if (!view.catalog.empty()) entry.database.catalog = view.catalog;
  for (const auto& [name, type] : view.fields) entry.table.columns.push_back({.name = {name, {}}, .type = name_of_type(type, {})});
  entry.table.options.push_back({{"connector", {}}, {"view", {}}});
  if (!tables_.views.try_emplace(entry.short_name(), std::move(view)).second) return;
  catalog_.add(entry.database);
  catalog_.add(std::make_shared<const CatalogEntry>(std::move(entry)));
}

syntax::Statement ViewQuery::statement_in(ScriptText& text) {
  ParsedScript parsed = parse_script(text, Placeholders());
  if (!parsed.errors.empty()) throw SqlError(parsed.errors.front());
  auto first = parsed.statements.begin();
  for (; first != parsed.statements.end() && first->kind == syntax::Statement::Kind::Set && !first->table.options.empty(); ++first) {
    reading_ = reading_set_by(first->table.options.front());
  }
  if (first == parsed.statements.end()) throw SqlFailure(sqlstate::kSyntaxError, "expected a statement: SELECT, SHOW VIEWS or DESCRIBE");
  if (first + 1 != parsed.statements.end()) throw SqlError(first[1].location, "a query must be a single statement");
  return std::move(*first);
}

void ViewQuery::plan(const QuerySettings& settings) {
  using Kind = syntax::Statement::Kind;
  ScriptText listing("SHOW VIEWS", "SELECT table_name AS `view`, job FROM information_schema.views ORDER BY table_name, job");
  syntax::Statement statement = statement_in(text_);
  const std::string shown = statement.kind == Kind::Show && !statement.body ? statement.argument.text : "";
  if (statement.kind == Kind::Describe || shown == "COLUMNS") return describe(*catalog_.table(statement.name, catalog_.current()));
  if ((shown == "VIEWS" || shown == "TABLES") && statement.name.empty()) statement = statement_in(listing);
  if (statement.kind != Kind::Select) {
    throw SqlError(sqlstate::kFeatureNotSupported, statement.location,
                   "a query can only read materialized views, with SELECT, SHOW VIEWS or DESCRIBE; run scripts with 'weir submit'");
  }
  check_expansion(*statement.query, catalog_);
  JobPlanner planner(query_connectors(tables_));
  const ScriptSettings planned_with{.time_zone = settings.time_zone,
                                    .batch = true,
                                    .batch_operators = false,
                                    .overflow_fails = true,
                                    .dialect = settings.dialect,
                                    .postgres = settings.postgres};
  planner.add_select(*statement.query, catalog_, planned_with);
  graph_ = planner.plan().graph;
  graph_.name = "query";
  limit_ = written_limit(*statement.query, settings.postgres);
  if (!stored_.used_objects().empty()) return;  // the shortcuts see only the query's own text
  is_constant_ = is_constant_query(*statement.query);
  const bool runs = settings.postgres == nullptr || !settings.postgres->only_describes;
  if (runs && tables_.read.size() == 1 && tables_.read.front()->job != 0) plan_direct_read(*statement.query, planned_with);
}

void ViewQuery::plan_direct_read(const syntax::Query& query, const ScriptSettings& settings) {
  const rows::TableConnectors connectors = query_connectors(tables_);
  Owners owners;
  NamedRelations named(connectors, owners);
  std::vector<Notice> notices;
  QueryBinder binder(catalog_, settings, named, notices);
  std::optional<DirectQuery> direct = direct_query_of(query, {binder, fields(), shape_of_query(text_.text()).literals});
  if (!direct) return;
  if (direct->plan.computes) direct->plan.columns = select_list_.emplace(direct->results, tables_.read.front()->fields).columns();
  direct_ = std::move(direct->plan);
}

void ViewQuery::describe(const CatalogEntry& view) {
  if (view.stored) throw Failure("send the DESCRIBE of a stored view as a statement of its own");
  const QueriedView& described = tables_.views.at(view.short_name());
  if (!described.refusal.empty()) throw SqlError({}, described.refusal, ErrorCode{described.refusal_code});
  const rows::DataType text = rows::DataType::of(rows::TypeId::VarChar);
  tables_.result_fields = {{"name", text}, {"type", text}};
  described_ = described.fields;
}

std::string ViewQuery::run(ResultOptions options) && {
  tables_.options = std::move(options);
  for (ResultValues values(tables_.result, tables_.options.format); const auto& [name, type] : described_) {
    values.add_text(name);
    values.add_text(rows::to_text(type));
  }
  if (graph_.nodes.empty()) return std::move(tables_.result);
  run_on_deep_stack([&] {
    testing::PlanRunner runner(std::move(graph_), {}, 0, nullptr, CreditOptions{.first_batch = CreditOptions().batch_records});
    runner.hold_clock(SystemClock().now());
    const auto is_whole = [&] { return tables_.result_rows == limit_; };
    runner.run(is_whole);
    if (!runner.finished() && !is_whole()) throw Failure("the query waits for processing time, which does not advance while a query runs");
  });
  return std::move(tables_.result);
}

QueriedView listed_view(QueriedView view, const std::vector<TextRow>& rows) {
  std::string page;
  for (const TextRow& row : rows) {
    rows::pack_integer(1, page);
    for (std::size_t i = 0; i < row.size(); ++i) {
      const rows::DataType& type = view.fields[i].type;
      const std::optional<std::string>& text = row[i];
      rows::Datum value;
      if (text) value = type.is_integer() ? rows::Datum::of_integer(std::stoll(*text)) : rows::Datum::of_text(Text(*text));
      rows::pack_value(value.repeated(type, 1), 0, page);
    }
  }
  view.pages = [page, fields = view.fields](const rows::ViewScan& scan) -> NextPage {
    return [left = std::optional(scanned_page(page, scan, fields))]() mutable { return std::exchange(left, std::nullopt); };
  };
  return view;
}

}  // namespace weir::sql
