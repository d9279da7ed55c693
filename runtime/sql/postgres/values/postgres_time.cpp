#include <weir/sql/postgres_time.hpp>

#include <map>

#include <weir/encoding/ascii.hpp>
#include <weir/sql/location.hpp>

namespace weir::sql {

std::optional<rows::TimeZone> postgres_time_zone(const std::string& name) {
  const std::size_t offset = name.find_first_of("+-0123456789");
  if (offset != std::string::npos && name.find('/') == std::string::npos &&
      name.find_first_not_of(":0123456789", offset + 1) == std::string::npos) {
    std::string digits = name.substr(name[offset] == '+' || name[offset] == '-' ? offset + 1 : offset);
    if (digits.find(':') == 1) digits.insert(0, "0");
    return rows::TimeZone::named((name[offset] == '-' ? "+" : "-") + digits);
  }
  std::string capitalised = ascii::lowercase(name);
  for (std::size_t i = 0; i < name.size(); ++i) {
    if (i == 0 || name[i - 1] == '/' || name[i - 1] == '_') capitalised[i] = ascii::upper(name[i]);
  }
  for (const std::string& candidate :
       {name, capitalised, in_capitals(name), capitalised.starts_with("Etc/") ? "Etc" + in_capitals(name.substr(3)) : name}) {
    if (auto zone = rows::TimeZone::named(candidate)) return zone;
  }
  return std::nullopt;
}

std::optional<rows::TimeZone> postgres_zone_or_abbreviation(const std::string& name) {
  static const std::map<std::string, int> kHours = {{"PST", -8}, {"PDT", -7}, {"MST", -7}, {"MDT", -6}, {"CST", -6}, {"CDT", -5},
                                                    {"EST", -5}, {"EDT", -4}, {"WET", 0},  {"BST", 1},  {"CET", 1},  {"MET", 1},
                                                    {"CEST", 2}, {"EET", 2},  {"EEST", 3}, {"JST", 9}};
  const auto hours = kHours.find(in_capitals(name));
  return hours == kHours.end() ? postgres_time_zone(name) : rows::TimeZone::fixed(hours->second * 3600);
}

std::int64_t rounded_duration(std::int64_t micros, std::int64_t digits) {
  std::int64_t unit = 1'000'000;
  for (; digits > 0 && unit > 1; --digits) unit /= 10;
  return (micros + (micros < 0 ? -unit : unit) / 2) / unit * unit;
}

std::int64_t rounded_timestamp(std::int64_t micros, std::int64_t digits) {
  constexpr std::int64_t kYear2000 = 946'684'800'000'000;
  return rounded_duration(micros - kYear2000, digits) + kYear2000;
}

}  // namespace weir::sql
