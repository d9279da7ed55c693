#include <weir/shell/postgres_settings.hpp>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>
#include <vector>

#include <weir/base/text.hpp>
#include <weir/shell/postgres_text.hpp>

namespace weir::shell {
namespace {

/// A number without a unit counts milliseconds, and 0 asks for no limit.
Duration statement_timeout_of(std::string text) {
  std::ranges::transform(text, text.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  const std::size_t unit = text.find_first_not_of("0123456789");
  if (unit == std::string::npos) text += "ms";
  else if (text[unit] == ' ' && std::isalpha(static_cast<unsigned char>(text[unit + 1])) != 0) text.erase(unit, 1);
  const Duration wanted = parse_duration(text).or_throw();
  return wanted == Duration(0) ? rows::kLongestQuery : std::min<Duration>(wanted, rows::kLongestQuery);
}

/// `words` are the setting's name and its value.
SessionSettings settings_after_set(const std::vector<std::string>& words, SessionSettings settings) {
  static const std::set<std::string> harmless = {"APPLICATION_NAME", "EXTRA_FLOAT_DIGITS", "CLIENT_MIN_MESSAGES", "LOCK_TIMEOUT"};
  static const std::set<std::string> as_it_is = {"UTC", "UTF8", "ISO", "PUBLIC", "COMMITTED", "ONLY", "WRITE"};
  if (words.empty()) throw Failure("SET wants a name and a value");
  const std::string value = joined({words.begin() + 1, words.end()}, " ");
  if (words[0] == "READ") {
    const std::optional<sql::Reading> reading = sql::reading_named(value);
    if (!reading) throw Failure("'read' is 'checkpoint' or 'live'");
    settings.reading = *reading;
  } else if (words[0] == "STATEMENT_TIMEOUT") {
    settings.time_limit = statement_timeout_of(value);
  } else if (!harmless.contains(words[0]) && !as_it_is.contains(words.back())) {
    throw Failure("Weir does not support this SET; a session has UTC, UTF8, ISO dates and the schema public");
  }
  return settings;
}

}  // namespace

std::optional<std::string> session_tag(const std::string& statement) {
  static const std::map<std::string, std::string> tags = {{"BEGIN", "BEGIN"},     {"START", "BEGIN"},           {"COMMIT", "COMMIT"},
                                                          {"END", "COMMIT"},      {"ROLLBACK", "ROLLBACK"},     {"SET", "SET"},
                                                          {"RESET", "RESET"},     {"DEALLOCATE", "DEALLOCATE"}, {"DISCARD", "DISCARD ALL"},
                                                          {"RELEASE", "RELEASE"}, {"SAVEPOINT", "SAVEPOINT"}};
  const std::vector<std::string> words = first_words(statement);
  const auto found = words.empty() ? tags.end() : tags.find(words.front());
  return found == tags.end() ? std::nullopt : std::optional(found->second);
}

SessionSettings settings_after(const std::string& statement, SessionSettings settings, const SessionSettings& at_start) {
  std::vector<std::string> words = first_words(statement);
  const std::string verb = words.front();
  if (std::ranges::count(words, "SERIALIZABLE") + std::ranges::count(words, "REPEATABLE") > 0) {
    throw Failure("each statement reads the newest checkpoint, so the only isolation level is READ COMMITTED");
  }
  const bool for_transaction = verb == "SET" && words.size() > 2 && words[1] == "LOCAL";
  if (for_transaction && words[2] == "READ") throw Failure("'read' is set for the whole session; leave out LOCAL");
  if (for_transaction && words[2] == "STATEMENT_TIMEOUT") return settings;
  std::erase_if(words, [&](const std::string& word) { return word == verb || word == "SESSION" || word == "LOCAL" || word == "TO"; });
  if (verb == "SET" && (words.size() != 2 || words.back() != "DEFAULT")) return settings_after_set(words, settings);
  if (verb != "SET" && verb != "RESET" && verb != "DISCARD") return settings;
  const std::string name = words.empty() ? "ALL" : words.front();
  if (name == "ALL" || name == "READ") settings.reading = at_start.reading;
  if (name == "ALL" || name == "STATEMENT_TIMEOUT") settings.time_limit = at_start.time_limit;
  return settings;
}

}  // namespace weir::shell
