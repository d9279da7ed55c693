// The specification that all row joins share. Input 0 is the left side and input 1 the right side. Conditions and results number the left
// side's columns first, then the right side's. Value types.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include <weir/rows/expression.hpp>
#include <weir/rows/row_keys.hpp>

namespace weir::rows {

inline constexpr std::uint32_t kLeftSide = 0;
inline constexpr std::uint32_t kRightSide = 1;

enum class JoinType : std::uint8_t {
  Inner,
  Left,
  Right,
  Full,
  Semi,  // the left rows that have a match
  Anti,  // the left rows that have no match
  Mark,  // each left row, with a BOOLEAN that says whether it has a match
};

/// Whether results are pairs of rows. Otherwise they are left rows.
constexpr bool makes_pairs(JoinType type) { return type <= JoinType::Full; }
/// Returns true if unmatched rows of the side are emitted, with NULLs for the other side.
constexpr bool preserves(JoinType type, std::uint32_t side) {
  return type == JoinType::Full || type == (side == kLeftSide ? JoinType::Left : JoinType::Right);
}
/// Returns true if the results depend on whether a row of this side has a match.
constexpr bool counts_matches(JoinType type, std::uint32_t side) { return makes_pairs(type) ? preserves(type, side) : side == kLeftSide; }

struct JoinSide {
  RowTypePtr type;
  KeyColumns key;          // the keys of both sides have the same storage and scale
  std::string state = {};  // describes its kept_columns(), for the name of its table
  bool is_shared = false;  // its rows are those of a shared index, which stores all columns in their order
};

struct JoinSpec {
  JoinType type = JoinType::Inner;
  std::array<JoinSide, 2> sides;
  std::vector<bool> null_matches;  // for each key column: whether NULL equals NULL in it
  Expression condition;            // the residual condition for pairs with equal keys; TRUE if there is none
  ColumnList results;              // the index after the columns of both sides is the mark
  RowTypePtr output;
  /// The location of a scalar subquery, for which a second match of a left row fails the job. Empty for any other join.
  std::string single_match_at = {};

  std::uint32_t width(std::uint32_t side) const { return static_cast<std::uint32_t>(sides[side].type->fields().size()); }
  /// Returns the index of a side's first column.
  std::uint32_t first_column(std::uint32_t side) const { return side == kLeftSide ? 0 : width(kLeftSide); }
  /// The columns of a side that the condition reads.
  ColumnList tested_columns(std::uint32_t side) const;
  /// Returns the columns of a side that are stored with the key: those that the condition reads, then those of the results.
  ColumnList kept_columns(std::uint32_t side) const;
  /// Returns layout_of() for a side's kept columns, followed by its key.
  std::uint32_t stored_layout(std::uint32_t side) const;

  /// Returns the name of a side's table. It changes whenever packed keys or rows would mean something else, so old state is never misread.
  std::string state_of(std::uint32_t side) const;
};

/// 0, 1, ..., count - 1.
ColumnList leading_columns(std::size_t count);
/// Returns a hash that is equal for column lists whose packed rows are compatible. It is stored.
std::uint32_t layout_of(const Fields& fields);

}  // namespace weir::rows
