// The connectors kafka and upsert-kafka.
#include <weir/kafka_tables/client_properties.hpp>
#include <weir/kafka_tables/message_metadata.hpp>
#include <weir/kafka_tables/topic_sink.hpp>
#include <weir/kafka_tables/topic_source.hpp>
#include <weir/tables/table_modules.hpp>

namespace weir::rows {
namespace {

class KafkaConnector final : public TableConnector {
 public:
  explicit KafkaConnector(KafkaTable kind) : kind_(kind) {}

  OptionRules options(const TableSpec& table) const override {
    TableOptions given = table.options;
    if (const auto older = given.text("format.type"); older && !given.has("format")) given.set("format", *older);
    OptionRules rules = kafka_options(kind_);
    for (const char* key : {"format", "key.format", "value.format"}) {
      const OptionRules more = MessageSide::options(given, key);
      rules.insert(rules.end(), more.begin(), more.end());
    }
    return rules;
  }

  ReadFacts reading(const TableSpec& table) const override {
    check_cluster(table.options);
    const MessageShape shape = message_shape_of(kind_, table);
    return {.changes = shape.changes(), .bounded = kafka_reading_of(kind_, table.options).bounded(), .metadata = readable_metadata(shape)};
  }
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override {
    return topic_source(table, message_shape_of(kind_, table), plan);
  }

  WriteFacts writing(const TableSpec& table) const override {
    check_cluster(table.options);
    const MessageShape shape = message_shape_of(kind_, table);
    check_topic_sink(table, shape);
    WriteFacts facts{.takes = shape.changes(), .metadata = message_metadata()};
    facts.metadata.resize(kWrittenMetadata);
    for (MetadataKey& key : facts.metadata) key.type = key.type.or_null();
    return facts;
  }
  GraphNode sink(const TableSpec& table, const WritePlan& plan) const override {
    return topic_sink(table, message_shape_of(kind_, table), plan);
  }

 private:
  KafkaTable kind_;
};

}  // namespace
}  // namespace weir::rows

void weir_table_connector(const std::string& name, weir::rows::TableConnectorPtr& connector) {
  using weir::rows::KafkaTable;
  connector = std::make_shared<weir::rows::KafkaConnector>(name == "kafka" ? KafkaTable::Plain : KafkaTable::Upsert);
}
