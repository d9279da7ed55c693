#include <weir/shell/postgres_dialect.hpp>

#include <algorithm>
#include <cctype>
#include <functional>
#include <map>
#include <set>

#include <weir/base/result.hpp>
#include <weir/base/version.hpp>
#include <weir/shell/postgres_values.hpp>
#include <weir/sql/place.hpp>

namespace weir::shell {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;
constexpr const char* kViewId = "MD5(table_schema || '.' || table_name)";  // psql takes any text for an oid

bool is_comment(std::string_view text) { return text.starts_with("--") || text.starts_with("/*"); }

/// The size of the quoted text, comment, parameter or other byte with which a text begins.
std::size_t piece_size(std::string_view text) {
  const auto through = [&](std::string_view end, std::size_t from) {
    const std::size_t at = text.find(end, from);
    return at == kNowhere ? text.size() : at + end.size();
  };
  if (is_comment(text)) return through(text[0] == '-' ? "\n" : "*/", 2);
  if (text[0] == '\'' || text[0] == '"' || text[0] == '`') return through(text.substr(0, 1), 1);
  return text[0] == '$' ? std::min({text.find_first_not_of("0123456789", 1), text.size(), std::size_t{6}}) : 1;
}

void for_each_piece(std::string_view text, const std::function<void(std::string_view)>& visit) {
  while (!text.empty()) {
    const std::size_t size = piece_size(text);
    visit(text.substr(0, size));
    text.remove_prefix(size);
  }
}

std::size_t parameter_number(std::string_view piece) {
  return piece.size() > 1 && piece[0] == '$' ? std::stoul(std::string(piece.substr(1))) : 0;
}

/// In capitals, without what is between them.
std::vector<std::string> first_words(const std::string& statement) {
  std::vector<std::string> words(1);
  for (const char c : sql::in_capitals(statement.substr(0, 200))) {
    if (std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_') words.back() += c;
    else if (!words.back().empty()) words.emplace_back();
  }
  if (words.back().empty()) words.pop_back();
  return words;
}

/// The text literal that follows a phrase, with its quotes; empty if there is none.
std::string literal_after(std::string_view query, const std::string& phrase) {
  const std::size_t at = query.find(phrase + " '");
  if (at == kNowhere) return "";
  query.remove_prefix(at + phrase.size() + 1);
  std::size_t size = 0;
  while (size < query.size() && query[size] == '\'') size += piece_size(query.substr(size));
  return std::string(query.substr(0, size));
}

/// A WHERE clause with the patterns that the query has for schemas, tables and columns.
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

std::optional<std::string> question_of_psql(const std::string& query) {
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
  if (!query.starts_with("SELECT a.attname,\n") || !has("a.attrelid = '")) return std::nullopt;
  return "SELECT column_name, data_type || COALESCE('(' || CAST(numeric_precision AS STRING) || ',' || CAST(numeric_scale AS STRING) || "
         "')', ''), '', "
         "is_nullable = 'NO', '', '', '', 'p', '' FROM information_schema.`columns` WHERE " +
         std::string(kViewId) + " = " + literal_after(query, "a.attrelid =") + " ORDER BY ordinal_position";
}

std::optional<std::string> question_of_jdbc(const std::string& query) {
  const auto has = [&](const char* words) { return query.find(words) != kNowhere; };
  const std::string none = "CAST(NULL AS STRING)";
  if (has("n.nspname AS TABLE_SCHEM, c.relname AS TABLE_NAME,") && has("AS TABLE_TYPE")) {
    const bool wanted = !has("AND (false") || has("c.relkind = 'v'");
    return "SELECT " + none + " AS table_cat, table_schema AS table_schem, table_name, table_type, " + none +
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
  if (!query.starts_with("SELECT nspname AS TABLE_SCHEM,")) return std::nullopt;
  return "SELECT * FROM (SELECT schema_name AS table_schem, " + none +
         " AS table_catalog FROM (SELECT *, schema_name AS table_schema FROM information_schema.schemata)" + name_filter(query) +
         ") ORDER BY 1";
}

std::optional<std::string> question_of_session(const std::string& query) {
  static const std::map<std::vector<std::string>, std::string> answers = {
      {{"SELECT", "VERSION"}, std::string("PostgreSQL ") + kPostgresVersion + " protocol, Weir " + std::string(kVersion)},
      {{"SELECT", "CURRENT_SCHEMA"}, "public"},
      {{"SELECT", "CURRENT_DATABASE"}, "weir"},
      {{"SHOW", "SERVER_VERSION"}, kPostgresVersion},
      {{"SHOW", "STANDARD_CONFORMING_STRINGS"}, "on"},
      {{"SHOW", "TIMEZONE"}, "UTC"},
      {{"SHOW", "TRANSACTION", "ISOLATION", "LEVEL"}, "read committed"}};
  std::vector<std::string> words = first_words(query);
  std::erase(words, "PG_CATALOG");
  const auto found = answers.find(words);
  if (found == answers.end() || query.find('\'') != kNowhere) return std::nullopt;
  std::string name = words.back();
  std::ranges::transform(name, name.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return "SELECT " + text_literal(found->second) + " AS `" + name + "`";
}

}  // namespace

std::vector<std::string> statements_in(std::string_view text) {
  std::vector<std::string> statements(1);
  for_each_piece(text, [&](std::string_view piece) {
    const bool is_blank = is_comment(piece) || std::isspace(static_cast<unsigned char>(piece[0])) != 0;
    if (piece == ";") statements.emplace_back();
    else if (!is_blank || !statements.back().empty()) statements.back() += piece;
  });
  std::erase(statements, "");
  return statements;
}

std::size_t parameter_count(std::string_view statement) {
  std::size_t count = 0;
  for_each_piece(statement, [&](std::string_view piece) { count = std::max(count, parameter_number(piece)); });
  return count;
}

std::string with_parameters(std::string_view statement, const std::vector<std::string>& literals) {
  constexpr std::size_t kLongestFilled = 1 << 20;  // bytes; far more than a query may have
  std::string filled;
  for_each_piece(statement, [&](std::string_view piece) {
    const std::size_t number = parameter_number(piece);
    if (number > literals.size()) throw Failure("there is no value for " + std::string(piece));
    filled += number == 0 ? piece : literals[number - 1];
    if (filled.size() > kLongestFilled) throw Failure("the query is too long with its parameters");
  });
  return filled;
}

std::optional<std::string> session_tag(const std::string& statement) {
  static const std::map<std::string, std::string> tags = {{"BEGIN", "BEGIN"}, {"START", "BEGIN"},           {"COMMIT", "COMMIT"},
                                                          {"END", "COMMIT"},  {"ROLLBACK", "ROLLBACK"},     {"SET", "SET"},
                                                          {"RESET", "RESET"}, {"DEALLOCATE", "DEALLOCATE"}, {"DISCARD", "DISCARD ALL"}};
  static const std::set<std::string> harmless = {"APPLICATION_NAME", "EXTRA_FLOAT_DIGITS", "CLIENT_MIN_MESSAGES", "STATEMENT_TIMEOUT"};
  static const std::set<std::string> as_it_is = {"UTC", "UTF8", "ISO", "PUBLIC", "COMMITTED", "ONLY", "WRITE"};
  const std::vector<std::string> words = first_words(statement);
  const auto found = words.empty() ? tags.end() : tags.find(words.front());
  if (found == tags.end()) return std::nullopt;
  if (std::ranges::count(words, "SERIALIZABLE") + std::ranges::count(words, "REPEATABLE") > 0) {
    throw Failure("each statement reads the newest checkpoint, so the only isolation level is READ COMMITTED");
  }
  const bool is_harmless = std::ranges::any_of(words, [](const std::string& word) { return harmless.contains(word); });
  if (found->first == "SET" && !is_harmless && !as_it_is.contains(words.back())) {
    throw Failure("Weir does not support this SET; a session has UTC, UTF8, ISO dates and the schema public");
  }
  return found->second;
}

std::string in_weir_sql(const std::string& query) {
  if (auto known = question_of_session(query)) return *known;
  std::string unquoted;
  for_each_piece(query, [&](std::string_view piece) { unquoted += piece.size() == 1 ? piece : " "; });
  if (unquoted.find("pg_catalog.") == kNowhere) return query;
  if (auto known = question_of_psql(query)) return *known;
  if (auto known = question_of_jdbc(query)) return *known;
  throw Failure("Weir does not support this query of pg_catalog; information_schema has schemata, tables, views and columns");
}

}  // namespace weir::shell
