#include <weir/lake/progress_records.hpp>

#include <algorithm>
#include <sstream>

#include <weir/base/parse_whole.hpp>
#include <weir/connectors/letter_fields.hpp>

namespace weir::lake {
namespace {

constexpr std::string_view kHeldPrefix = "weir.mirror.held.";
constexpr std::string_view kMarkPrefix = "weir.mirror.mark.";

std::string held_property(databases::SchemaVersion version) { return std::string(kHeldPrefix) + std::to_string(version); }

VerificationMark parse_mark(const std::string& text) {
  VerificationMark mark;
  std::istringstream words(text);
  words >> mark.number;
  for (databases::SchemaVersion table = 0; words >> table;) mark.incomplete.insert(table);
  return mark;
}

}  // namespace

HeldTables held_tables_in(const Properties& properties) {
  HeldTables holds;
  for (const auto& [key, text] : properties) {
    if (!key.starts_with(kHeldPrefix)) continue;
    HeldTable& hold = holds[parse_whole<databases::SchemaVersion>(std::string_view(key).substr(kHeldPrefix.size())).value_or(0)];
    std::istringstream words(text);
    std::getline(words >> hold.table >> hold.name >> std::ws, hold.reason, '\0');
  }
  return holds;
}

TableAlteration alteration_of_holds(const HeldTables& before, const HeldTables& after) {
  constexpr std::size_t kLongestReason = 500;  // bytes; some catalogs limit the length of a property
  TableAlteration alteration;
  for (const auto& [version, hold] : before) {
    if (!after.contains(version)) alteration.removed_properties.push_back(held_property(version));
  }
  for (const auto& [version, hold] : after) {
    if (before.contains(version)) continue;
    alteration.set_properties[held_property(version)] =
        std::to_string(hold.table) + " " + hold.name + " " + databases::storable_text(hold.reason.substr(0, kLongestReason));
  }
  return alteration;
}

VerificationMark mark_in(const Properties& properties, const std::string& name) {
  const auto found = properties.find(std::string(kMarkPrefix) + name);
  return found == properties.end() ? VerificationMark() : parse_mark(found->second);
}

/// The numbers of Marks are times, and each start of a job uses a new name.
TableAlteration alteration_of_mark(const Properties& properties, const std::string& name, const VerificationMark& mark) {
  constexpr std::size_t kKeptMarks = 20;  // more than the mirrors that verify one namespace at a time
  const std::string own = std::string(kMarkPrefix) + name;
  TableAlteration alteration;
  std::string& text = alteration.set_properties[own] = std::to_string(mark.number);
  for (const databases::SchemaVersion table : mark.incomplete) text += " " + std::to_string(table);
  std::multimap<std::uint64_t, std::string, std::greater<>> others;
  for (const auto& [key, other] : properties) {
    if (key.starts_with(kMarkPrefix) && key != own) others.emplace(parse_mark(other).number, key);
  }
  for (std::size_t newer = 0; const auto& [number, key] : others) {
    if (++newer > kKeptMarks) alteration.removed_properties.push_back(key);
  }
  return alteration;
}

}  // namespace weir::lake
