#include <weir/sql/view_query.hpp>

#include <utility>

#include <weir/base/clock.hpp>
#include <weir/rows/packed_rows.hpp>
#include <weir/sql/deep_stack.hpp>
#include <weir/sql/job_planner.hpp>
#include <weir/sql/parser.hpp>
#include <weir/sql/query_reach.hpp>
#include <weir/sql/type_names.hpp>
#include <weir/testing/plan_runner.hpp>

namespace weir::sql {
namespace {

constexpr std::size_t kLongestQueryBytes = 64 << 10;  // a node plans it in its own process
constexpr std::size_t kMostQueryStateBytes = std::size_t{256} << 20;
constexpr std::size_t kMovesPerStateCheck = 16;

std::string short_enough(const std::string& text) {
  if (text.size() > kLongestQueryBytes) throw Failure("a query has at most 64 KiB");
  return text;
}

syntax::Statement one_statement(ScriptText& text) {
  ParsedScript parsed = parse_script(text, [](const std::string& name) { return "${" + name + "}"; });
  if (!parsed.errors.empty()) throw SqlError(parsed.errors.front());
  if (parsed.statements.empty()) throw Failure("a statement is wanted: SELECT, SHOW VIEWS or DESCRIBE");
  if (parsed.statements.size() > 1) throw SqlError(parsed.statements[1].place, "a query is one statement");
  return std::move(parsed.statements.front());
}

std::size_t state_bytes_of(testing::PlanRunner& runner) {
  std::size_t bytes = 0;
  for (std::uint32_t task = 0; task < runner.plan().tasks.size(); ++task) bytes += runner.task(task).state_bytes();
  return bytes;
}

}  // namespace

ViewQuery::ViewQuery(const std::string& text, std::vector<QueriedView> views) : text_("query", short_enough(text)) {
  for (QueriedView& view : views) add(std::move(view));
  run_on_deep_stack([&] { plan(); });
}

void ViewQuery::add(QueriedView view) {
  CatalogEntry entry{.name = {view.name, {}}};
  if (!view.database.empty()) entry.database.name = view.database;
  for (const auto& [name, type] : view.fields) entry.table.columns.push_back({.name = {name, {}}, .type = name_of_type(type, {})});
  entry.table.options.push_back({{"connector", {}}, {"view", {}}});
  if (!tables_.views.try_emplace(entry.short_name(), std::move(view)).second) return;
  catalog_.add(entry.database);
  catalog_.add(std::make_shared<const CatalogEntry>(std::move(entry)));
}

void ViewQuery::plan() {
  using Kind = syntax::Statement::Kind;
  ScriptText listing("SHOW VIEWS", "SELECT table_name AS `view`, job FROM information_schema.views ORDER BY table_name, job");
  syntax::Statement statement = one_statement(text_);
  const std::string shown = statement.kind == Kind::Show && !statement.body ? statement.argument.text : "";
  if (statement.kind == Kind::Describe || shown == "COLUMNS") return describe(*catalog_.table(statement.name, catalog_.current()));
  if ((shown == "VIEWS" || shown == "TABLES") && statement.name.empty()) statement = one_statement(listing);
  if (statement.kind != Kind::Select) {
    throw SqlError(statement.place, "a query only reads materialized views: SELECT, SHOW VIEWS or DESCRIBE; 'weir submit' takes scripts");
  }
  reach_of(*statement.query, catalog_);
  JobPlanner planner(query_connectors(tables_));
  planner.add_select(*statement.query, catalog_, {.batch = true});
  graph_ = planner.plan().graph;
  graph_.name = "query";
}

void ViewQuery::describe(const CatalogEntry& view) {
  const QueriedView& described = tables_.views.at(view.short_name());
  if (!described.refusal.empty()) throw Failure(described.refusal);
  const rows::DataType text = rows::DataType::of(rows::TypeId::VarChar);
  tables_.result_fields = {{"name", text}, {"type", text}};
  for (const auto& [name, type] : described.fields) tables_.result.push_back({name, rows::to_text(type)});
}

std::vector<TextRow> ViewQuery::run(std::chrono::steady_clock::time_point deadline) && {
  if (graph_.nodes.empty()) return std::move(tables_.result);
  for (auto& [name, pages] : tables_.pages) pages = tables_.views.at(name).pages();
  run_on_deep_stack([&] {
    testing::PlanRunner runner(std::move(graph_), {}, 0, nullptr, CreditOptions{.first_batch = CreditOptions().batch_records});
    runner.hold_clock(SystemClock().now());
    std::size_t moves = 0;
    runner.run([&] {
      if (std::chrono::steady_clock::now() > deadline) throw Failure("the query takes longer than the 10 s that it may");
      if (++moves % kMovesPerStateCheck == 0 && state_bytes_of(runner) > kMostQueryStateBytes) {
        throw Failure("the query's joins, groups and sorts need more than the 256 MiB that they may have");
      }
      return false;
    });
    if (!runner.finished()) throw Failure("the query waits for processing time, which stands still while a query runs");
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
  view.pages = [page] { return ViewPages{page}; };
  return view;
}

}  // namespace weir::sql
