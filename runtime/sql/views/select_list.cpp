#include <weir/sql/select_list.hpp>

#include <weir/base/mapped.hpp>
#include <weir/rows/view_requests.hpp>
#include <weir/sql/relation_properties.hpp>

namespace weir::sql {

SelectList::SelectList(const Expressions& results, const rows::Fields& view) {
  for (const Expression& result : results) {
    types_.push_back(result.type());
    for (const std::uint32_t column : rows::columns_of(result)) columns_.push_back(column);
  }
  columns_ = columns_.empty() ? ColumnList{0} : as_set(columns_);
  fields_ = items_at(view, columns_);
  ColumnList positions(view.size());
  for (std::uint32_t i = 0; i < columns_.size(); ++i) positions[columns_[i]] = i;
  evaluator_ = rows::Evaluator(mapped(results, [&](const Expression& result) { return rows::renumber(result, positions); }));
}

std::string SelectList::evaluate(std::string_view page, ValueFormat format) {
  rows::PageEntries entries = rows::entries_of_page(page, fields_);
  const rows::Vectors results = evaluator_.evaluate(rows::columns_of_packed(fields_, entries.rows), entries.rows.size());
  std::string out;
  ResultValues values(out, format);
  for (std::size_t row = 0; row < entries.rows.size(); ++row) {
    for (std::int64_t copy = 0; copy < entries.counts[row]; ++copy) {
      for (std::size_t i = 0; i < results.size(); ++i) values.add(*results[i], row, types_[i]);
    }
  }
  return out;
}

}  // namespace weir::sql
