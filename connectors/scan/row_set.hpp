// A row-at-a-time reader must find the end of each value before it can start the next, and mispredicts a branch wherever a row differs from
// the previous one. Up to 64 rows are therefore read in lockstep: each operation is a short loop over the rows that it applies to, and
// yields a bit per row instead of branching. These are the selection vectors of Boncz et al., "MonetDB/X100".
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace weir {

inline constexpr std::size_t kLockstepRows = 64;

/// A bit for each row.
using RowSet = std::uint64_t;

template <class T>
using ByRow = std::array<T, kLockstepRows>;

/// The set must not be empty.
inline std::size_t first_row(RowSet rows) { return static_cast<std::size_t>(__builtin_ctzll(rows)); }
inline RowSet only_row(std::size_t row) { return RowSet{1} << row; }

template <class Visit>
[[gnu::always_inline]] inline void for_rows(RowSet rows, Visit visit) {
  for (; rows != 0; rows &= rows - 1) visit(first_row(rows));
}

template <class Holds>
[[gnu::always_inline]] inline RowSet rows_where(RowSet rows, Holds holds) {
  RowSet found = 0;
  for (; rows != 0; rows &= rows - 1) found |= RowSet{holds(first_row(rows))} << first_row(rows);
  return found;
}

/// What is left to read of each row.
struct RowCursors {
  ByRow<const char*> at;
  ByRow<const char*> end;
};

struct RowTexts {
  ByRow<const char*> begin;
  ByRow<const char*> end;

  std::size_t size(std::size_t row) const { return static_cast<std::size_t>(end[row] - begin[row]); }
  std::string_view operator[](std::size_t row) const { return {begin[row], size(row)}; }
};

}  // namespace weir
