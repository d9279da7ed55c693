// Makes a format of tables from a MessageCodec of C++ jobs. The codec reads and writes records whose type a RowLayout builds from the
// table's columns. Avro, Protobuf and JSON Schema are such formats; they live in modules, since they need libraries of their own.
#pragma once

#include <weir/connectors/changelog_envelope.hpp>
#include <weir/connectors/message_codec.hpp>
#include <weir/tables/table_format.hpp>

namespace weir::rows {

/// Which format a table has selected for its keys or its values.
struct FormatRequest {
  std::string name;
  TableOptions options;  // without their prefix
  MessagePart part = MessagePart::Value;
  Fields fields;
};

/// The type of the function weir_FOLDER_format(), which a module exports for each folder that declares formats. It throws TableError.
using FormatEntry = void(const FormatRequest& request, PayloadFormatPtr& format);

struct CodecFormat {
  /// Called when a task starts, so it may read secrets.
  std::function<SharedCodec()> codec;
  /// If set, the codec's records are envelopes with the fields of envelope_fields(), and the table is updating.
  const ChangelogEnvelope* envelope = nullptr;
  /// If set, NULL elements of arrays and maps are written as empty values, and NULL strings among them as this text.
  std::optional<std::string> null_string = {};
  /// For planning. They get the type of the records, and throw PermanentFailure. `topic` is empty if rows choose their topics.
  std::function<void(const ValueType& record)> check_reading = {};
  std::function<void(const ValueType& record, const std::string& topic)> check_writing = {};
};

/// The format follows the option 'ignore-parse-errors'. Throws TableError if there are no fields.
PayloadFormatPtr codec_format(const FormatRequest& request, CodecFormat format);

/// The old row, the new row and the operation.
Fields envelope_fields(const ChangelogEnvelope& envelope, const Fields& row);

/// The type with the elements of its arrays and maps NOT NULL, at any depth.
DataType without_null_elements(DataType type);

}  // namespace weir::rows
