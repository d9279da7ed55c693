// A position in compressed text is found by its line. Within a line that is read in parts, it also counts the parts before it:
//
//   SplitPosition::record := line  |  1 << 62 + parts << 40 + line
//
// Code that counts or orders the positions of arbitrary sources must therefore use these functions.
#pragma once

#include <utility>

#include <weir/dataflow/source.hpp>

namespace weir {

inline constexpr std::int64_t kWithinLine = std::int64_t{1} << 62;
inline constexpr std::int64_t kLinePartUnit = std::int64_t{1} << 40;  // more than any text has lines

constexpr std::int64_t record_within_line(std::int64_t line, std::int64_t parts) { return kWithinLine + (parts * kLinePartUnit) + line; }
constexpr std::int64_t line_parts_of(const SplitPosition& at) {
  return at.record < kWithinLine ? 0 : (at.record - kWithinLine) / kLinePartUnit;
}
constexpr std::int64_t record_number_of(const SplitPosition& at) { return at.record < kWithinLine ? at.record : at.record % kLinePartUnit; }

/// Within a line, the offset says only how far the reader has decompressed.
constexpr std::strong_ordering reading_order(const SplitPosition& a, const SplitPosition& b) {
  if (a.record < kWithinLine && b.record < kWithinLine) return a <=> b;
  return std::pair(record_number_of(a), line_parts_of(a)) <=> std::pair(record_number_of(b), line_parts_of(b));
}

}  // namespace weir
