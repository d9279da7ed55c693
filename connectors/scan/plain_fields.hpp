// Most fields are numbers, or short texts that need no escape, and JSON and CSV spell these alike. Each function here writes one at the
// room of a TextCursor and returns its end, or returns null and leaves it to the general writer.
#pragma once

#include <bit>

#include <weir/base/digits.hpp>
#include <weir/connectors/text_cursor.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

[[gnu::always_inline]] inline char* write_plain_number(char* to, const ValueType& type, const void* value) {
  if (type.kind == Kind::Float64) return fits_fixed(load<double>(value)) ? write_fixed(to, load<double>(value)) : nullptr;
  if (!type.symbols.empty()) return nullptr;
  if (type.kind == Kind::Int64) return write_digits(to, load<std::int64_t>(value));
  return type.kind == Kind::Int32 ? write_digits(to, load<std::int32_t>(value)) : nullptr;
}

/// Printable ASCII without a quote or the byte `special`. Half of the room stays free.
[[gnu::always_inline]] inline char* write_plain_text(char* to, const ValueType& type, const void* value, char special) {
  using Block [[gnu::vector_size(16)]] = signed char;
  constexpr Block kIndexes = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15};
  const std::string_view text = type.text(value);
  if (type.is_json || text.size() > TextCursor::kRoomBytes / 2) return nullptr;
  const auto copy = [&](const char* from, char* place) {
    Block bytes;
    std::memcpy(&bytes, from, sizeof bytes);
    std::memcpy(place, &bytes, sizeof bytes);
    return ((bytes ^ 2) < 0x21) | (bytes == static_cast<signed char>(special));  // see usual_json::stops()
  };
  decltype(kIndexes < 0) found{};
  if (text.size() >= sizeof(Block)) {
    const std::size_t last = text.size() - sizeof(Block);
    for (std::size_t at = 0; at < last; at += sizeof(Block)) found |= copy(&text[at], to + at);
    found |= copy(&text[last], to + last);
  } else {
    // A string's own buffer can be read to its capacity, which spares the branches on its length.
    const bool has_block = type.is_string && static_cast<const std::string*>(value)->capacity() + 1 >= sizeof(Block);
    if (!has_block) TextCursor::copy_short(text, to);
    found = copy(has_block ? text.data() : to, to) & (kIndexes < static_cast<signed char>(text.size()));
  }
  const auto words = std::bit_cast<std::array<std::uint64_t, 2>>(found);
  return (words[0] | words[1]) == 0 ? to + text.size() : nullptr;
}

}  // namespace weir
