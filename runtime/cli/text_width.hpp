// A character occupies zero, one or two terminal columns. These functions measure and truncate UTF-8 by columns, in any locale. The text
// must not contain control characters (see printable.hpp); an invalid byte counts as one column.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace weir::cli {

std::size_t text_width(std::string_view text);

/// Truncates the text to at most `columns`. A truncated text ends in "…".
std::string cut_to(std::string_view text, std::size_t columns);

/// Truncates the text, or pads it on the right, to exactly `columns`.
std::string left_aligned(std::string_view text, std::size_t columns);
/// Like left_aligned, but pads on the left.
std::string right_aligned(std::string_view text, std::size_t columns);

/// Wraps the text at spaces where possible, but not before a "%". The last of `most_lines` is truncated.
std::vector<std::string> wrapped(std::string_view text, std::size_t columns, std::size_t most_lines);

}  // namespace weir::cli
