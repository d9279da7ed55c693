// Converts between record fields and PostgreSQL's text format. deploy/manual/connectors/postgres.md lists the type mapping.
#pragma once

#include <map>

#include <weir/connectors/message_format.hpp>
#include <weir/postgres/connection.hpp>
#include <weir/record/decimal_units.hpp>

namespace weir {

template <class T>
struct Change;  // operators/changelog.hpp

namespace postgres {

/// Throws PermanentFailure unless the type is a record with fields.
std::vector<std::string> column_names(const ValueType& record);

/// Empty for an absent value. Zero bytes and bytes that are not UTF-8, which no column of text takes, become U+FFFD. An enum is its
/// symbol if it has one. Lists, maps and records are JSON, but lists of numbers may have NaN, Infinity and -Infinity; text_for() makes of
/// that what a column takes.
std::optional<std::string> column_text(const ValueType& type, const void* value);

/// A text as a field of COPY's text format, and back.
void append_copy_field(std::string& out, std::string_view text);
std::string copy_field_text(std::string_view field);

/// These two append column_text() as a field of COPY's text format.
void append_copy_value(std::string& out, const ValueType& type, const void* value);
void append_copy_text(std::string& out, std::string_view text);

/// Appends a record's fields in the text format of COPY, without a line end.
void append_copy_row(std::string& out, const ValueType& type, const void* record);

/// Reads tuples whose columns are in the order of a record's fields. One thread.
class TupleParser {
 public:
  explicit TupleParser(const ValueType& record, Rounding decimals = Rounding::Refuse);

  /// What is wrong with the tuple, if anything is.
  std::optional<std::string> parse(const Tuple& tuple, void* record);

 private:
  /// These return what is wrong with the text, to follow "does not fit its field".
  std::optional<std::string> read(std::string_view text, const ValueType& type, void* value);
  std::optional<std::string> read_array(std::string_view text, const ValueType& list, void* value);

  const ValueType& type_;
  Rounding decimals_;
  std::map<const ValueType*, std::unique_ptr<RowParser>> json_;
};

}  // namespace postgres
}  // namespace weir
