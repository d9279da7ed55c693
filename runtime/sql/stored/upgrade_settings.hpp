// The settings of ALTER MATERIALIZED VIEW that correspond to flags of `weir upgrade`. They apply to one upgrade, and are not stored.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace weir::sql {

inline constexpr std::string_view kBackfillPrefix = "weir.backfill";
inline constexpr const char* kProbationSetting = "weir.probation";
/// These two are followed by the name of a state. A list of names would be ambiguous, since a name may contain any character.
inline constexpr std::string_view kAcceptPrefix = "weir.accept.";
inline constexpr std::string_view kDropStatePrefix = "weir.drop-state.";

bool is_upgrade_setting(std::string_view key);

/// Returns the names for which the setting with this prefix is 'true'.
std::vector<std::string> confirmed_states(const std::map<std::string, std::string>& settings, std::string_view prefix);

}  // namespace weir::sql
