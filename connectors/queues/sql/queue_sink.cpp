#include <weir/queues_tables/queue_sink.hpp>

#include <utility>

#include <weir/connectors/staged_fields.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

class MessageStager final : public PayloadStager {
 public:
  MessageStager(const TableSpec& table, const MessageSink& sink)
      : PayloadStager(sink.staging(), sink.payload, written_places(table, sink.payload.columns()), sink.topic),
        sink_(sink),
        topic_place_(written_metadata(table, sink.topic_key)) {}

  void append(std::string& staged, std::size_t row) override {
    const auto topic = topic_place_ ? bytes_or_none(batch().column(*topic_place_), row) : std::nullopt;
    sink_.stage(staged, topic.value_or(sink_.topic), payload(row));
  }

 private:
  const MessageSink sink_;
  const std::optional<std::uint32_t> topic_place_;
};

}  // namespace

PayloadStager::PayloadStager(StagingOptions staging, const MessageSide& payload, ColumnList places, const std::string& topic)
    : staging_(std::move(staging)), bytes_(payload, std::move(places), topic) {}

StagingOptions PayloadStager::open(OperatorContext& /*context*/, const BadRowOptions& errors) {
  StagingOptions options = staging_;
  options.errors = errors;
  options.connect = [this](const PublisherContext& publishing) {
    bytes_.prepare(publishing.stop);
    return staging_.connect(publishing);
  };
  options.can_encode = [this] { return bytes_.ready(); };
  return options;
}

void PayloadStager::bind(const RowBatch& batch) {
  batch_ = &batch;
  bytes_.bind(batch);
}

void MessageSink::stage_confirmed(std::string& staged, std::string_view topic, std::string_view payload) {
  stage_field(staged, topic);
  stage_field(staged, payload);
}

std::optional<std::uint32_t> written_metadata(const TableSpec& table, const std::string& key) {
  for (std::uint32_t column = 0; column < table.columns.size(); ++column) {
    if (!table.columns[column].is_virtual && table.columns[column].metadata == key) return written_places(table, {column}).front();
  }
  return std::nullopt;
}

WriteFacts message_sink_facts(const MessageSink& sink) {
  sink.payload.check_writing(sink.topic);
  WriteFacts facts{.takes = sink.payload.facts().changes};
  if (!sink.topic_key.empty()) facts.metadata.push_back({sink.topic_key, DataType::of(TypeId::VarChar).or_null()});
  return facts;
}

GraphNode message_sink(const TableSpec& table, const MessageSink& sink, const WritePlan& plan) {
  return staged_sink_node(plan.name, table.options, [table, sink] { return std::make_unique<MessageStager>(table, sink); });
}

}  // namespace weir::rows
