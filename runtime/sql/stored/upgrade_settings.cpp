#include <weir/sql/upgrade_settings.hpp>

#include <algorithm>

#include <weir/encoding/ascii.hpp>
#include <weir/sql/syntax_text.hpp>

namespace weir::sql {
namespace {

/// The flag's argument is quoted without escapes, and ends its sentence.
std::string with_state_setting(std::string message, std::string_view flag, std::string_view prefix) {
  for (std::size_t at = 0; (at = message.find(flag, at)) != std::string::npos;) {
    const std::size_t begin = at + flag.size();
    const std::size_t end = std::min(message.find("'. ", begin), message.rfind('\''));
    if (end < begin) break;
    const std::string setting =
        "the setting " + syntax::quoted_text(std::string(prefix) + message.substr(begin, end - begin)) + " = 'true'";
    message.replace(at, end + 1 - at, setting);
    at += setting.size();
  }
  return message;
}

}  // namespace

bool is_upgrade_setting(std::string_view key) {
  return key.starts_with(kBackfillPrefix) || key.starts_with(kAcceptPrefix) || key.starts_with(kDropStatePrefix);
}

std::vector<std::string> confirmed_states(const std::map<std::string, std::string>& settings, std::string_view prefix) {
  std::vector<std::string> names;
  for (const auto& [key, value] : settings) {
    if (key.starts_with(prefix) && ascii::lowercase(value) == "true") names.push_back(key.substr(prefix.size()));
  }
  return names;
}

std::string with_settings_for_flags(std::string message) {
  message = with_state_setting(with_state_setting(message, "--accept '", kAcceptPrefix), "--drop-state '", kDropStatePrefix);
  for (const std::string mode : {"on", "retained"}) {
    const std::string flag = "--backfill " + mode;
    for (std::size_t at = 0; (at = message.find(flag, at)) != std::string::npos;)
      message.replace(at, flag.size(), "the setting 'weir.backfill' = '" + mode + "'");
  }
  return message;
}

}  // namespace weir::sql
