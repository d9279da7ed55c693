// The connector rabbitmq.
#include <algorithm>

#include <weir/queues_tables/queue_connector.hpp>
#include <weir/queues_tables/queue_table.hpp>
#include <weir/rabbitmq/rabbitmq.hpp>

namespace weir::rows {
namespace {

rabbitmq::VirtualHost virtual_host_of(const TableOptions& options) {
  constexpr std::int64_t kTlsPort = 5671;
  return {queue_server_of(options, kTlsPort), options.required("virtual-host")};
}

RabbitContent rabbit_content_of(const TableSpec& table) {
  const auto is_bytes = [](const TableColumn& column) { return !column.metadata && column.type.id == TypeId::Bytes; };
  const bool passes_bytes = table.options.text("format") == "raw" && std::ranges::any_of(table.columns, is_bytes);
  const bool decompresses = table.options.has("decompress") ? table.options.enabled("decompress") : !passes_bytes;
  return decompresses ? RabbitContent::Decompressed : RabbitContent::Unchanged;
}

QueueScan rabbit_scan_of(const TableSpec& table) {
  rabbitmq::VirtualHost host = virtual_host_of(table.options);
  host.content = rabbit_content_of(table);
  const std::string kind = one_option_of(table.options, {"queue", "stream"});
  const std::string queue = table.options.required(kind);
  if (kind == "stream") refuse_beside(table.options, kind, {"acknowledge"});
  const Acknowledging of_queue = table.options.is("acknowledge", "on-receipt") ? Acknowledging::OnReceipt : Acknowledging::AfterCheckpoints;
  const Acknowledging acknowledging = kind == "stream" ? Acknowledging::No : of_queue;
  QueueScan scan{.queue = queue,
                 .connect = rabbitmq::consumer(host, queue, acknowledging),
                 .payload = payload_of(table),
                 .metadata = {{"routing-key", MessageField::Topic}},
                 .acknowledging = acknowledging,
                 .rereadable = kind == "stream"};
  if (kind == "stream") scan.metadata.push_back({"offset", MessageField::Offset});
  else scan.consumes = "the queue '" + queue + "' in '" + host.name + "' of " + host.server.address;
  if (kind == "queue") scan.browse = rabbitmq::browser(host, queue);
  return scan;
}

QueueSink rabbit_sink_of(const TableSpec& table) {
  const TableOptions& options = table.options;
  const rabbitmq::VirtualHost host = virtual_host_of(options);
  RabbitExchange exchange{.server = host.server, .virtual_host = host.name, .exchange = options.text("exchange").value_or("")};
  const bool rows_name_keys = written_metadata(table, "routing-key").has_value();
  if (options.has("routing-key") || !exchange.exchange.empty()) exchange.routing_key = options.text("routing-key").value_or("");
  else if (!rows_name_keys || options.has("queue") || options.has("stream"))
    exchange.routing_key = options.required(one_option_of(options, {"queue", "stream", "exchange"}));
  // Only with one routing key does the sink look for its queue before it has rows.
  const QueueRecord record = rows_name_keys ? queue_record<TopicMessage<std::string>>({}) : queue_record<std::string>({});
  return {payload_of(table), exchange.routing_key, "routing-key", [exchange, record] { return exchange.staging(record); }};
}

}  // namespace

extern "C" void weir_rabbitmq_connector(const std::string& /*name*/, TableConnectorPtr& connector) {
  connector = std::make_shared<QueueConnector>(rabbit_scan_of, rabbit_sink_of);
}

}  // namespace weir::rows
