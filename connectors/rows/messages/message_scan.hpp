// Reads a table from the messages of any transport (connectors/message_source.hpp). A connector describes its messages, and says how to make
// the options of its transport:
//
//   const MessageScan scan{{payload}, {{"topic", MessageField::Topic}}};
//   SourceProperties facts = scan.facts();
//   GraphNode node = message_source<QueueSplit>(table, scan, plan, [](BadRows bad_rows) { return QueueReading{…}; });
#pragma once

#include <weir/connectors/message_source.hpp>
#include <weir/tables/message_metadata.hpp>
#include <weir/tables/message_side.hpp>
#include <weir/tables/table_nodes.hpp>
#include <weir/tables/table_reader.hpp>

namespace weir::rows {

/// A value.
struct MessageScan {
  MessageShape shape;
  std::vector<MessageMetadata> metadata = {};
  /// A format that ignores errors may decode some rows of a message before it finds the error. Kafka tables drop them; all others keep them.
  bool keeps_rows_of_bad_messages = true;

  /// The metadata are the message's own, and then those of the value's format with the prefix "value.".
  SourceProperties facts() const;
  BadRows bad_rows() const { return shape.key && shape.key->facts.bad_rows == BadRows::Skip ? BadRows::Skip : shape.value.facts.bad_rows; }
};

/// What a query reads of such a table, and where each column comes from. Makes the decoders of one task, and must outlive them.
class ColumnDecoders {
 public:
  /// Throws TableError for a type that a format lacks.
  ColumnDecoders(const TableSpec& table, MessageScan scan, ReadPlan plan);

  const ReadPlan& plan() const { return plan_; }
  std::unique_ptr<messaging::Decoder> make(const messaging::Origin& origin, OperatorContext& context);

 private:
  class ColumnDecoder;

  /// A column that both the key and the value have comes from the value, unless the message deletes.
  struct ColumnOrigin {
    std::optional<std::size_t> value;  // among the columns of that side's decoder
    std::optional<std::size_t> key;
    std::optional<std::size_t> metadata;  // in `metadata_`
  };

  MessageScan scan_;
  ReadPlan plan_;
  FormatReading value_;
  FormatReading key_;
  std::vector<MessageField> metadata_;
  std::vector<ColumnOrigin> origins_;
  MakeDecoder make_values_;
  MakeDecoder make_keys_;
};

template <class Transport>
class MessageTableSource final : public messaging::TransportSource<AnySource, Transport> {
 public:
  template <class Options>
  MessageTableSource(Options options, ColumnDecoders decoders)
      : messaging::TransportSource<AnySource, Transport>(std::move(options)), decoders_(std::move(decoders)) {}

  const RecordType& any_type() const override { return *decoders_.plan().type; }
  std::unique_ptr<AnySplitReader> open_any(const std::string& split, const SplitPosition& from, OperatorContext& context) override {
    auto reader = this->open_split(split, from, decoders_.make(this->origin_of(split), context), context);
    return table_reader(std::move(reader), decoders_.plan().rows_per_second, context);
  }

 private:
  ColumnDecoders decoders_;
};

/// `options(bad_rows)` is called once for each task, when it starts, so it may read secrets.
template <class Transport, class MakeOptions>
GraphNode message_source(const TableSpec& table, const MessageScan& scan, const ReadPlan& plan, MakeOptions options) {
  return source_node([decoders = ColumnDecoders(table, scan, plan), bad_rows = scan.bad_rows(), options = std::move(options)] {
    return std::make_unique<MessageTableSource<Transport>>(options(bad_rows), decoders);
  });
}

}  // namespace weir::rows
