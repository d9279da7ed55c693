#include <weir/shell/postgres_dialect.hpp>

#include <algorithm>
#include <cctype>
#include <map>
#include <optional>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/base/text.hpp>
#include <weir/base/version.hpp>
#include <weir/rows/datum.hpp>
#include <weir/shell/information_schema.hpp>
#include <weir/shell/postgres_text.hpp>
#include <weir/shell/postgres_values.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;
constexpr const char* kViewId = "MD5(table_schema || '.' || table_name)";  // psql accepts any string as an oid

constexpr const char* kNoText = "CAST(NULL AS STRING)";

/// Returns the string literal that follows `phrase`, including its quotes, or an empty string.
std::string literal_after(std::string_view query, const std::string& phrase) {
  const std::size_t at = query.find(phrase);
  if (at == kNowhere) return "";
  query.remove_prefix(std::min(query.find_first_not_of(' ', at + phrase.size()), query.size()));
  return query.starts_with('\'') || query.starts_with("E'") ? std::string(pieces_of(query).front()) : "";
}

/// Returns a query with these space-separated columns and no rows.
std::string without_rows(std::string_view columns) {
  std::vector<std::string> items;
  for (const std::string_view piece : pieces_of(columns)) {
    if (piece != " ") items.push_back(std::string(kNoText) + " AS `" + std::string(piece) + "`");
  }
  return "SELECT " + joined(items, ", ") + " FROM information_schema.schemata WHERE FALSE";
}

/// Returns an expression that quotes the identifier `name` where PostgreSQL's quote_ident would.
std::string quoted_where_needed(const std::string& name) {
  return "CASE WHEN REGEXP(" + name + ", '^[a-z_][a-z0-9_]*$') THEN " + name + " ELSE '\"' || REPLACE(" + name +
         ", '\"', '\"\"') || '\"' END";
}

/// Returns a WHERE clause with the query's patterns for schemas, tables and columns.
std::string name_filter(const std::string& query) {
  std::string filter = " WHERE TRUE";
  for (const auto& [theirs, ours] :
       {std::pair<std::string, const char*>{"nspname", "table_schema"}, {"relname", "table_name"}, {"attname", "column_name"}}) {
    const std::string like = literal_after(query, theirs + " LIKE");
    const std::string pattern = literal_after(query, theirs + " OPERATOR(pg_catalog.~)");
    if (!like.empty()) filter.append(" AND ").append(ours).append(" LIKE ").append(like).append(" ESCAPE '\\'");
    if (!pattern.empty()) filter.append(" AND REGEXP(").append(ours).append(", ").append(pattern).append(")");
  }
  return filter;
}

std::optional<std::string> query_of_psql(const std::string& query) {
  const auto has = [&](const char* words) { return query.find(words) != kNowhere; };
  const std::string views = " FROM information_schema.views" + name_filter(query);
  if (query.starts_with("SELECT n.nspname as \"Schema\",\n  c.relname as \"Name\"")) {
    const std::string kinds = query.substr(std::min(query.find("c.relkind IN ("), query.size()), 18);
    const bool wanted = kinds.ends_with("'r',") || kinds.ends_with("'v',") || kinds.ends_with("'m',");
    return "SELECT table_schema AS `Schema`, table_name AS `Name`, 'view' AS `Type`, 'job ' || CAST(job AS STRING) AS `Owner`" + views +
           (wanted ? "" : " AND FALSE") + " ORDER BY 1, 2";
  }
  if (query.starts_with("SELECT c.oid,\n  n.nspname,"))
    return std::string("SELECT ") + kViewId + ", table_schema, table_name" + views + " ORDER BY 2, 3";
  if (query.starts_with("SELECT c.relchecks, c.relkind,"))
    return "SELECT 0, 'v', 'f', 'f', 'f', 'f', 'f', 'f', 'f', '', 0, '', 'p', 'n', ''";
  if (query.starts_with("SELECT pg_catalog.pg_get_viewdef(") || has("FROM pg_catalog.pg_rewrite r")) return without_rows("name definition");
  if (has("d.datname as \"Name\"")) return "SELECT " + rows::text_literal(kCatalogName) + " AS `Name`, 'UTF8' AS `Encoding`";
  if (query.starts_with("SELECT n.nspname AS \"Name\"")) {
    return "SELECT table_schema AS `Name` FROM (SELECT schema_name AS table_schema FROM information_schema.schemata)" + name_filter(query) +
           " ORDER BY 1";
  }
  if (!query.starts_with("SELECT a.attname,\n") || !has("a.attrelid = '")) return std::nullopt;
  return "SELECT column_name, data_type || COALESCE('(' || CAST(numeric_precision AS STRING) || ',' || CAST(numeric_scale AS STRING) || "
         "')', ''), '', "
         "is_nullable = 'NO', '', '', '', 'p', '' FROM information_schema.`columns` WHERE " +
         std::string(kViewId) + " = " + literal_after(query, "a.attrelid =") + " ORDER BY ordinal_position";
}

