// The settings of the PostgreSQL port, for SET, SHOW, current_setting and pg_settings.
#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>

#include <weir/sql/postgres_order.hpp>

namespace weir::sql {

struct SettingDefinition {
  std::string_view name;
  std::string_view default_value;
  /// The words that a value may consist of, in upper case and each between spaces. "*" allows any value, and "" none.
  std::string_view allowed = "*";
  bool is_reported = false;  // clients are notified of its value
};

std::span<const SettingDefinition> setting_definitions();
/// Ignores case. Null if there is no such setting.
const SettingDefinition* find_setting_definition(std::string_view name);
/// Returns the value of each setting by its lower-case name.
std::map<std::string, std::string> setting_values(std::span<const PostgresAssignment> assigned);

}  // namespace weir::sql
