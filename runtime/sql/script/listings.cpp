#include <weir/sql/listings.hpp>

#include <algorithm>
#include <set>

#include <weir/base/text.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/function.hpp>
#include <weir/sql/external_catalog.hpp>
#include <weir/sql/lexer.hpp>
#include <weir/sql/stored_catalog.hpp>
#include <weir/sql/syntax_text.hpp>
#include <weir/sql/type_names.hpp>
#include <weir/sql/user_functions.hpp>

namespace weir::sql {
namespace {

using ListedRow = std::vector<std::string>;

constexpr const char* kHiddenValue = "******";

std::string boxed(const ListedRow& heading, const std::vector<ListedRow>& rows) {
  if (rows.empty()) return "Empty set\n";
  std::vector<std::size_t> widths;
  std::string rule;
  for (std::size_t i = 0; i < heading.size(); ++i) {
    std::size_t& width = widths.emplace_back(rows::characters::count(heading[i]));
    for (const ListedRow& row : rows) width = std::max(width, rows::characters::count(row[i]));
    rule += "+" + std::string(width + 2, '-');
  }
  rule += "+\n";
  const auto line = [&](const ListedRow& row) {
    std::string text;
    for (std::size_t i = 0; i < widths.size(); ++i)
      text += "| " + std::string(widths[i] - rows::characters::count(row[i]), ' ') + row[i] + " ";
    return text + "|\n";
  };
  std::string text = rule + line(heading) + rule;
  for (const ListedRow& row : rows) text += line(row);
  return text + rule + std::to_string(rows.size()) + (rows.size() == 1 ? " row" : " rows") + " in set\n";
}

bool passes_listing_filter(const std::string& name, const syntax::Expr& filter) {
  if (filter.is_call("NOT")) return !passes_listing_filter(name, filter.arguments[0]);
  const std::string& pattern = filter.arguments[0].text;
  return filter.is_call("ILIKE") ? name_is_like(in_capitals(name), in_capitals(pattern)) : name_is_like(name, pattern);
}

std::string boxed_names(const std::string& heading, const std::set<std::string>& names, const syntax::Statement& show) {
  std::vector<ListedRow> rows;
  for (const std::string& name : names) {
    if (!show.body || passes_listing_filter(name, *show.body)) rows.push_back({name});
  }
  return boxed({heading}, rows);
}

std::string column_extras(const syntax::Column& column) {
  if (column.kind == syntax::Column::Kind::Computed) return "AS " + text_of(column.value);
  if (column.kind == syntax::Column::Kind::Physical) return "";
  const std::string& key = column.metadata_key.text;
  return "METADATA" + (key == column.name.text ? "" : " FROM " + syntax::quoted_text(key)) + (column.is_virtual ? " VIRTUAL" : "");
}

std::string shown_value(const std::string& key, const std::string& value) {
  return rows::is_secret_option(key, value) ? kHiddenValue : value;
}

/// Formats a query with its passwords masked, since a hint may contain one.
std::string shown_query(const syntax::Query& query) {
  ScriptText text("", text_of(query));
  tokens_of(text, [](const std::string& name) { return name; });
  return text.shown();
}

std::string create_statement_of(const CatalogEntry& entry) {
  using syntax::quoted_name;
  const syntax::TableDefinition& table = entry.table;
  const std::string name =
      quoted_name(entry.database.catalog) + "." + quoted_name(entry.database.name) + "." + quoted_name(entry.name.text);
  const std::string create = entry.temporary ? "CREATE TEMPORARY " : "CREATE ";
  const std::string comment = table.comment.empty() ? "" : "\nCOMMENT " + syntax::quoted_text(table.comment);
  if (entry.query) {
    return create + (entry.kind == CatalogEntry::Kind::MaterializedView ? "MATERIALIZED VIEW " : "VIEW ") + name +
           clause_of(" (", entry.column_names, ")") + comment + "\nAS " + shown_query(*entry.query) + "\n";
  }
  std::vector<std::string> elements, options;
  for (const syntax::Column& column : table.columns) elements.push_back(text_of(column));
  if (table.watermark) elements.push_back("WATERMARK FOR " + text_of(table.watermark->column) + " AS " + text_of(table.watermark->value));
  if (!table.primary_key.empty()) elements.push_back(clause_of("PRIMARY KEY (", table.primary_key, ") NOT ENFORCED"));
  for (const auto& [key, value] : table.options) options.push_back(text_of(syntax::Option{key, {shown_value(key.text, value.text)}}));
  if (entry.kind == CatalogEntry::Kind::Model) {
    return create + "MODEL " + name + clause_of("\nINPUT (", entry.model_inputs, ")") + clause_of("\nOUTPUT (", table.columns, ")") +
           comment + "\nWITH (\n  " + weir::joined(options, ",\n  ") + "\n)\n";
  }
  return create + "TABLE " + name + " (\n  " + weir::joined(elements, ",\n  ") + "\n)" + comment +
         clause_of("\nPARTITIONED BY (", table.partitioned_by, ")") +
         (options.empty() ? "" : "\nWITH (\n  " + weir::joined(options, ",\n  ") + "\n)") + "\n";
}

std::string show_entries(const Catalog& catalog, const syntax::Statement& show) {
  const std::string& what = show.argument.text;
  syntax::Path path = show.name;
  path.push_back({"", show.argument.location});
  std::set<std::string> names;
  const Database database = catalog.database_of(path, catalog.current());
  if (const ExternalCatalog* server = catalog.external(database.catalog); server != nullptr && what == "TABLES") {
    for (const std::string& name : server->tables(database.name)) names.insert(name);
  }
  for (const CatalogEntryPtr& entry : catalog.entries(database)) {
    const bool of_kind = entry->kind == (what == "MODELS" ? CatalogEntry::Kind::Model : CatalogEntry::Kind::Function);
    if (what == "TABLES" ? entry->is_relation() : what == "VIEWS" ? entry->query != nullptr : of_kind) names.insert(entry->name.text);
  }
  if (StoredCatalog* stored = catalog.stored(); stored != nullptr && database == Database()) {
    const auto is_listed = [&](const CatalogObject& object) {
      if (!object.is_relation()) return object.kind == CatalogObject::Kind::Function && what.ends_with("FUNCTIONS");
      return what == "TABLES" || (what == "VIEWS" && object.kind != CatalogObject::Kind::Table);
    };
    for (const std::string& name : stored->names(is_listed)) names.insert(name);
  }
  if (what == "FUNCTIONS") {
    for (const rows::Function& function : rows::named_functions()) names.emplace(function.name);
  }
  if (what == "MODELS") return boxed_names("model name", names, show);
  return boxed_names(what == "TABLES" ? "table name" : what == "VIEWS" ? "view name" : "function name", names, show);
}

}  // namespace

bool name_is_like(std::string_view name, std::string_view pattern) {
  std::size_t at = 0, in_pattern = 0, after_percent = 0, percent_ends = 0;
  while (at < name.size()) {
    if (in_pattern < pattern.size() && pattern[in_pattern] == '%') {
      after_percent = ++in_pattern;
      percent_ends = at;
    } else if (in_pattern < pattern.size() && (pattern[in_pattern] == '_' || pattern[in_pattern] == name[at])) {
      ++in_pattern;
      ++at;
    } else if (after_percent > 0) {
      in_pattern = after_percent;
      at = ++percent_ends;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('%', in_pattern) == std::string_view::npos;
}

std::string describe_columns(const CatalogEntry& entry, const std::vector<DescribedColumn>& columns, const syntax::Statement& statement) {
  const syntax::TableDefinition& table = entry.table;
  ListedRow heading = {"name", "type", "null", "key", "extras", "watermark"};
  if (std::ranges::any_of(table.columns, [](const syntax::Column& column) { return !column.comment.empty(); }))
    heading.emplace_back("comment");
  std::vector<ListedRow> listed;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const DescribedColumn& column = columns[i];
    if (statement.body && !passes_listing_filter(column.name, *statement.body)) continue;
    const syntax::Column defined = i < table.columns.size() ? table.columns[i] : syntax::Column();
    const bool in_key = std::ranges::any_of(table.primary_key, [&](const syntax::Name& name) { return name.text == column.name; });
    listed.push_back(
        {column.name,
         to_text(column.type.or_null()) + (column.event_time        ? " *ROWTIME*"
                                           : column.processing_time ? " *PROCTIME*"
                                                                    : ""),
         column.type.nullable ? "TRUE" : "FALSE", in_key ? clause_of("PRI(", table.primary_key, ")") : "", column_extras(defined),
         table.watermark && table.watermark->column.text == column.name ? text_of(table.watermark->value) : "", defined.comment});
  }
  return boxed(heading, listed);
}

std::string describe_model(const CatalogEntry& model) {
  std::vector<ListedRow> listed;
  const auto list = [&](const std::vector<syntax::Column>& columns, const char* is_input) {
    for (const syntax::Column& column : columns) {
      const rows::DataType type = type_of(column.type);
      listed.push_back({column.name.text, to_text(type.or_null()), type.nullable ? "TRUE" : "FALSE", is_input});
    }
  };
  list(model.model_inputs, "TRUE");
  list(model.table.columns, "FALSE");
  return boxed({"name", "type", "null", "is input"}, listed);
}

std::string show_catalog(const Catalog& catalog, const syntax::Statement& show) {
  const std::string& what = show.argument.text;
  if (what == "JARS") {
    const UserFunctions* const functions = catalog.user_functions();
    return boxed({"jars"},
                 mapped(functions != nullptr ? functions->jars() : ListedRow(), [](const std::string& jar) { return ListedRow{jar}; }));
  }
  if (what == "CURRENT CATALOG") return boxed({"current catalog name"}, {{catalog.current().catalog}});
  if (what == "CURRENT DATABASE") return boxed({"current database name"}, {{catalog.current().name}});
  if (what == "CREATE MODEL") return create_statement_of(*catalog.model(show.name, catalog.current()));
  if (what.starts_with("CREATE")) {
    CatalogEntry entry = *catalog.table(show.name, catalog.current());
    const ExternalCatalog* const server = catalog.external(entry.database.catalog);
    if (entry.external && server->is_writable()) entry.table = server->stored_definition(entry);
    return create_statement_of(entry);
  }
  if (what != "CATALOGS" && what != "DATABASES") return show_entries(catalog, show);
  const std::string& chosen = show.name.empty() ? catalog.current().catalog : show.name[0].text;
  std::set<std::string> names;
  for (const Database& database : catalog.databases()) {
    if (what == "CATALOGS") names.insert(database.catalog);
    else if (database.catalog == chosen) names.insert(database.name);
  }
  if (const ExternalCatalog* server = catalog.external(chosen); server != nullptr && what == "DATABASES") {
    const std::vector<std::string> listed = server->databases();
    return boxed_names("database name", {listed.begin(), listed.end()}, show);
  }
  if (names.empty()) throw SqlError(location_of(show.name), "there is no catalog '" + chosen + "'");
  return boxed_names(what == "CATALOGS" ? "catalog name" : "database name", names, show);
}

std::string list_settings(const ScriptSettings& settings) {
  std::vector<ListedRow> listed;
  listed.reserve(settings.given.size());
  for (const auto& [key, value] : settings.given) listed.push_back({key, shown_value(key, value)});
  return boxed({"key", "value"}, listed);
}

}  // namespace weir::sql
