// What the bytes of a file's line or of a message mean: json, csv, raw and debezium-json, read and written as Flink does. Connectors
// that move bytes share them:
//
//   const TableFormatPtr format = make_format(table.options, "value.format");       its options begin with "value.json."
//   const auto decoder = format->decoder("bids/3", {.fields = fields, .columns = wanted});
//   for (…) if (const auto error = decoder->decode(message_row(bytes, offset))) bad_rows.handle(…);
//   DecodedRows rows = decoder->take();
//
// A format serves any thread; a decoder or an encoder one.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/connectors/bad_rows.hpp>
#include <weir/connectors/row_scanner.hpp>
#include <weir/tables/row_bytes.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

struct FormatReading {
  Fields fields;  // all that a message has
  /// Into `fields`. A first step beyond them counts on in the format's metadata().
  std::vector<FieldPath> columns;
  /// Set where changes are wanted as upserts: the columns of the primary key among `fields`. The others, such as those of a Kafka key or
  /// of a partition's folder, are the same for all rows of a message.
  std::optional<ColumnList> upsert_key = {};
};

struct DecodedRows {
  Vectors columns;
  std::vector<Sign> signs;  // empty where all rows came
  std::size_t size = 0;
};

/// Collects rows in columns. It is a RowParser, so that the readers of files, topics and queues can drive it; the records that they
/// hand it stay untouched.
class RowDecoder : public RowParser {
 public:
  /// Adds the rows of one line or message, which may be none or several. After an error nothing was added.
  virtual std::optional<FormatError> decode(const Row& row) = 0;
  /// Exactly how many rows take() would give. Callers attach a message's key and metadata to its rows by this count, so decode() must
  /// decide which rows a message has.
  virtual std::size_t size() const = 0;
  virtual DecodedRows take() = 0;

  std::optional<FormatError> parse(const Row& row, const ValueType& /*type*/, void* /*records*/) final { return decode(row); }
};

class RowEncoder {
 public:
  virtual ~RowEncoder() = default;
  /// The rows that append() is asked for next: a vector for each field, borrowed.
  virtual void bind(const Vectors& columns) = 0;
  /// Without a line end. Throws PermanentFailure for a value that the format cannot hold.
  virtual void append(RowBytes& out, std::size_t row, Sign sign) = 0;
};

/// decoder() and encoder() throw TableError for a type that the format lacks, so call them once while planning.
class TableFormat {
 public:
  struct Facts {
    std::string extension;  // of files
    RowChanges changes = RowChanges::Appends;
    BadRows bad_rows = BadRows::Fail;  // what to do with the errors of decode()
    std::vector<MetadataKey> metadata = {};
  };

  virtual ~TableFormat() = default;
  virtual Facts facts() const = 0;
  /// Cuts a file into what decode() takes: lines that are not empty, unless the format knows better.
  virtual std::unique_ptr<AnyScanner> scanner() const;
  /// `place` is what errors call the file or partition.
  virtual std::unique_ptr<RowDecoder> decoder(std::string place, const FormatReading& reading) const = 0;
  virtual std::unique_ptr<RowEncoder> encoder(const Fields& fields) const = 0;
};
using TableFormatPtr = std::shared_ptr<const TableFormat>;  // owned by the factories of sources and sinks

/// Whether the functions below know a format of this name.
bool is_builtin_format(std::string_view name);
/// The rules for the format that the option `key` names: "format", "key.format" or "value.format". None if it is not given.
OptionRules format_options(const TableOptions& options, const std::string& key);
TableFormatPtr make_format(const TableOptions& options, const std::string& key);

}  // namespace weir::rows
