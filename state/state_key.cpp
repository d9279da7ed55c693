#include <weir/state/state_key.hpp>

#include <algorithm>

#include <weir/record/enum_schema.hpp>

namespace weir {
namespace {

bool same_key(const Schema& stored, const Schema& mine) {
  if (stored.fields.size() != mine.fields.size()) return false;
  if (stored.fields.empty()) return key_shape(stored) == key_shape(mine);
  if (stored.kind != mine.kind) return false;
  for (std::size_t i = 0; i < stored.fields.size(); ++i) {
    const auto& [stored_name, stored_field] = stored.fields[i];
    const auto& [name, field] = mine.fields[i];
    if (stored_name != name || !same_key(stored_field, field)) return false;
  }
  return true;
}

/// Whether `mine` is the stored type, perhaps with wider numbers or other enum symbols besides a common one.
bool is_later_version(const Schema& stored, const Schema& mine) {
  if (stored.fields.size() != mine.fields.size()) return false;
  if (!stored.fields.empty()) {
    const auto is_same_part = [](const auto& a, const auto& b) { return is_later_version(a.second, b.second); };
    return stored.kind == mine.kind && stored.name == mine.name && std::ranges::equal(stored.fields, mine.fields, is_same_part);
  }
  const std::vector<EnumSymbol> before = symbols_in(stored);
  const std::vector<EnumSymbol> now = symbols_in(mine);
  if (before.empty() && now.empty()) return key_shape(stored) == key_shape(mine) && static_cast<bool>(bind(mine, stored));
  return std::ranges::find_first_of(before, now, {}, &EnumSymbol::name, &EnumSymbol::name) != before.end();
}

}  // namespace

std::optional<std::string> moved_key_element(const Schema& stored, const Schema& mine) {
  const std::size_t count = std::min(stored.fields.size(), mine.fields.size());
  for (std::size_t i = 0; i < count; ++i) {
    const auto& [name, element] = mine.fields[i];
    std::string path = mine.kind == Kind::Record ? "." + name : "[" + std::to_string(i) + "]";
    const bool is_identified = mine.kind == Kind::Record ? name == stored.fields[i].first : mine.kind != Kind::Tuple;
    if (!is_identified && !is_later_version(stored.fields[i].second, element)) {
      for (std::size_t j = 0; j < count; ++j) {
        const Schema& other = stored.fields[j].second;
        if (other != mine.fields[j].second && is_later_version(other, element)) return path;
      }
    }
    if (const auto inner = moved_key_element(stored.fields[i].second, element)) return path + *inner;
  }
  return std::nullopt;
}

void detail::append_key_number(std::string& bytes, Scaled number) {
  const auto [units, scale] = without_trailing_zeros(number);
  append_key_word(bytes, static_cast<std::uint64_t>(units));
  append_key_word(bytes, static_cast<std::uint64_t>(units >> 64));
  bytes += static_cast<char>(scale);
}

void require_same_key(const std::string& name, const Schema& stored, const Schema& mine) {
  if (same_key(stored, mine) && !moved_key_element(stored, mine)) {
    const auto symbol = renumbered_symbol(mine, stored);
    if (!symbol) return;
    throw Failure("state '" + name + "' cannot be restored: the enum symbol " + *symbol +
                  " in its keys has another number; keep the numbers, and add new symbols at the end");
  }
  throw Failure("state '" + name + "' cannot be restored: its keys were stored as " + to_text(stored) + " and are now " +
                to_text(mine) + "; keep the type of the key, or start without the checkpoint");
}

std::string key_shape(const Schema& schema) {
  switch (schema.kind) {
    case Kind::Text: return "text";
    case Kind::Float32:
    case Kind::Float64: return "float";
    case Kind::Decimal64:
    case Kind::Decimal128:
    case Kind::Date:
    case Kind::TimeOfDay:
    case Kind::Timestamp: return std::string(name_of(schema.kind));
    case Kind::Optional: return "optional " + key_shape(schema.fields.front().second);
    case Kind::List: return "list of " + key_shape(schema.fields.front().second);
    case Kind::Map:
      return "map of " + key_shape(schema.fields.front().second) + " to " + key_shape(schema.fields.back().second);
    case Kind::Record:
    case Kind::Tuple: {
      std::string shape;
      for (const auto& [name, field] : schema.fields) shape += (shape.empty() ? "(" : ", ") + key_shape(field);
      return shape.empty() ? "()" : shape + ")";
    }
    default: return "integer";
  }
}

}  // namespace weir
