// A hash or a stream's entry in Redis has a text under each name. As a format, a row is these names and texts in turn:
//
//   message := (name:field text:field)*        see staged_fields.hpp; a column that is NULL has none
//
// Values are formatted as in the format csv, decimals with all their digits.
#pragma once

#include <array>

#include <weir/tables/field_writer.hpp>
#include <weir/tables/table_format.hpp>

namespace weir::rows {

/// Spells the entries of one type, which is not nested. One thread.
class ValueSpeller {
 public:
  ValueSpeller(const DataType& type, TimeStandard times) : is_bytes_(type.id == TypeId::Bytes), writer_(type, times, DecimalStyle::Plain) {}

  /// The text of an entry that is not NULL. Valid until the next call.
  std::string_view text_of(const Vector& vector, std::size_t row);

 private:
  bool is_bytes_;
  FieldWriter writer_;
  std::array<char, FieldWriter::kRoom> room_{};
  std::string base64_;
};

/// Throws TableError if a field is nested.
TableFormatPtr named_texts_format(const TableOptions& options, const Fields& fields);

}  // namespace weir::rows
