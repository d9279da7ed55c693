// Bytes as text, in the standard alphabet of RFC 4648.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace weir {

/// Appends the encoded bytes, with padding.
void append_base64(std::string& out, std::string_view bytes);

/// Decodes a text, whose padding may be left out. Empty if it has a character outside the alphabet, such as a line break.
std::optional<std::string> bytes_from_base64(std::string_view text);

}  // namespace weir
