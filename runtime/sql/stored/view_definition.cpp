#include <weir/sql/view_definition.hpp>

#include <algorithm>
#include <array>

#include <weir/encoding/ascii.hpp>
#include <weir/sql/catalog_editor.hpp>
#include <weir/sql/grammar.hpp>
#include <weir/sql/stored_catalog.hpp>
#include <weir/sql/syntax_text.hpp>

namespace weir::sql {
namespace {

bool is_catalog_setting(std::string_view key) { return key == kDialectSetting || key == kDataflowSetting; }

/// Whether the setting applies only while the view's own query is bound.
bool is_query_setting(std::string_view key) {
  constexpr std::array<std::string_view, 4> kKeys = {"table.local-time-zone", "table.exec.state.ttl", "overflow", "weir.temporal-filters"};
  return std::ranges::count(kKeys, key) > 0 || key.starts_with("table.exec.emit.");
}

void check_catalog_setting(const syntax::Option& option) {
  const std::string& value = option.value.text;
  if (option.key.text == kDataflowSetting && value != kSharedDataflow && value != kOwnDataflow)
    throw SqlError(option.value.location, "'dataflow' must be 'shared' or 'own', not '" + value + "'");
  const bool is_dialect = value == kFlinkDialect || value == kHttpDialect || value == kLegacyDialect || value == kPostgresDialect;
  if (option.key.text == kDialectSetting && !is_dialect)
    throw SqlError(option.value.location, "'dialect' must be 'postgres', 'legacy', 'weir' or 'flink', not '" + value + "'");
}

}  // namespace

std::string setting_of(const ViewSettings& settings, std::string_view key) {
  const auto found = std::ranges::find_if(settings, [&](const syntax::Option& option) { return option.key.text == key; });
  return found == settings.end() ? "" : found->value.text;
}

void assign_setting(ViewSettings& settings, const syntax::Option& option) {
  std::erase_if(settings, [&](const syntax::Option& old) { return old.key.text == option.key.text; });
  settings.push_back(option);
}

void parse_view_header(TokenCursor& cursor, syntax::Statement& view) {
  view.kind = syntax::Statement::Kind::CreateView;
  view.object = syntax::Statement::Object::View;
  view.materialized = true;
  view.if_exists = cursor.skip(view.must_replace ? "IF EXISTS" : "IF NOT EXISTS");
  view.name = cursor.path("a name");
  if (cursor.at("RENAME")) cursor.refuse("renaming a materialized view; create a view of the new name that selects from it");
  if (view.must_replace && cursor.accept("REFRESH")) return;
  if (view.must_replace && cursor.accept("SET")) {
    view.table.options = syntax::parse_options(cursor);
    return;
  }
  if (cursor.at("(")) view.columns = cursor.names("a column name");
  if (cursor.skip("COMMENT")) view.table.comment = cursor.text("a comment").text;
  if (cursor.accept("WITH")) view.table.options = syntax::parse_options(cursor);
  const Location keyword = cursor.location();
  cursor.expect("AS");
  view.argument = {std::string(ascii::trimmed(std::string_view(keyword.script->text()).substr(keyword.end), " \t\r\n;")), keyword};
  if (view.argument.text.empty()) cursor.fail("a query");
  cursor.go_to(SIZE_MAX);
}

syntax::Statement parse_view_header(ScriptText& definition) {
  TokenCursor cursor(tokens_of(definition, no_placeholder));
  syntax::Statement view{.location = cursor.location()};
  cursor.expect("CREATE MATERIALIZED VIEW");
  parse_view_header(cursor, view);
  return view;
}

std::string text_of_view(const syntax::Statement& header) {
  const bool has_lines = header.argument.text.find('\n') != std::string::npos;
  return text_of(header) + (has_lines ? " AS\n" : " AS ") + header.argument.text;
}

CatalogEntry entry_of_view(const syntax::Statement& header, std::deque<ScriptText>& texts, const std::string& text_name) {
  const ViewSettings& settings = header.table.options;
  ScriptText& text = texts.emplace_back(text_name, header.argument.text, grammar_of_view(settings));
  TokenCursor cursor(tokens_of(text, placeholders_of_view(settings)));
  CatalogEntry entry = entry_as_written(header);
  entry.query = syntax::parse_query(cursor);
  if (!cursor.at(Token::Kind::End)) cursor.expect(";");
  entry.written_in = stored_database();
  entry.stored = true;
  return entry;
}

Placeholders placeholders_of_view(const ViewSettings& settings) {
  return setting_of(settings, kDialectSetting).empty() ? Placeholders(no_placeholder) : Placeholders();
}

Grammar grammar_of_view(const ViewSettings& settings) {
  const std::string dialect = setting_of(settings, kDialectSetting);
  return dialect == kPostgresDialect ? Grammar::Postgres : dialect == kLegacyDialect ? Grammar::LegacyPostgres : Grammar::Weir;
}

ScriptSettings script_settings_of(const ViewSettings& settings) {
  ScriptSettings made;
  if (grammar_of_view(settings) != Grammar::Weir) made.dialect = Dialect::Postgres;
  if (setting_of(settings, kDialectSetting) == kHttpDialect) made.dialect = Dialect::Query;
  made.overflow_fails = made.dialect != Dialect::Script;
  for (const syntax::Option& option : settings) {
    if (is_catalog_setting(option.key.text)) check_catalog_setting(option);
    else apply_setting(made, option);
  }
  return made;
}

std::string job_settings_text(const ViewSettings& settings) {
  std::string text;
  for (const syntax::Option& option : settings) {
    if (!is_catalog_setting(option.key.text) && !is_query_setting(option.key.text)) text += "SET " + text_of(option) + ";\n";
  }
  return text;
}

bool may_share_job(const ViewSettings& settings) {
  return setting_of(settings, kDataflowSetting) != kOwnDataflow && std::ranges::all_of(settings, [](const syntax::Option& option) {
           const std::string& key = option.key.text;
           const bool can_be_changed = key == "parallelism.default" || key == "execution.checkpointing.interval";
           return is_catalog_setting(key) || is_query_setting(key) || can_be_changed;
         });
}

bool joins_dataflow(const ViewSettings& settings) {
  return may_share_job(settings) && !(setting_of(settings, kDialectSetting).empty() && setting_of(settings, kDataflowSetting).empty());
}

}  // namespace weir::sql
