// Spreadsheets on a Mac end lines in CR alone. Scanners look for LF only, which keeps them fast, so such text is rewritten before they see
// it. That leaves every byte in its place. Elsewhere a CR that stands alone is part of its line.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace weir {

/// How much of a text lines_end_in_cr() looks at: the first number of bytes, or the second if there is no LF among those.
inline constexpr std::size_t kShortHeadBytes = 4 << 10;
inline constexpr std::size_t kLongHeadBytes = 64 << 10;

/// Whether the beginning of a text has a CR that stands alone, no CRLF, and LF at most between quotes.
bool lines_end_in_cr(std::string_view text);

void replace_cr_by_lf(std::string& text);

}  // namespace weir
