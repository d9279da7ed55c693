// A field is staged before its column's type is known, because the server may be unavailable. It is converted when it is sent: a list
// becomes JSON, an array or bytes, a Duration a number or an interval, and an enum a name or a number.
#pragma once

#include <weir/postgres/columns.hpp>

namespace weir::postgres {

/// What must be known of a field to make sense of its column_text(). Savepoints hold it.
struct FieldShape {
  std::string name;
  Kind kind = Kind::Text;                                           // within all its lists and optionals
  std::uint32_t lists = 0;                                          // how deep they are nested
  std::optional<std::map<std::string, std::int64_t>> symbols = {};  // of an enum that has names
};
WEIR_LAZY_RECORD(FieldShape, name, kind, lists, symbols);

FieldShape shape_of(std::string_view name, const ValueType& type);

struct TableColumn {
  enum class Form : std::uint8_t { Other, Bool, Number, Time, TimeOfDay, Interval, Bytes, Jsonb };

  std::string name = {};
  std::string declared = "text";  // its type in SQL
  Form form = Form::Other;        // of an array: of its elements
  bool is_array = false;
  bool is_generated = false;
  bool is_identity = false;  // GENERATED ALWAYS, so that UPDATE cannot set it
  bool is_integer = false;   // or an array of them
};

struct TableColumns {
  std::vector<TableColumn> columns;
  bool takes_copy = true;  // views and tables under row-level security do not

  /// Null when there is none.
  const TableColumn* find(std::string_view name) const;
};

/// Asks the catalog. Throws PermanentFailure when there is no such table or view.
TableColumns columns_of(Connection& server, const std::string& table);

/// False when no value of the field could go into the column, or would change its meaning there.
bool can_hold(const TableColumn& column, const FieldShape& field);

/// Whether text_for() may give another text than it gets.
bool needs_conversion(const TableColumn& column, const FieldShape& field);
/// Converts the column_text() of a field to the text that the column accepts.
std::string text_for(const TableColumn& column, const FieldShape& field, std::string_view text);

}  // namespace weir::postgres
