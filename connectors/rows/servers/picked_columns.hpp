// Servers and codecs give whole columns, and a query wants paths into them, some twice. PickedColumns says which columns to ask for, and
// makes the query's vectors of them. A value.
#pragma once

#include <vector>

#include <weir/tables/table_connector.hpp>

namespace weir::rows {

class PickedColumns {
 public:
  /// `also` are read though the query may not want them. If no column is needed, `or_else` is read.
  PickedColumns(std::vector<FieldPath> paths, const ColumnList& also, std::uint32_t or_else);

  /// In ascending order.
  const ColumnList& columns() const { return columns_; }
  /// Where one of them is among them.
  std::uint32_t place_of(std::uint32_t column) const;
  /// A vector for each path, from one for each of columns().
  Vectors pick(const Vectors& read) const;

 private:
  std::vector<FieldPath> paths_;
  ColumnList columns_;
};

}  // namespace weir::rows
