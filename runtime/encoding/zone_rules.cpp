#include <weir/encoding/zone_rules.hpp>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <map>

#include <cctz/time_zone.h>

#include <weir/encoding/ascii.hpp>

namespace weir {

struct ZoneRules::Zone {
  cctz::time_zone rules;
};

std::string ZoneRules::directory() {
  const char* const chosen = std::getenv("TZDIR");
  return chosen != nullptr && *chosen != '\0' ? chosen : "/usr/share/zoneinfo";
}

std::optional<ZoneRules> ZoneRules::named(std::string_view name) {
  static thread_local std::map<std::string, ZoneRules, std::less<>> found;  // rows may name their zones, and a search takes a system call
  if (const auto known = found.find(name); known != found.end()) return known->second;
  const auto is_of_name = [](char c) { return ascii::is_letter_or_digit(c) || c == '/' || c == '_' || c == '+' || c == '-'; };
  if (name.starts_with('/') || name.find("//") != std::string_view::npos || !std::ranges::all_of(name, is_of_name)) return std::nullopt;
  std::error_code error;
  Zone zone;
  // cctz would remember every name that it does not find.
  if (!std::filesystem::is_regular_file(std::filesystem::path(directory()) / name, error)) return std::nullopt;
  if (!cctz::load_time_zone(std::string(name), &zone.rules)) return std::nullopt;
  return found.emplace(name, ZoneRules(std::make_shared<const Zone>(zone))).first->second;
}

ZoneRules ZoneRules::fixed(int offset_seconds) {
  return ZoneRules(std::make_shared<const Zone>(Zone{cctz::fixed_time_zone(cctz::seconds(offset_seconds))}));
}

ZoneRules::Offset ZoneRules::at(std::int64_t seconds_since_1970) const {
  const auto local = zone_->rules.lookup(cctz::time_point<cctz::seconds>(cctz::seconds(seconds_since_1970)));
  return {local.offset, local.abbr};
}

ZoneRules::LocalOffsets ZoneRules::at_local(std::int64_t local_seconds) const {
  const auto times = zone_->rules.lookup(cctz::civil_second(1970) + local_seconds);
  const auto offset = [&](auto time) { return static_cast<int>(local_seconds - time.time_since_epoch().count()); };
  return {offset(times.pre), offset(times.post)};
}

}  // namespace weir
