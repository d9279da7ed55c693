#include <weir/rows/join_spec.hpp>

#include <algorithm>
#include <numeric>

#include <weir/base/hash.hpp>

namespace weir::rows {
namespace {

/// Returns a text that is equal for types whose packed values are compatible.
std::string packing_of(const DataType& type) {
  if (type.is_exact()) return type.scale == 0 ? "number" : "number." + std::to_string(type.scale);
  if (type.is_real()) return "real";
  if (type.is_text()) return "text";
  if (type.is_timestamp()) return type.precision > kMillisPrecision ? "nanoseconds" : "milliseconds";
  if (!type.is_nested()) return to_text(type.or_null());
  std::string text = type.id == TypeId::Row ? "row( " : "list( ";
  for (const Field& field : type.fields) text += packing_of(field.type) + " ";
  return text + ")";
}

}  // namespace

ColumnList leading_columns(std::size_t count) {
  ColumnList columns(count);
  std::iota(columns.begin(), columns.end(), 0U);
  return columns;
}

ColumnList JoinSpec::tested_columns(std::uint32_t side) const {
  ColumnList tested;
  for (const std::uint32_t column : columns_of(condition)) {
    if (column - first_column(side) < width(side)) tested.push_back(column - first_column(side));
  }
  return sides[side].is_shared && !tested.empty() ? leading_columns(std::ranges::max(tested) + 1) : tested;
}

ColumnList JoinSpec::kept_columns(std::uint32_t side) const {
  if (sides[side].is_shared) return leading_columns(width(side));
  ColumnList kept = tested_columns(side);
  std::vector<bool> is_kept(width(side));
  for (const std::uint32_t column : kept) is_kept[column] = true;
  for (const std::uint32_t result : results) {
    const std::uint32_t column = result - first_column(side);
    if (column >= width(side) || is_kept[column]) continue;
    is_kept[column] = true;
    kept.push_back(column);
  }
  return kept;
}

std::uint32_t JoinSpec::stored_layout(std::uint32_t side) const {
  ColumnList columns = kept_columns(side);
  columns.insert(columns.end(), sides[side].key.key.begin(), sides[side].key.key.end());
  return layout_of(items_at(sides[side].type->fields(), columns));
}

std::string JoinSpec::state_of(std::uint32_t side) const {
  const JoinSide& of = sides[side];
  std::uint64_t hash = stored_layout(side);
  for (const std::uint32_t column : of.key.partitioned_by)
    hash = hash_join(hash, static_cast<std::uint64_t>(std::ranges::find(of.key.key, column) - of.key.key.begin()));
  return of.state + " #" + std::to_string(static_cast<std::uint32_t>(hash));
}

std::uint32_t layout_of(const Fields& fields) { return static_cast<std::uint32_t>(hash_bytes(packing_of(DataType::row(fields)))); }

}  // namespace weir::rows
