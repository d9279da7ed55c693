#include <weir/tables/picked_columns.hpp>

#include <algorithm>
#include <set>
#include <utility>

#include <weir/tables/table_nodes.hpp>

namespace weir::rows {

PickedColumns::PickedColumns(std::vector<FieldPath> paths, const ColumnList& also, std::uint32_t or_else) : paths_(std::move(paths)) {
  std::set<std::uint32_t> columns(also.begin(), also.end());
  for (const FieldPath& path : paths_) columns.insert(path.front());
  if (columns.empty()) columns.insert(or_else);
  columns_.assign(columns.begin(), columns.end());
}

std::uint32_t PickedColumns::place_of(std::uint32_t column) const {
  return static_cast<std::uint32_t>(std::ranges::lower_bound(columns_, column) - columns_.begin());
}

Vectors PickedColumns::pick(const Vectors& read) const {
  Vectors picked;
  picked.reserve(paths_.size());
  for (const FieldPath& path : paths_) picked.push_back(field_at(read[place_of(path.front())], path));
  return picked;
}

}  // namespace weir::rows
