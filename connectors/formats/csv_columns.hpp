// Matches the columns in a CSV header with the fields of a record, and words the errors when that fails.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

/// The delimiters that are detected automatically. The comma must be last.
inline constexpr std::string_view kUsualDelimiters = ";\t|,";

struct CsvHeaderRow {
  std::string_view text;
  char delimiter = ',';
  const std::vector<std::string>& names;
};

struct CsvColumns {
  std::vector<const ValuePart*> fields;  // of each column; null where it has none
  std::vector<std::string> warnings;     // of optional fields that a column nearly matches
};

/// Errors and warnings do not include a file position.
Result<CsvColumns> match_columns(const ValueType& record, const CsvHeaderRow& header);

/// Whether a space follows each delimiter, as people type lists.
bool is_padded(std::string_view header, char delimiter);

/// For a message: names the delimiter, other than the one that was used, with which the header would have the column.
std::string delimiter_advice(std::string_view header, char used, std::string_view column);

/// The type that a column has where it is not empty.
inline const ValueType& present(const ValuePart& field) { return field.type->kind == Kind::Optional ? *field.type->element : *field.type; }

/// "field 'id' (int64)".
std::string field_text(const ValuePart& field);

}  // namespace weir
