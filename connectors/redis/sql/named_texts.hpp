// A hash or a stream's entry in Redis has a text under each name. As a format, a row is these names and texts in turn:
//
//   message := (name:field text:field)*        see staged_fields.hpp; a column that is NULL has none
//
// Values are formatted as in the format csv, decimals with all their digits.
#pragma once

#include <weir/tables/field_writer.hpp>
#include <weir/tables/table_format.hpp>

namespace weir::rows {

/// Throws TableError if a field is nested.
TableFormatPtr named_texts_format(const TableOptions& options, const Fields& fields);

}  // namespace weir::rows
