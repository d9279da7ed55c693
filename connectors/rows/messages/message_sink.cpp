#include <weir/tables/message_sink.hpp>

#include <weir/tables/row_stager.hpp>

namespace weir::rows {
namespace {

class MessageRowStager final : public RowStager {
 public:
  MessageRowStager(const TableSpec& table, const MessageSink& sink)
      : writer_(sink.writer()), upserts_(sink.shape.upserts), value_(std::make_shared<ColumnEncoder>(table, sink.shape.value, sink.topic)) {
    if (sink.shape.key) key_ = std::make_shared<ColumnEncoder>(table, *sink.shape.key, sink.topic);
    for (const MessageMetadata& metadata : sink.metadata) {
      if (const auto index = written_metadata(table, metadata.key)) metadata_.emplace_back(metadata.field, *index);
    }
  }

  StagingOptions open(OperatorContext& context, const BadRowOptions& errors) override {
    StagingOptions options = writer_->open(context, errors);
    await_encoder(options, key_);
    await_encoder(options, value_);
    return options;
  }

  void bind(const RowBatch& batch) override {
    batch_ = &batch;
    value_->bind(batch);
    if (key_) key_->bind(batch);
    for (const auto& [field, index] : metadata_) {
      if (field == MessageField::Topic) message_.topics = &batch.column(index);
      else if (field == MessageField::Timestamp) message_.times = &batch.column(index);
      else message_.headers = &batch.column(index);
    }
  }

  void append(std::string& staged, std::size_t row) override {
    message_.row = row;
    if (key_) message_.key = key_->encode(row);
    message_.value = upserts_ && batch_->sign(row) < 0 ? std::nullopt : value_->encode(row);
    writer_->stage(staged, message_);
  }

 private:
  const std::unique_ptr<StagingWriter> writer_;
  const bool upserts_;
  std::shared_ptr<ColumnEncoder> value_;  // both are owned with the staging options
  std::shared_ptr<ColumnEncoder> key_;
  std::vector<std::pair<MessageField, std::uint32_t>> metadata_;  // with their indexes in the batches
  const RowBatch* batch_ = nullptr;
  OutgoingMessage message_;
};

}  // namespace

std::optional<std::uint32_t> written_metadata(const TableSpec& table, const std::string& key) {
  for (std::uint32_t column = 0; column < table.columns.size(); ++column) {
    if (!table.columns[column].is_virtual && table.columns[column].metadata == key) return written_places(table, {column}).front();
  }
  return std::nullopt;
}

SinkProperties message_sink_facts(const MessageSink& sink) {
  sink.shape.value.format->check_writing(sink.shape.value.fields, sink.topic);
  if (sink.shape.key) sink.shape.key->format->check_writing(sink.shape.key->fields, sink.topic);
  SinkProperties facts{.takes = sink.shape.changes()};
  for (const MessageMetadata& metadata : sink.metadata) facts.metadata.push_back({metadata.key, metadata_type(metadata.field).or_null()});
  return facts;
}

GraphNode message_sink(const TableSpec& table, const MessageSink& sink, const WritePlan& plan) {
  return staged_sink_node(plan.name, table.options, [table, sink] { return std::make_unique<MessageRowStager>(table, sink); });
}

}  // namespace weir::rows
