// The connectors kafka and upsert-kafka.
#include <weir/kafka/topic_reader.hpp>
#include <weir/kafka_tables/client_properties.hpp>
#include <weir/kafka_tables/message_shape.hpp>
#include <weir/kafka_tables/topic_sink.hpp>
#include <weir/tables/message_scan.hpp>
#include <weir/tables/table_modules.hpp>

namespace weir::rows {
namespace {

MessageScan topic_scan_of(KafkaTable kind, const TableSpec& table) {
  using enum MessageField;
  return {.shape = message_shape_of(kind, table),
          .metadata = {{.key = "topic", .field = Topic, .is_stable = true},
                       {"headers", Headers},
                       {"timestamp", Timestamp},
                       {"partition", Partition},
                       {"offset", Offset},
                       {"timestamp-type", TimestampType}},
          .keeps_rows_of_bad_messages = false};
}

class KafkaConnector final : public TableConnector {
 public:
  explicit KafkaConnector(KafkaTable kind) : kind_(kind) {}

  SourceProperties reading(const TableSpec& table) const override {
    check_cluster(table.options);
    SourceProperties facts = topic_scan_of(kind_, table).facts();
    facts.bounded = kafka_reading_of(kind_, table.options).bounded();
    return facts;
  }
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override {
    const auto reading_of = [kind = kind_, options = table.options](BadRows bad_rows) {
      KafkaReading reading = kafka_reading_of(kind, options);
      reading.cluster = cluster_for_reading(options);
      reading.errors.rows = bad_rows;
      return reading;
    };
    GraphNode node = message_source<TopicReader>(table, topic_scan_of(kind_, table), plan, reading_of);
    node.rereadable = true;
    return node;
  }

  SinkProperties writing(const TableSpec& table) const override {
    check_cluster(table.options);
    return message_sink_facts(topic_sink_of(table, message_shape_of(kind_, table)));
  }
  GraphNode sink(const TableSpec& table, const WritePlan& plan) const override {
    return message_sink(table, topic_sink_of(table, message_shape_of(kind_, table)), plan);
  }

 private:
  KafkaTable kind_;
};

}  // namespace
}  // namespace weir::rows

extern "C" void weir_kafka_connector(const std::string& name, weir::rows::TableConnectorPtr& connector) {
  using weir::rows::KafkaTable;
  connector = std::make_shared<weir::rows::KafkaConnector>(name == "kafka" ? KafkaTable::Plain : KafkaTable::Upsert);
}
