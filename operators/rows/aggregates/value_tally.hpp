// Subtracting an infinity or a NaN from a sum does not restore the sum. Where rows may be retracted, floating-point aggregates therefore
// count these values beside the sum. The counts share the word of the cell that counts all values, which is a plain count as long as
// there are none:
//
//   word := count                                          an int64
//         | 0b01 positive negative count                   2, 15, 15 and 32 bits, the highest first
#pragma once

#include <cstdint>
#include <optional>

namespace weir::rows {

struct ValueTally {
  std::int64_t count = 0;
  std::int64_t positive = 0;  // values that are +Infinity or NaN
  std::int64_t negative = 0;  // values that are -Infinity or NaN

  static bool is_plain(std::int64_t word) { return word < kTag; }

  static ValueTally of(std::int64_t word) {
    if (is_plain(word)) return {word};
    return {word & kMostValues, word >> kPositiveShift & kMostSpecial, word >> kNegativeShift & kMostSpecial};
  }

  /// Returns nullopt if the counts do not fit.
  std::optional<std::int64_t> word() const {
    if (positive == 0 && negative == 0) return count;
    const auto fits = [](std::int64_t number, std::int64_t most) { return number >= 0 && number <= most; };
    if (!fits(count, kMostValues) || !fits(positive, kMostSpecial) || !fits(negative, kMostSpecial)) return std::nullopt;
    return kTag | positive << kPositiveShift | negative << kNegativeShift | count;
  }

  friend ValueTally operator+(const ValueTally& a, const ValueTally& b) {
    return {a.count + b.count, a.positive + b.positive, a.negative + b.negative};
  }

 private:
  static constexpr int kNegativeShift = 32;
  static constexpr int kPositiveShift = 47;
  static constexpr std::int64_t kTag = std::int64_t{1} << 62;
  static constexpr std::int64_t kMostValues = (std::int64_t{1} << kNegativeShift) - 1;
  static constexpr std::int64_t kMostSpecial = (std::int64_t{1} << (kPositiveShift - kNegativeShift)) - 1;
};

}  // namespace weir::rows
