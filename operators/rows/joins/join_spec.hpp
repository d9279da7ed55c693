// What all joins of rows are told. Input 0 is the left side and input 1 the right one. Conditions and results number the left side's
// columns first, then the right side's. Values.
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
  Semi,  // the left rows that have a partner
  Anti,  // the left rows that have none
  Mark,  // each left row, with a BOOLEAN that says whether it has one
};

/// Whether results are pairs of rows. Otherwise they are left rows.
constexpr bool makes_pairs(JoinType type) { return type <= JoinType::Full; }
/// Whether the rows of a side that have no partner are results, with NULLs for the other side.
constexpr bool preserves(JoinType type, std::uint32_t side) {
  return type == JoinType::Full || type == (side == kLeftSide ? JoinType::Left : JoinType::Right);
}
/// Whether results depend on whether a row of this side has a partner.
constexpr bool counts_partners(JoinType type, std::uint32_t side) { return makes_pairs(type) ? preserves(type, side) : side == kLeftSide; }

struct JoinSide {
  RowTypePtr type;
  KeyColumns key;          // the keys of both sides have the same storage and scale
  std::string state = {};  // what its kept_columns() mean, for the name of its table
};

struct JoinSpec {
  JoinType type = JoinType::Inner;
  std::array<JoinSide, 2> sides;
  std::vector<bool> null_matches;  // for each key column: whether NULL equals NULL in it
  Expression condition;            // what a pair with equal keys must fulfil; TRUE: nothing
  ColumnList results;              // the column behind those of both sides is the mark
  RowTypePtr output;
  /// The place of a scalar subquery: a left row with a second partner fails the job. Empty for any other join.
  std::string single_partner_at = {};

  std::uint32_t width(std::uint32_t side) const { return static_cast<std::uint32_t>(sides[side].type->fields().size()); }
  /// The number of a side's first column.
  std::uint32_t first_column(std::uint32_t side) const { return side == kLeftSide ? 0 : width(kLeftSide); }
  /// The columns of a side that the condition reads.
  ColumnList tested_columns(std::uint32_t side) const;
  /// The columns of a side that are stored beside the key: the tested ones, then those of the results.
  ColumnList kept_columns(std::uint32_t side) const;
  Fields kept_fields(std::uint32_t side) const;

  /// The name of a side's table. It differs where packed keys or rows would mean something else, so old ones are never misread.
  std::string state_of(std::uint32_t side) const;
};

/// Equal for columns whose packed rows mean the same. It is stored.
std::uint32_t layout_of(const Fields& fields);

}  // namespace weir::rows
