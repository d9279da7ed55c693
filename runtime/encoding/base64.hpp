// Bytes as text, in the standard alphabet of RFC 4648.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace weir::rows {

/// With padding.
void append_base64(std::string& out, std::string_view bytes);

/// Padding may be left out. Empty for a text with other characters, line breaks too.
std::optional<std::string> bytes_from_base64(std::string_view text);

}  // namespace weir::rows
