#include <weir/parquet_tables/field_selection.hpp>

#include <algorithm>
#include <utility>

namespace weir::rows {
namespace {

/// A ROW with only the fields that the paths lead to or through.
DataType pruned(DataType row, const std::vector<FieldPath>& paths) {
  if (std::ranges::any_of(paths, &FieldPath::empty)) return row;
  const Fields all = std::exchange(row.fields, {});
  for (std::uint32_t i = 0; i < all.size(); ++i) {
    std::vector<FieldPath> inner;
    for (const FieldPath& path : paths) {
      if (path.front() == i) inner.emplace_back(path.begin() + 1, path.end());
    }
    if (!inner.empty()) row.fields.push_back({all[i].name, pruned(all[i].type, inner)});
  }
  return row;
}

}  // namespace

FieldSelection::FieldSelection(const Fields& all, std::vector<FieldPath> columns)
    : fields(pruned(DataType::row(all), columns).fields), paths(std::move(columns)) {
  for (FieldPath& path : paths) {
    const Fields* declared = &all;
    const Fields* kept = &fields;
    for (std::uint32_t& step : path) {
      const Field& field = (*declared)[step];
      step = std::ranges::find(*kept, field.name, &Field::name) - kept->begin();
      declared = &field.type.fields;
      kept = &(*kept)[step].type.fields;
    }
  }
}

ScanFilters filters_on_fields(const ScanFilters& filters, const ColumnList& fields) {
  ScanFilters kept;
  const auto is_field = [&](std::uint32_t column) { return fields[column] != FieldSelection::kNoField; };
  for (const Expression& conjunct : filters.conjuncts) {
    if (std::ranges::all_of(columns_of(conjunct), is_field)) kept.conjuncts.push_back(renumber(conjunct, fields));
  }
  for (const auto& [column, filter] : filters.runtime_filters) {
    if (is_field(column)) kept.runtime_filters.push_back({fields[column], filter});
  }
  return kept;
}

}  // namespace weir::rows
