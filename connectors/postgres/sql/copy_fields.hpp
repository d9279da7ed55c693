// Writes the rows of a batch in the text format of COPY, byte for byte as postgres::append_copy_row() writes their records. Columns of the
// common types are read straight from their vectors; only the others are converted to records first. One thread.
#pragma once

#include <string>
#include <vector>

#include <weir/tables/row_layout.hpp>

namespace weir::rows {

class CopyFields {
 public:
  explicit CopyFields(const Fields& fields);

  /// Borrows a vector for each field.
  void bind(const Vectors& columns, std::size_t size);
  /// Without a line end.
  void append(std::string& out, std::size_t row) const;

 private:
  const Fields fields_;
  const RowLayoutPtr others_;  // the fields without a fast path
  RowRecords records_;         // of these
  const Vectors* columns_ = nullptr;
};

}  // namespace weir::rows