/// Newer JDBC drivers quote the names of result columns, and older ones do not.
std::string without_double_quotes(std::string query) {
  std::erase(query, '"');
  return query;
}

std::optional<std::string> query_of_jdbc(const std::string& query) {
  const std::string unquoted = without_double_quotes(query);
  const auto has = [&](const char* words) { return unquoted.find(words) != kNowhere; };
  const std::string none = kNoText;
  const std::string catalog = has("current_database() AS TABLE_CAT") ? rows::text_literal(kCatalogName) : none;
  if (has("n.nspname AS TABLE_SCHEM, c.relname AS TABLE_NAME,") && has("AS TABLE_TYPE")) {
    const bool wanted = !has("AND (false") || has("c.relkind = 'v'");
    return "SELECT " + catalog + " AS table_cat, table_schema AS table_schem, table_name, table_type, " + none +
           " AS remarks, '' AS type_cat, '' AS type_schem, '' AS type_name, '' AS self_referencing_col_name, '' AS ref_generation "
           "FROM information_schema.views" +
           name_filter(query) + (wanted ? "" : " AND FALSE") + " ORDER BY 2, 3";
  }
  if (has("n.nspname,c.relname,a.attname,a.atttypid,")) {
    return "SELECT table_catalog AS current_database, table_schema AS nspname, table_name AS relname, column_name AS attname, type_oid AS "
           "atttypid, "
           "is_nullable = 'NO' AS attnotnull, type_modifier AS atttypmod, -1 AS attlen, -1 AS typtypmod, ordinal_position AS attnum, " +
           none + " AS attidentity, " + none + " AS attgenerated, " + none + " AS adsrc, " + none +
           " AS description, 0 AS typbasetype, 'b' AS typtype FROM information_schema.`columns`" + name_filter(query) +
           " ORDER BY 2, 3, 10";
  }
  if (unquoted.starts_with("SELECT datname AS TABLE_CAT")) return "SELECT " + rows::text_literal(kCatalogName) + " AS table_cat";
  if (has("pg_catalog.pg_get_keywords()")) return "SELECT '' AS keywords";
  if (!unquoted.starts_with("SELECT nspname AS TABLE_SCHEM,")) return std::nullopt;
  return "SELECT * FROM (SELECT schema_name AS table_schem, " + catalog +
         " AS table_catalog FROM (SELECT *, schema_name AS table_schema FROM information_schema.schemata)" + name_filter(query) +
         ") ORDER BY 1";
}

/// Answers queries for keys and indexes with no rows, since a view has none that a client could use.
std::optional<std::string> query_about_keys(const std::string& query) {
  const auto has = [&](const char* words) { return query.find(words) != kNowhere; };
  if (has("name='max_index_keys'")) return "SELECT 32 AS setting";  // clients ask this first; 32 is PostgreSQL's value
  if (has("AS PKTABLE_CAT")) {
    return without_rows(
        "pktable_cat pktable_schem pktable_name pkcolumn_name fktable_cat fktable_schem fktable_name fkcolumn_name key_seq update_rule "
        "delete_rule fk_name pk_name deferrability");
  }
  if (has("AS PK_NAME")) return without_rows("table_cat table_schem table_name column_name key_seq pk_name");
  if (!has("AS INDEX_QUALIFIER")) return std::nullopt;
  return without_rows(
      "table_cat table_schem table_name non_unique index_qualifier index_name type ordinal_position column_name asc_or_desc cardinality "
      "pages filter_condition");
}

