// CSV as Flink has it, which is wider than RFC 4180 (csv_row.hpp): any quote, an escape character, comments, and rows that are empty.
//
//   row     := field (delimiter field)*              with comments: blanks before a row do not count, and one that begins with # is none
//   field   := plain | quote (byte | quote quote)* quote blank*
//   escape  := the escape character and any byte; 0, n, r and t mean what they do in C
#pragma once

#include <memory>
#include <optional>
#include <string>

#include <weir/tables/field_writer.hpp>
#include <weir/tables/table_format.hpp>

namespace weir::rows {

struct CsvDialect {
  char delimiter = ',';
  std::optional<char> quote = '"';
  std::optional<char> escape = {};
  std::string between_elements = ";";  // of an ARRAY or a ROW
  std::optional<std::string> null_literal = {};

  TimeStandard times = TimeStandard::Sql;
  bool has_header = false;  // the first row of a file names the fields

  bool has_comments = false;
  bool ignores_errors = false;  // a bad field is NULL, as are those that a row lacks
  bool trims = false;
  bool ignores_surplus = false;  // fields
  bool allows_last_delimiter = true;
  bool needs_all_fields = false;
  bool empty_is_null = false;

  DecimalStyle decimals = DecimalStyle::Shortest;
};

std::unique_ptr<AnyScanner> csv_scanner(const CsvDialect& dialect);
std::unique_ptr<RowDecoder> csv_decoder(std::string place, const FormatReading& reading, const CsvDialect& dialect);
std::unique_ptr<RowEncoder> csv_encoder(const Fields& fields, const CsvDialect& dialect);

}  // namespace weir::rows
