// The connector mqtt.
#include <weir/mqtt/mqtt.hpp>
#include <weir/queues_tables/queue_connector.hpp>
#include <weir/queues_tables/queue_table.hpp>

namespace weir::rows {
namespace {

constexpr std::int64_t kMqttTlsPort = 8883;

QueueScan mqtt_scan_of(const TableSpec& table) {
  const TableOptions& options = table.options;
  const mqtt::Subscription subscription{.server = queue_server_of(options, kMqttTlsPort),
                                        .filter = options.required(one_option_of(options, {"topic"})),
                                        .client_id = options.required(one_option_of(options, {"client-id"})),
                                        .keep_session = *options.duration("keep-session"),
                                        .other_topics = static_cast<MqttOtherTopics>(*options.choice("other-topics"))};
  const bool on_receipt = options.is("acknowledge", "on-receipt");
  return {.queue = subscription.filter,
          .connect = mqtt::subscriber(subscription),
          .payload = payload_of(table),
          .metadata = {{.key = "topic", .field = MessageField::Topic, .is_stable = true}},
          .acknowledging = on_receipt ? Acknowledging::OnReceipt : Acknowledging::AfterCheckpoints,
          .consumes = "the 'client-id' '" + subscription.client_id + "' of " + subscription.server.address,
          .browse = mqtt::browser(subscription)};
}

QueueSink mqtt_sink_of(const TableSpec& table) {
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
  return {payload_of(table), topic, "topic", [writing] { return confirmed_staging(writing); }};
}

}  // namespace

extern "C" void weir_mqtt_connector(const std::string& /*name*/, TableConnectorPtr& connector) {
  connector = std::make_shared<QueueConnector>(mqtt_scan_of, mqtt_sink_of);
}

}  // namespace weir::rows
