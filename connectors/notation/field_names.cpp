#include <weir/connectors/field_names.hpp>

#include <algorithm>

#include <weir/connectors/format.hpp>
#include <weir/connectors/value_texts.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/encoding/json_strings.hpp>

namespace weir {
namespace {

bool is_of_word(char c) { return ascii::is_letter_or_digit(c) || static_cast<unsigned char>(c) >= 0x80; }

/// Whether two names are the same in lower case, as far as their characters count.
bool have_same(std::string_view name, std::string_view other, auto counts) {
  auto a = name.begin();
  auto b = other.begin();
  for (;; ++a, ++b) {
    a = std::find_if(a, name.end(), counts);
    b = std::find_if(b, other.end(), counts);
    if (a == name.end() || b == other.end()) return a == name.end() && b == other.end();
    if (ascii::lower(*a) != ascii::lower(*b)) return false;
  }
}

bool begins_with_word(std::string_view name) {
  const auto first = std::ranges::find_if_not(name, ascii::is_blank);
  return first != name.end() && is_of_word(*first);
}

}  // namespace

Likeness likeness(std::string_view name, std::string_view other) {
  if (name == other) return Likeness::Exact;
  if (!have_same(name, other, is_of_word)) return Likeness::None;
  const auto letters = std::ranges::count_if(name, is_of_word);
  if (letters == 0) return Likeness::None;
  const bool is_alike = letters > 1 && begins_with_word(name) == begins_with_word(other) &&
                        have_same(name, other, [](char c) { return c != '_' && c != '-' && !ascii::is_blank(c); });
  return is_alike ? Likeness::Alike : Likeness::Near;
}

std::optional<std::size_t> field_for(std::string_view name, std::span<const ValuePart> fields) {
  std::optional<std::size_t> found;
  std::size_t alike = 0;
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const Likeness like = likeness(name, fields[i].name);
    if (like == Likeness::Exact) return i;
    if (like != Likeness::Alike) continue;
    found = i;
    ++alike;
  }
  return alike == 1 ? found : std::nullopt;
}

bool is_near_miss(std::string_view name, const ValuePart& field, std::span<const ValuePart> fields) {
  return likeness(name, field.name) != Likeness::None && !field_for(name, fields);
}

std::string name_advice(const ValueType& record, const ValuePart& field, std::string_view name, const std::string& outer) {
  constexpr std::size_t kLongest = 200;  // bytes of a name from outside
  const auto index = static_cast<std::size_t>(&field - record.parts.data());
  const std::string path = record.notation != nullptr ? record.notation->paths[index] : outer + std::string(field.name);
  std::string advice = "; if " + quoted_excerpt(name) + " is meant, set .notation = {.names = {{";
  append_json_text(advice, path);
  advice += ", ";
  append_json_text(advice, name.substr(0, kLongest));
  return advice + "}}}";
}

}  // namespace weir
