// Formats numbers like std::to_chars, but without branching on their length, which the processor cannot predict in real data. Each function
// returns the end of the number, and may overwrite up to kDigitsRoom bytes.
#pragma once

#include <cmath>
#include <cstddef>
#include <cstdint>

namespace weir {

inline constexpr std::size_t kDigitsRoom = 48;

char* write_digits(char* to, std::int64_t number);

/// True if write_fixed() accepts the number. Integers in this range are exact.
inline bool fits_fixed(double number) { return std::abs(number) >= 1e-6 && std::abs(number) < 1e15; }
inline bool fits_fixed(float number) { return std::abs(number) >= 1e-6F && std::abs(number) < 1e7F; }

/// Writes the shortest digits that round-trip, without an exponent, using Dragonbox.
char* write_fixed(char* to, double number);
char* write_fixed(char* to, float number);

}  // namespace weir
