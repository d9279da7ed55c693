// A column that was decoded from a dictionary can carry its codes, so that an operator works once per dictionary entry instead of once per
// row. The vector still holds all its values, and an operator that ignores the codes gives the same result.
//
// The codes belong to the shared pointer and not to the Vector, so no copy, gather or append can inherit outdated codes.
#pragma once

#include <cstddef>

#include <weir/rows/vector.hpp>

namespace weir::rows {

struct DictionaryCodes {
  /// With more entries than this, a table that is indexed by the codes no longer fits in the cache, and few rows repeat an entry.
  static constexpr std::size_t kMostEntries = 16'384;

  VectorPtr dictionary;  // may have NULLs and duplicates
  RowNumbers codes;      // the dictionary entry of each row
};

/// The values must not be nested.
VectorPtr share_with_codes(Vector values, DictionaryCodes codes);
/// Returns null if the vector has no codes.
const DictionaryCodes* codes_of(const VectorPtr& vector);

/// Returns the vector for modification, after replacing it with a copy if it is shared or has codes.
Vector& own_vector(VectorPtr& vector);

/// Appends vectors of one type to each other. The result has codes if all pieces have codes of the same dictionary.
VectorPtr concatenate(const Vectors& pieces);

}  // namespace weir::rows
