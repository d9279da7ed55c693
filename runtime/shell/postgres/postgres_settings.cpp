#include <weir/shell/postgres_settings.hpp>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <map>
#include <set>
#include <utility>

#include <weir/base/text.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/value_text.hpp>
#include <weir/shell/postgres_channel.hpp>
#include <weir/shell/postgres_text.hpp>

namespace weir::shell {
namespace {

struct Assignment {
  std::string name;                       // in lower case; RESET ALL has "all"
  std::optional<std::string> value = {};  // without quotes; nullopt resets to the value at the start of the session
  bool is_local = false;
};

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
  const Duration wanted = parse_duration(text).or_throw();
  return wanted == Duration(0) ? rows::kLongestQuery : std::min<Duration>(wanted, rows::kLongestQuery);
}

/// zone := region | hours east of Greenwich | [letters] [sign] hours [':' minutes] west of Greenwich, as in POSIX
void set_time_zone(SessionSettings& settings, const std::string& name) {
  constexpr double kMostHours = 18;
  std::optional<rows::TimeZone> zone;
  std::string postgres_name = name;
  const std::size_t offset = name.find_first_of("+-0123456789");
  if (name.find_first_not_of("+-.0123456789") == std::string::npos) {
    const double hours = rows::double_from(name).value_or(kMostHours + 1);
    if (std::abs(hours) <= kMostHours) zone = rows::TimeZone::fixed(static_cast<std::int32_t>(std::lround(hours * 3600)));
  } else if (offset != std::string::npos && name.find('/') == std::string::npos &&
             name.find_first_not_of(":0123456789", offset + 1) == std::string::npos) {
    std::string digits = name.substr(name[offset] == '+' || name[offset] == '-' ? offset + 1 : offset);
    if (digits.find(':') == 1) digits.insert(0, "0");
    zone = rows::TimeZone::named((name[offset] == '-' ? "+" : "-") + digits);
  } else {
    std::string capitalised = ascii::lowercase(name);
    for (std::size_t i = 0; i < name.size(); ++i) {
      if (i == 0 || name[i - 1] == '/' || name[i - 1] == '_') capitalised[i] = sql::in_capitals(name.substr(i, 1))[0];
    }
    for (const std::string& candidate : {name, capitalised, sql::in_capitals(name)}) {
      if (!zone) zone = rows::TimeZone::named(postgres_name = candidate);
    }
  }
  if (!zone) throw Failure("there is no time zone '" + name + "'; use a name such as 'Europe/Berlin'");
  settings.zone = std::move(*zone);
  settings.zone_name = std::move(postgres_name);
}

bool may_be_schema(const std::string& name) { return name == kPublicSchema || name == sql::kInformationSchema || name.starts_with("job_"); }

std::vector<std::string> search_path_of(std::string_view list) {
  std::vector<std::string> path;
  for (std::size_t begin = 0; begin < list.size();) {
    const std::size_t end = std::min(list.find(',', begin), list.size());
    path.push_back(ascii::lowercase(unquoted(rows::characters::trimmed(list.substr(begin, end - begin)))));
    begin = end + 1;
  }
  if (std::ranges::none_of(path, may_be_schema))
    throw Failure("the search path names no schema; views are in public, and in job_N for job N");
  return path;
}

/// Returns true if the setting has no effect in Weir, or if Weir always uses this value.
bool changes_nothing(const std::string& name, const std::string& value) {
  static const std::set<std::string> any_value = {"application_name",
                                                  "extra_float_digits",
                                                  "client_min_messages",
                                                  "lock_timeout",
                                                  "transaction_read_only",
                                                  "default_transaction_read_only",
                                                  "idle_in_transaction_session_timeout"};
  static const std::set<std::string> isolation = {"READ", "COMMITTED", "UNCOMMITTED"};
  static const std::map<std::string, std::set<std::string>> allowed_words = {
      {"client_encoding", {"UTF8", "UTF", "8", "UNICODE", "SQL_ASCII"}},
      {"datestyle", {"ISO", "MDY", "DMY", "YMD"}},
      {"standard_conforming_strings", {"ON"}},
      {"transaction_isolation", isolation},
      {"default_transaction_isolation", isolation}};
  const auto allowed = allowed_words.find(name);
  if (allowed == allowed_words.end()) return any_value.contains(name);
  return std::ranges::all_of(first_words(value), [&](const std::string& word) { return allowed->second.contains(word); });
}

void assign(SessionSettings& settings, const std::string& name, const std::string& value) {
  if (name == "read") {
    const std::optional<sql::Reading> reading = sql::reading_named(value);
    if (!reading) throw Failure("'read' must be 'checkpoint' or 'live'");
    settings.reading = *reading;
  } else if (name == "statement_timeout") {
    settings.time_limit = statement_timeout_of(value);
  } else if (name == "timezone") {
    set_time_zone(settings, value);
  } else if (name == "search_path") {
    settings.search_path = search_path_of(value);
  } else if (!changes_nothing(name, value)) {
    throw Failure("Weir does not support this SET of " + name +
                  "; a session always uses UTF8 and ISO dates, and can set TimeZone, search_path, statement_timeout and read");
  }
}

void restore(SessionSettings& settings, const std::string& name, const SessionSettings& from) {
  if (name == "all" || name == "read") settings.reading = from.reading;
  if (name == "all" || name == "statement_timeout") settings.time_limit = from.time_limit;
  if (name == "all" || name == "search_path") settings.search_path = from.search_path;
  if (name == "all" || name == "timezone") {
    settings.zone = from.zone;
    settings.zone_name = from.zone_name;
  }
}

/// statement := SET [SESSION | LOCAL] name [TO | '='] (value | DEFAULT) | RESET name | DISCARD name
Assignment assignment_in(const std::string& statement) {
  static const std::map<std::string, std::string> synonyms = {{"schema", "search_path"}, {"names", "client_encoding"}};
  const std::vector<std::string_view> pieces = pieces_without_whitespace(statement);
  std::size_t at = 0;
  const auto skip = [&](std::string_view word) {
    const bool found = at < pieces.size() && sql::equal_but_for_case(pieces[at], word);
    if (found) ++at;
    return found;
  };
  const bool has_value = skip("SET");
  if (!has_value) ++at;
  Assignment assignment{.name = "timezone", .is_local = !skip("SESSION") && skip("LOCAL")};
  if (at >= pieces.size()) throw Failure("the statement needs the name of a setting");
  if (!skip("TIME") || !skip("ZONE")) assignment.name = at < pieces.size() ? ascii::lowercase(unquoted(pieces[at++])) : "";
  if (const auto synonym = synonyms.find(assignment.name); synonym != synonyms.end()) assignment.name = synonym->second;
  if (!skip("TO")) skip("=");
  if (!has_value || skip("DEFAULT") || (assignment.name == "timezone" && skip("LOCAL"))) return assignment;
  std::string value;
  for (; at < pieces.size(); ++at) value += unquoted(pieces[at]);
  assignment.value = std::move(value);
  return assignment;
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

std::string SessionSettings::current_schema() const { return *std::ranges::find_if(search_path, may_be_schema); }

StartupSettings startup_settings(const std::string& startup) {
  std::vector<Assignment> assignments;
  PostgresFields fields(startup);
  fields.number(4);
  for (std::string name = fields.text(); !name.empty(); name = fields.text()) {
    const std::string value = fields.text();
    if (name == "options") {
      const std::vector<Assignment> options = assignments_in_options(value);
      assignments.insert(assignments.begin(), options.begin(), options.end());  // the other parameters override them
    } else if (name != "user" && name != "database") {
      assignments.push_back({ascii::lowercase(name), unquoted(value)});
    }
  }
  StartupSettings start;
  for (const Assignment& assignment : assignments) {
    try {
      assign(start.settings, assignment.name, assignment.value.value_or(""));
    } catch (const Failure& failure) {
      if (assignment.name == "read" || assignment.name == "statement_timeout") throw;
      start.warnings.push_back("the connection parameter " + assignment.name + " is ignored: " + failure.what());
    }
  }
  return start;
}

std::optional<std::string> session_tag(const std::string& statement) {
  static const std::map<std::string, std::string> tags = {{"BEGIN", "BEGIN"},     {"START", "BEGIN"},           {"COMMIT", "COMMIT"},
                                                          {"END", "COMMIT"},      {"ROLLBACK", "ROLLBACK"},     {"SET", "SET"},
                                                          {"RESET", "RESET"},     {"DEALLOCATE", "DEALLOCATE"}, {"DISCARD", "DISCARD ALL"},
                                                          {"RELEASE", "RELEASE"}, {"SAVEPOINT", "SAVEPOINT"}};
  const std::vector<std::string> words = first_words(statement);
  const auto found = words.empty() ? tags.end() : tags.find(words.front());
  return found == tags.end() ? std::nullopt : std::optional(found->second);
}

void SessionState::execute(const std::string& statement) {
  const std::vector<std::string> words = first_words(statement);
  if (std::ranges::count(words, "SERIALIZABLE") + std::ranges::count(words, "REPEATABLE") > 0) {
    throw Failure("each statement reads the newest checkpoint, so the only isolation level is READ COMMITTED");
  }
  const std::string tag = session_tag(statement).value_or("");
  if (tag == "SET" || tag == "RESET" || tag == "DISCARD ALL") set(statement);
  if (tag == "BEGIN") in_transaction_ = true;
  if (tag == "SAVEPOINT") has_savepoint_ = true;
  if (tag == "COMMIT") commit();
  if (tag == "ROLLBACK" && std::ranges::count(words, "TO") == 0) {
    for (const char* name : {"timezone", "search_path"}) restore(lasting_, name, committed_);
    commit();
  }
}

void SessionState::end_implicit_transaction() {
  if (!in_transaction_) commit();
}

void SessionState::commit() {
  committed_ = current_ = lasting_;
  in_transaction_ = has_savepoint_ = false;
}

void SessionState::set(const std::string& statement) {
  const Assignment assignment = assignment_in(statement);
  if (assignment.name == "transaction" || assignment.name == "characteristics") return;  // execute() has checked the isolation level
  const auto applied_to = [&](SessionSettings settings) {
    if (assignment.value) assign(settings, assignment.name, *assignment.value);
    else restore(settings, assignment.name, at_start_);
    return settings;
  };
  SessionSettings changed = applied_to(current_);
  if (has_savepoint_ && (changed.zone != current_.zone || changed.search_path != current_.search_path)) {
    throw Failure("ROLLBACK TO cannot restore settings; set the time zone and the search path before the transaction's first savepoint");
  }
  current_ = std::move(changed);
  if (!assignment.is_local) lasting_ = applied_to(lasting_);
}

}  // namespace weir::shell
