// Decodes the bytes that a terminal sends into keys.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace weir::cli {

struct TopKey {
  enum class Kind : std::uint8_t { Text, Enter, Escape, Backspace, Up, Down, Left, Right, PageUp, PageDown, Home, End };
  Kind kind = Kind::Text;
  char byte = 0;  // for Text; a non-ASCII character yields one key per byte

  friend bool operator==(const TopKey&, const TopKey&) = default;
};

/// Parses the bytes of one read. Unknown control characters and escape sequences are skipped.
std::vector<TopKey> parse_keys(std::string_view bytes);

}  // namespace weir::cli
