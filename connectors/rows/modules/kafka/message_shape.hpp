// Which columns of a table a message has in its key and in its value, and in which formats. Values; constructors throw TableError.
#pragma once

#include <optional>
#include <string>

#include <weir/kafka_tables/confluent_avro.hpp>
#include <weir/kafka_tables/kafka_options.hpp>

namespace weir::rows {

/// The key or the value.
class MessageSide {
 public:
  /// The rules for the format that the option `key` names, if it is given.
  static OptionRules options(const TableOptions& options, const std::string& key);

  MessageSide(const TableOptions& options, const std::string& key, ColumnList columns, Fields fields);

  const ColumnList& columns() const { return columns_; }
  const Fields& fields() const { return fields_; }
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
  bool is_raw_;
};

struct MessageShape {
  KafkaTable kind;
  std::optional<MessageSide> key;
  MessageSide value;

  RowChanges changes() const { return kind == KafkaTable::Upsert ? RowChanges::Upserts : value.facts().changes; }
};

MessageShape message_shape_of(KafkaTable kind, const TableSpec& table);

}  // namespace weir::rows
