// The connector rabbitmq.
#include <weir/queues_tables/queue_scan.hpp>
#include <weir/queues_tables/queue_sink.hpp>
#include <weir/queues_tables/queue_table.hpp>
#include <weir/rabbitmq/rabbitmq.hpp>

namespace weir::rows {
namespace {

rabbitmq::VirtualHost virtual_host_of(const TableOptions& options) {
  constexpr std::int64_t kTlsPort = 5671;
  return {queue_server_of(options, kTlsPort), options.required("virtual-host")};
}

QueueScan rabbit_scan_of(const TableSpec& table) {
  const rabbitmq::VirtualHost host = virtual_host_of(table.options);
  const std::string kind = one_option_of(table.options, {"queue", "stream"});
  const std::string queue = table.options.required(kind);
  const Acknowledging acknowledging = kind == "stream" ? Acknowledging::No : Acknowledging::AfterCheckpoints;
  QueueScan scan{.queue = queue,
                 .connect = rabbitmq::consumer(host, queue, acknowledging),
                 .payload = payload_of(table),
                 .metadata = {{"routing-key", MessageField::Topic}},
                 .acknowledging = acknowledging};
  if (kind == "stream") scan.metadata.push_back({"offset", MessageField::Offset});
  else scan.consumes = "the queue '" + queue + "' in '" + host.name + "' of " + host.server.address;
  refuse_key_of_appends(table, scan.payload);
  return scan;
}

MessageSink rabbit_sink_of(const TableSpec& table) {
  const TableOptions& options = table.options;
  const rabbitmq::VirtualHost host = virtual_host_of(options);
  RabbitExchange exchange{.server = host.server, .virtual_host = host.name, .exchange = options.text("exchange").value_or("")};
  const bool rows_name_keys = written_metadata(table, "routing-key").has_value();
  if (options.has("routing-key") || !exchange.exchange.empty()) exchange.routing_key = options.text("routing-key").value_or("");
  else if (!rows_name_keys || options.has("queue") || options.has("stream"))
    exchange.routing_key = options.required(one_option_of(options, {"queue", "stream", "exchange"}));
  // Only with one routing key does the sink look for its queue before it has rows.
  const QueueRecord record = rows_name_keys ? queue_record<TopicMessage<std::string>>({}) : queue_record<std::string>({});
  const QueueSink sink{payload_of(table), exchange.routing_key, "routing-key", [exchange, record] { return exchange.staging(record); }};
  refuse_key_of_appends(table, sink.payload);
  return queue_sink(sink);
}

class RabbitConnector final : public TableConnector {
 public:
  SourceProperties reading(const TableSpec& table) const override { return queue_facts(rabbit_scan_of(table)); }
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override {
    GraphNode node = queue_source(table, rabbit_scan_of(table), plan);
    node.rereadable = table.options.has("stream");
    return node;
  }
  SinkProperties writing(const TableSpec& table) const override { return message_sink_facts(rabbit_sink_of(table)); }
  GraphNode sink(const TableSpec& table, const WritePlan& plan) const override { return message_sink(table, rabbit_sink_of(table), plan); }
};

}  // namespace
}  // namespace weir::rows

extern "C" void weir_rabbitmq_connector(const std::string& /*name*/, weir::rows::TableConnectorPtr& connector) {
  connector = std::make_shared<weir::rows::RabbitConnector>();
}
