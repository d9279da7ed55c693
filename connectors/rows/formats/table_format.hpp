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

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/connectors/bad_rows.hpp>
#include <weir/connectors/encoder.hpp>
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
  std::size_t size = 0;
  Vectors columns = {};
  std::vector<Sign> signs = {};  // empty where all rows came
};

/// Collects rows in columns. It is a RowParser, so that the readers of files, topics and queues can drive it; the records that they
/// hand it stay untouched.
class RowDecoder : public RowParser {
 public:
  /// False while the schema of this message is being fetched; the task is woken when it has come. decode() of the message comes next.
  virtual bool ready(std::string_view /*message*/) { return true; }
  /// Adds the rows of one line or message, which may be none or several. After an error nothing was added, except that a format
  /// that ignores errors may keep the valid rows of a JSON array or of several CSV lines.
  virtual std::optional<FormatError> decode(const Row& row) = 0;
  /// The fast path for many lines at once; see RowParser::parse_usual_rows().
  virtual ParsedRows decode_lines(std::string_view /*text*/, std::size_t /*most*/) { return {}; }
  /// Exactly how many rows take() would give. Callers attach a message's key and metadata to its rows by this count, so decode() must
  /// decide which rows a message has.
  virtual std::size_t size() const = 0;
  virtual DecodedRows take() = 0;

  bool checks_utf8() const final { return true; }  // each format has its own rule for invalid text
  std::optional<FormatError> parse(const Row& row, const ValueType& /*type*/, void* /*records*/) final { return decode(row); }
  ParsedRows parse_usual_rows(std::string_view text, std::size_t most, const ValueType& /*type*/, void* /*records*/) override {
    return decode_lines(text, most);
  }
};

class RowEncoder {
 public:
  virtual ~RowEncoder() = default;
  /// As in messaging::Encoder, for a format with a schema registry.
  virtual void prepare(const StopSignal& /*stop*/) {}
  virtual bool ready() const { return true; }
  /// The rows that append() is asked for next: a vector for each field, borrowed.
  virtual void bind(const Vectors& columns) = 0;
  /// Without a line end. Throws PermanentFailure for a value that the format cannot hold.
  virtual void append(RowBytes& out, std::size_t row, Sign sign) = 0;
};

/// Makes the decoders of one task. `place` is what errors call the partition or queue.
using MakeDecoder = std::function<std::unique_ptr<RowDecoder>(const std::string& place, const std::string& topic)>;

/// The format of the keys or values of messages. A format that needs a schema registry implements this; all others are TableFormats.
class PayloadFormat {
 public:
  struct Facts {
    std::string extension;  // of files
    RowChanges changes = RowChanges::Appends;
    BadRows bad_rows = BadRows::Fail;  // what to do with the errors of decode()
    std::vector<MetadataKey> metadata = {};
    bool json_lines = false;      // decode_lines() reads messages that are joined by line feeds, and makes one row of each
    bool null_is_absent = false;  // an absent key or value stands for a NULL, in both directions; otherwise it is no row
  };

  virtual ~PayloadFormat() = default;
  virtual Facts facts() const = 0;
  /// For planning: these two throw TableError for what the next two could not do. `topic` is empty if rows choose their topics.
  virtual void check_reading(const FormatReading& reading) const = 0;
  virtual void check_writing(const Fields& fields, const std::string& topic) const = 0;
  /// For a task that starts: these two may read secrets. The first borrows the context.
  virtual MakeDecoder decoders(const FormatReading& reading, OperatorContext& context) const = 0;
  virtual std::unique_ptr<RowEncoder> topic_encoder(const Fields& fields, const std::string& topic) const = 0;
};
using PayloadFormatPtr = std::shared_ptr<const PayloadFormat>;  // owned by the factories of sources and sinks

/// A format of both files and messages. decoder() and encoder() throw TableError for a type that it lacks, so call them once while planning.
class TableFormat : public PayloadFormat {
 public:
  /// Cuts a file into what decode() takes: lines that are not empty, unless the format knows better.
  virtual std::unique_ptr<AnyScanner> scanner() const;
  /// `place` is what errors call the file or partition.
  virtual std::unique_ptr<RowDecoder> decoder(std::string place, const FormatReading& reading) const = 0;
  virtual std::unique_ptr<RowEncoder> encoder(const Fields& fields) const = 0;

  void check_reading(const FormatReading& reading) const final { decoder({}, reading); }
  void check_writing(const Fields& fields, const std::string& /*topic*/) const final { encoder(fields); }
  /// The function borrows the format, too.
  MakeDecoder decoders(const FormatReading& reading, OperatorContext& context) const final;
  std::unique_ptr<RowEncoder> topic_encoder(const Fields& fields, const std::string& /*topic*/) const final { return encoder(fields); }
};
using TableFormatPtr = std::shared_ptr<const TableFormat>;  // owned by the factories of sources and sinks

/// Whether the functions below know a format of this name.
bool is_builtin_format(std::string_view name);
/// The format that the option `key` names: "format", "key.format" or "value.format".
TableFormatPtr make_format(const TableOptions& options, const std::string& key);
/// The same, with the defaults and limits that the format has in messages.
TableFormatPtr make_builtin_message_format(const TableOptions& options, const std::string& key);

}  // namespace weir::rows
