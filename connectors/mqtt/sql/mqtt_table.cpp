// The connector mqtt.
#include <weir/mqtt/mqtt.hpp>
#include <weir/queues_tables/queue_scan.hpp>
#include <weir/queues_tables/queue_sink.hpp>
#include <weir/queues_tables/queue_table.hpp>

namespace weir::rows {
namespace {

constexpr std::int64_t kMqttTlsPort = 8883;

QueueScan mqtt_scan_of(const TableSpec& table) {
  const TableOptions& options = table.options;
  const mqtt::Subscription subscription{.server = queue_server_of(options, kMqttTlsPort),
                                        .filter = options.required(one_option_of(options, {"topic"})),
                                        .client_id = options.required(one_option_of(options, {"client-id"})),
                                        .keep_session = *options.duration("keep-session")};
  const bool on_receipt = options.is("acknowledge", "on-receipt");
  QueueScan scan{.queue = subscription.filter,
                 .connect = mqtt::subscriber(subscription),
                 .payload = payload_of(table),
                 .metadata = {{"topic", MessageField::Topic}},
                 .acknowledging = on_receipt ? Acknowledging::OnReceipt : Acknowledging::AfterCheckpoints,
                 .consumes = "the 'client-id' '" + subscription.client_id + "' of " + subscription.server.address};
  refuse_key_of_appends(table, scan.payload);
  return scan;
}

MessageSink mqtt_sink_of(const TableSpec& table) {
  const TableOptions& options = table.options;
  const bool rows_name_topics = written_metadata(table, "topic").has_value();
  const std::string topic = rows_name_topics ? options.text("topic").value_or("") : options.required("topic");
  try {
    if (!rows_name_topics) mqtt::check_topic(topic);
  } catch (const PermanentFailure&) {
    options.refuse("topic", "must be text without + and # to be written to, unless rows have the metadata 'topic'");
  }
  const MqttRetain retain = options.enabled("retain") ? MqttRetain::Last : MqttRetain::No;
  QueueWriting writing;
  writing.topic = topic;
  writing.record = queue_record<TopicMessage<std::string>>({});
  writing.connect = mqtt::publisher(queue_server_of(options, kMqttTlsPort), retain);
  writing.check_topic = mqtt::check_topic;
  writing.place = "topic '" + topic + "'";
  const QueueSink sink{payload_of(table), topic, "topic", [writing] { return confirmed_staging(writing); }};
  refuse_key_of_appends(table, sink.payload);
  return queue_sink(sink);
}

class MqttConnector final : public TableConnector {
 public:
  SourceProperties reading(const TableSpec& table) const override { return queue_facts(mqtt_scan_of(table)); }
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override { return queue_source(table, mqtt_scan_of(table), plan); }
  SinkProperties writing(const TableSpec& table) const override { return message_sink_facts(mqtt_sink_of(table)); }
  GraphNode sink(const TableSpec& table, const WritePlan& plan) const override { return message_sink(table, mqtt_sink_of(table), plan); }
};

}  // namespace
}  // namespace weir::rows

extern "C" void weir_mqtt_connector(const std::string& /*name*/, weir::rows::TableConnectorPtr& connector) {
  connector = std::make_shared<weir::rows::MqttConnector>();
}
