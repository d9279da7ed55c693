// Remembers the group of each combination of dictionary codes (dictionary_codes.hpp), so that a key is hashed once per dictionary and not
// once per row. It forgets the groups when a batch has other dictionaries. Not thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <span>

#include <weir/rows/vector.hpp>

namespace weir::rows {

class CodedGroups {
 public:
  /// Sets the group number of each row of the keys.
  using FindOrAdd = std::function<void(const Vectors& keys, std::span<std::uint32_t> numbers)>;

  /// Returns false, and does nothing, if a key has no codes or if there are too many combinations. `by_value` is called with the first row
  /// of each new combination, in the order of the rows.
  bool find_or_add(const Vectors& keys, std::span<std::uint32_t> numbers, const FindOrAdd& by_value);

 private:
  bool use_dictionaries_of(const Vectors& keys);
  std::span<const std::uint32_t> combined_codes(const Vectors& keys);
  /// Returns false if a combination has no group yet.
  bool look_up(std::span<const std::uint32_t> codes, std::span<std::uint32_t> numbers) const;

  Vectors dictionaries_;
  RowNumbers groups_;    // by combined code; kNoRow if it has not occurred
  RowNumbers combined_;  // scratch space
};

}  // namespace weir::rows
