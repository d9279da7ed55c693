#include <weir/sql/postgres_time.hpp>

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
  for (const std::string& candidate : {name, capitalised, in_capitals(name)}) {
    if (auto zone = rows::TimeZone::named(candidate)) return zone;
  }
  return std::nullopt;
}

}  // namespace weir::sql