/// Answers the queries of Grafana's query editor.
std::optional<std::string> query_of_grafana(const std::string& query) {
  const auto has = [&](const char* words) { return query.find(words) != kNowhere; };
  if (has("current_setting('server_version_num')::int/100")) return "SELECT 1500 AS version";
  if (has("FROM pg_extension WHERE extname")) return without_rows("extversion");
  if (!has("quote_ident(table_name)") || !has("current_setting('search_path')")) return std::nullopt;
  const std::string view = "CASE table_schema WHEN 'public' THEN '' ELSE table_schema || '.' END || " + quoted_where_needed("table_name");
  if (has("information_schema.tables")) return "SELECT " + view + " AS `table` FROM information_schema.views ORDER BY 1";
  const std::string name = literal_after(query, has("parse_ident(") ? "parse_ident(" : "quote_ident(table_name) =");
  if (name.empty()) return std::nullopt;
  return "SELECT " + quoted_where_needed("column_name") + " AS `column`, data_type AS `type` FROM information_schema.`columns` WHERE " +
         name + " IN (" + view + ", 'public.' || " + view + ") ORDER BY ordinal_position";
}

std::optional<std::string> query_of_session(const std::string& query, const SessionSettings& settings) {
  const std::map<std::vector<std::string>, std::string> answers = {
      {{"SELECT", "VERSION"}, std::string("PostgreSQL ") + kPostgresVersion + " protocol, Weir " + std::string(kVersion)},
      {{"SELECT", "CURRENT_SCHEMA"}, settings.current_schema()},
      {{"SELECT", "CURRENT_DATABASE"}, kCatalogName},
      {{"SELECT", "CURRENT_CATALOG"}, kCatalogName},
      {{"SHOW", "SEARCH_PATH"}, joined(settings.search_path, ", ")},
      {{"SHOW", "SERVER_VERSION_NUM"}, "150000"},
      {{"SHOW", "SERVER_VERSION"}, kPostgresVersion},
      {{"SHOW", "STANDARD_CONFORMING_STRINGS"}, "on"},
      {{"SHOW", "TIMEZONE"}, settings.zone_name},
      {{"SHOW", "TIME", "ZONE"}, settings.zone_name},
      {{"SHOW", "TRANSACTION", "ISOLATION", "LEVEL"}, "read committed"}};
  std::vector<std::string> words = first_words(query);
  std::erase(words, "PG_CATALOG");
  const auto found = answers.find(words);
  if (found == answers.end() || query.find('\'') != kNowhere) return std::nullopt;
  std::string name = words.back();
  std::ranges::transform(name, name.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return "SELECT " + rows::text_literal(found->second) + " AS `" + name + "`";
}

}  // namespace

std::string in_weir_sql(const std::string& query, const SessionSettings& settings) {
  if (auto known = query_of_session(query, settings)) return *known;
  const std::vector<std::string_view> pieces = pieces_of(query);
  const auto names = [&](std::string_view word) { return std::ranges::count(pieces, word) > 0; };
  if (names("current_setting") || names("pg_extension")) {
    if (auto known = query_of_grafana(query)) return *known;
  }
  if (!names("pg_catalog")) return translated(query);
  if (auto known = query_about_keys(without_double_quotes(query))) return *known;
  if (auto known = query_of_psql(query)) return *known;
  if (auto known = query_of_jdbc(query)) return *known;
  throw Failure("Weir does not support this query of pg_catalog; information_schema has schemata, tables, views and columns");
}

}  // namespace weir::shell
