#include <weir/sql/relation_properties.hpp>

#include <algorithm>
#include <numeric>

namespace weir::sql {

Attribute Attribute::without_time() const {
  Attribute plain = *this;
  plain.time = TimeKind::None;
  plain.window.reset();
  plain.after_watermark_ms.reset();
  return plain;
}

Attribute Attribute::or_null() const {
  Attribute outer = *this;
  outer.type = type.or_null();
  outer.constant.reset();
  return outer;
}

bool Properties::is_unique(const ColumnList& key) const {
  const ColumnList known = as_set(key);
  const auto is_known = [&](std::uint32_t column) { return columns[column].constant || std::ranges::binary_search(known, column); };
  return std::ranges::any_of(unique_keys, [&](const ColumnList& unique) { return std::ranges::all_of(unique, is_known); });
}

ColumnList first_columns(std::size_t count) {
  ColumnList columns(count);
  std::iota(columns.begin(), columns.end(), 0U);
  return columns;
}

ColumnList as_set(ColumnList columns) {
  std::ranges::sort(columns);
  columns.erase(std::unique(columns.begin(), columns.end()), columns.end());
  return columns;
}

void add_columns(ColumnList& columns, const Expression& expression) {
  const ColumnList more = rows::columns_of(expression);
  columns.insert(columns.end(), more.begin(), more.end());
}

ColumnList renumbered(const ColumnList& columns, const ColumnList& mapping) {
  return mapped(columns, [&](std::uint32_t column) { return column < mapping.size() ? mapping[column] : kNoColumn; });
}

std::vector<ColumnList> surviving_keys(const std::vector<ColumnList>& keys, const ColumnList& mapping) {
  std::vector<ColumnList> surviving;
  for (const ColumnList& key : keys) {
    ColumnList moved = renumbered(key, mapping);
    if (std::ranges::find(moved, kNoColumn) == moved.end()) surviving.push_back(std::move(moved));
  }
  return surviving;
}

ColumnList inverse_mapping(const ColumnList& kept, std::size_t count) {
  ColumnList mapping(count, kNoColumn);
  for (std::uint32_t index = 0; index < kept.size(); ++index) {
    if (kept[index] < count && mapping[kept[index]] == kNoColumn) mapping[kept[index]] = index;
  }
  return mapping;
}

}  // namespace weir::sql
