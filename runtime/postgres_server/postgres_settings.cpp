#include <weir/shell/postgres_settings.hpp>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <utility>

#include <weir/base/text.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/value_text.hpp>
#include <weir/shell/postgres_channel.hpp>
#include <weir/shell/postgres_error.hpp>
#include <weir/sql/postgres_time.hpp>
#include <weir/sql/setting_definitions.hpp>

namespace weir::shell {
namespace {

using Assignment = sql::PostgresAssignment;

constexpr std::size_t kMostSettingBytes = 16 << 10;  // of all names and values in a session

std::string unquoted(std::string_view text) {
  const bool is_quoted = text.size() >= 2 && (text.front() == '\'' || text.front() == '"') && text.back() == text.front();
  return std::string(is_quoted ? text.substr(1, text.size() - 2) : text);
}

/// A number without a unit is in milliseconds, and 0 requests no timeout.
Duration statement_timeout_of(const std::string& value) {
  std::string text = ascii::lowercase(value);
  const std::size_t unit = text.find_first_not_of("0123456789");
  if (unit == std::string::npos) text += "ms";
  else if (text[unit] == ' ' && std::isalpha(static_cast<unsigned char>(text[unit + 1])) != 0) text.erase(unit, 1);
  const auto parsed = parse_duration(text);
  if (!parsed) throw PostgresFailure("22023", parsed.error().message);
  const Duration wanted = *parsed;
  return wanted == Duration(0) ? rows::kLongestQuery : std::min<Duration>(wanted, rows::kLongestQuery);
}

/// A plain number is in hours east of Greenwich.
rows::TimeZone session_zone_of(const std::string& name) {
  constexpr double kMostHours = 18;
  if (name.find_first_not_of("+-.0123456789") == std::string::npos) {
    const double hours = rows::double_from(name).value_or(kMostHours + 1);
    if (std::abs(hours) <= kMostHours) return rows::TimeZone::fixed(static_cast<std::int32_t>(std::lround(hours * 3600)));
  } else if (const std::optional<rows::TimeZone> zone = sql::postgres_time_zone(name)) {
    return *zone;
  }
  throw PostgresFailure("22023", "there is no time zone '" + name + "'; use a name such as 'Europe/Berlin'");
}

std::vector<std::string> items_of_setting(std::string_view list, std::string_view separators) {
  std::vector<std::string> items;
  for (std::size_t begin = 0; begin < list.size();) {
    const std::size_t end = std::min(list.find_first_of(separators, begin), list.size());
    items.emplace_back(rows::characters::trimmed(list.substr(begin, end - begin)));
    begin = end + 1;
  }
  std::erase(items, "");
  return items;
}

std::vector<std::string> search_path_of(std::string_view list) {
  std::vector<std::string> path = items_of_setting(list, ",");
  for (std::string& schema : path) schema = schema.starts_with('"') ? unquoted(schema) : ascii::lowercase(schema);
  std::erase(path, "$user");
  return path;
}

/// As in PostgreSQL, an application can define settings whose names have a dot. Flink's options are rejected, since they would be ignored.
bool is_application_setting(const std::string& name) {
  const std::string prefix = ' ' + name.substr(0, name.find('.')) + ' ';
  return name.find('.') != std::string::npos &&
         std::string_view(" weir table execution pipeline parallelism state ").find(prefix) == std::string_view::npos;
}

void check_assignment(const std::string& name, const std::string& value) {
  const sql::SettingDefinition* const setting = sql::find_setting_definition(name);
  if (setting == nullptr && !is_application_setting(name))
    throw PostgresFailure("42704", "there is no setting '" + name + "'; see SHOW ALL");
  if (setting == nullptr || setting->allowed == "*") return;
  if (setting->allowed.empty()) throw PostgresFailure("55P02", "the setting " + name + " cannot be changed");
  const auto is_allowed = [&](const std::string& word) { return setting->allowed.find(' ' + word + ' ') != std::string_view::npos; };
  if (value.empty() || !std::ranges::all_of(items_of_setting(sql::in_capitals(value), " ,-"), is_allowed))
    throw PostgresFailure("22023",
                          "Weir does not support this SET of " + name + "; its default is '" + std::string(setting->default_value) + "'");
}

/// Parses `-c name=value --name=value`, where a backslash escapes a space.
std::vector<Assignment> assignments_in_options(std::string_view options) {
  std::vector<std::string> words(1);
  for (std::size_t at = 0; at < options.size(); ++at) {
    if (options[at] == ' ') words.emplace_back();
    else words.back() += options[options[at] == '\\' && at + 1 < options.size() ? ++at : at];
  }
  std::vector<Assignment> assignments;
  for (std::string& word : words) {
    if (word.starts_with("-c") || word.starts_with("--")) word.erase(0, 2);
    const std::size_t equals = word.find('=');
    if (equals == std::string::npos) continue;
    assignments.push_back({ascii::lowercase(word.substr(0, equals)), unquoted(word.substr(equals + 1))});
    std::ranges::replace(assignments.back().name, '-', '_');
  }
  return assignments;
}

}  // namespace

std::string SessionSettings::value_of(const std::string& name) const {
  if (const auto found = assigned.find(name); found != assigned.end()) return found->second;
  const sql::SettingDefinition* const setting = sql::find_setting_definition(name);
  if (setting == nullptr) throw PostgresFailure("42704", "there is no setting '" + name + "'; see SHOW ALL");
  return std::string(setting->default_value);
}

void SessionSettings::assign(const std::string& name, std::string value) {
  check_assignment(name, value);
  std::size_t bytes = name.size() + value.size();
  for (const auto& [other, text] : assigned) bytes += other == name ? 0 : other.size() + text.size();
  if (bytes > kMostSettingBytes) throw PostgresFailure("54000", "the settings of a session can have at most 16 KiB");
  if (name == "client_encoding" || name == "datestyle" || name == "intervalstyle" || name == "standard_conforming_strings") return;
  if (name == "read" || name == "weir.dialect" || name.ends_with("transaction_isolation")) value = ascii::lowercase(value);
  if (name == "read") {
    const std::optional<sql::Reading> named = sql::reading_named(value);
    if (!named) throw PostgresFailure("22023", "'read' must be 'checkpoint' or 'live'");
    reading = *named;
  } else if (name == "timezone") {
    style.zone = session_zone_of(value);
    if (sql::equal_but_for_case(value, style.zone.name())) value = style.zone.name();
  }
  if (name == "statement_timeout") time_limit = statement_timeout_of(value);
  if (name == "search_path") search_path = search_path_of(value);
  if (name == "weir.dialect") style.dialect = value == "legacy" ? sql::PortDialect::Legacy : sql::PortDialect::Postgres;
  if (name == "default_transaction_isolation") assigned["transaction_isolation"] = value;
  assigned[name] = std::move(value);
}

void SessionSettings::restore(const std::string& name, const SessionSettings& from) {
  const bool has_value = from.assigned.contains(name) || sql::find_setting_definition(name) != nullptr;
  if (has_value && value_of(name) != from.value_of(name)) assign(name, from.value_of(name));
  if (!from.assigned.contains(name)) assigned.erase(name);
}

StartupSettings startup_settings(const std::string& startup, SessionSettings defaults) {
  std::vector<Assignment> assignments;
  PostgresFields fields(startup);
  fields.number(4);
  for (std::string name = fields.text(); !name.empty(); name = fields.text()) {
    const std::string value = fields.text();
    if (name == "options") {
      const std::vector<Assignment> options = assignments_in_options(value);
      assignments.insert(assignments.begin(), options.begin(), options.end());  // the other parameters override them
    } else if (name != "user" && name != "database" && !name.starts_with("_pq_.")) {
      assignments.push_back({ascii::lowercase(name), unquoted(value)});
    }
  }
  StartupSettings start{std::move(defaults)};
  for (const Assignment& assignment : assignments) {
    try {
      start.settings.assign(assignment.name, assignment.value.value_or(""));
    } catch (const Failure& failure) {
      if (assignment.name == "read" || assignment.name == "statement_timeout" || assignment.name == "weir.dialect") throw;
      start.warnings.push_back("the connection parameter " + assignment.name + " is ignored: " + failure.what());
    }
  }
  return start;
}

}  // namespace weir::shell
