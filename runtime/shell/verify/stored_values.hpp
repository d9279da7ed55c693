// A sink does not keep every value as it is: CSV may not tell NULL from an empty string, and a column of a database may have fewer digits
// than the script declares. These types predict what is read back, so that such a loss is no difference.
#pragma once

#include <limits>

#include <weir/tables/message_side.hpp>

namespace weir::shell {

/// What the store does to the values of one column.
struct ColumnStorage {
  int digits = std::numeric_limits<int>::max();  // that it keeps after the point, of a timestamp or a decimal
  bool truncates = false;                        // the other digits; otherwise it rounds
  bool pads = false;                             // strings with blanks
  bool blank_is_null = false;
  /// If the result cannot be predicted, how far it may be from the value. Times count in seconds.
  double absolute_error = 0;
  double relative_error = 0;
};

/// Returns one for each column of a table without virtual columns. Asks the server of a JDBC table, and throws Failure if that fails.
std::vector<ColumnStorage> storage_of_columns(const rows::TableSpec& table);
/// Returns a column of the primary key whose values a JDBC table's server may pad, round or reformat. Throws like storage_of_columns().
std::optional<std::string> converted_key_column(const rows::TableSpec& table);

/// Returns the key of a Kafka sink's messages if their values have its columns too. A source takes these columns from the value.
std::optional<rows::MessageSide> repeated_message_key(const rows::TableSpec& sink);
/// For the stored rows of such a sink: returns the table with a last column that has the bytes of the key, or NULL for none.
rows::TableSpec with_raw_message_key(rows::TableSpec stored);
inline constexpr const char* kMessageKeyColumn = "(message key)";

/// Encodes and decodes rows with the formats of a table that has no virtual columns. Formats with a schema registry are left out, since
/// encoding would register a schema. For one task.
class FormatRoundTrip {
 public:
  FormatRoundTrip(const rows::TableSpec& table, OperatorContext& context);

  /// A row that cannot be decoded stays as it is. Throws PermanentFailure for a value that the format cannot hold, as the sink would.
  rows::Vectors apply(rows::Vectors columns, std::size_t size);

 private:
  struct Side {
    rows::MessageSide side;
    std::unique_ptr<rows::RowEncoder> encoder;
    rows::MakeDecoder decoders;
    std::unique_ptr<rows::RowDecoder> decoder;
  };

  void add(rows::MessageSide side, OperatorContext& context);

  std::vector<Side> sides_;
};

}  // namespace weir::shell
