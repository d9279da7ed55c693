// Fields of records as the text that PostgreSQL reads and writes for columns of the same names; the README lists the types.
#pragma once

#include <weir/connectors/message_format.hpp>
#include <weir/postgres/connection.hpp>

namespace weir {

template <class T>
struct Change;  // operators/changelog.hpp

namespace postgres {

/// Throws PermanentFailure unless the type is a record with fields.
std::vector<std::string> column_names(const ValueType& record);

/// Empty for an absent value. Zero bytes and bytes that are not UTF-8, which no column of text takes, become U+FFFD.
std::optional<std::string> column_text(const ValueType& type, const void* value);

/// Appends a record's fields in the text format of COPY, without a line end.
void append_copy_row(std::string& out, const ValueType& type, const void* record);

/// Reads tuples whose columns are in the order of a record's fields. One thread.
class TupleParser {
 public:
  explicit TupleParser(const ValueType& record);

  /// What is wrong with the tuple, if anything is.
  std::optional<std::string> parse(const Tuple& tuple, void* record);

 private:
  const ValueType& type_;
  std::vector<std::unique_ptr<RowParser>> json_;  // by field; null for a plain one
};

}  // namespace postgres
}  // namespace weir
