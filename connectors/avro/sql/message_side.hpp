// The key or the value of a message: which columns of a table it has, and in which format.
#pragma once

#include <optional>
#include <string>

#include <weir/avro_tables/confluent_avro.hpp>

namespace weir::rows {

/// A value. The constructors throw TableError.
class MessageSide {
 public:
  /// The rules for the format that the option `key` names, if it is given.
  static OptionRules options(const TableOptions& options, const std::string& key);

  MessageSide(const TableOptions& options, const std::string& key, ColumnList columns, Fields fields);
  /// With a format of the connector's own.
  MessageSide(TableFormatPtr format, ColumnList columns, Fields fields);

  const ColumnList& columns() const { return columns_; }
  const Fields& fields() const { return fields_; }
  /// Where a column of the table is among them.
  std::optional<std::uint32_t> place_of(std::uint32_t column) const;
  /// The same for several columns, without those that the side lacks.
  ColumnList places_of(const ColumnList& columns) const;
  const TableFormat::Facts& facts() const { return facts_; }
  /// Whether no bytes at all stand for a NULL, both ways. Otherwise they are no row.
  bool is_raw() const { return is_raw_; }

  /// These two throw TableError for what the next two could not do.
  void check_reading(const FormatReading& reading) const;
  void check_writing(const std::string& topic) const;
  MakeDecoder decoders(const FormatReading& reading, OperatorContext& context) const;
  /// The topic is empty if there are several.
  std::unique_ptr<RowEncoder> encoder(const std::string& topic) const;

 private:
  ColumnList columns_;  // of the table
  Fields fields_;       // as the format calls them
  TableFormatPtr format_;
  std::optional<ConfluentAvro> avro_;  // in its place
  TableFormat::Facts facts_;
  bool is_raw_ = false;
};

/// Encodes keys or values. Lives in the task's thread.
class SideBytes {
 public:
  /// `places`: of the side's columns in the batches.
  SideBytes(const MessageSide& side, ColumnList places, const std::string& topic);

  /// For the sink's thread; see CodecEncoder.
  void prepare(const StopSignal& stop) const;
  bool ready() const { return waiting_ == nullptr || waiting_->ready(); }
  void bind(const RowBatch& batch);
  /// Valid until the next call. None for a NULL in the format raw.
  std::optional<std::string_view> encode(std::size_t row, Sign sign);

 private:
  ColumnList places_;
  bool is_raw_;
  std::unique_ptr<RowEncoder> encoder_;
  WaitingEncoder* waiting_;  // the encoder, if it is one
  Vectors columns_;
  RowBytes bytes_;
};

/// An entry of a vector of texts or bytes.
inline std::optional<std::string_view> bytes_or_none(const Vector& texts, std::size_t row) {
  return texts.is_null(row) ? std::nullopt : std::optional(texts.values<Text>()[row].view());
}

}  // namespace weir::rows
