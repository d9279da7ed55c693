#include <weir/sql/upgrade_settings.hpp>

#include <weir/encoding/ascii.hpp>

namespace weir::sql {

bool is_upgrade_setting(std::string_view key) {
  return key == kProbationSetting || key.starts_with(kBackfillPrefix) || key.starts_with(kAcceptPrefix) ||
         key.starts_with(kDropStatePrefix);
}

std::vector<std::string> confirmed_states(const std::map<std::string, std::string>& settings, std::string_view prefix) {
  std::vector<std::string> names;
  for (const auto& [key, value] : settings) {
    if (key.starts_with(prefix) && ascii::lowercase(value) == "true") names.push_back(key.substr(prefix.size()));
  }
  return names;
}

}  // namespace weir::sql
