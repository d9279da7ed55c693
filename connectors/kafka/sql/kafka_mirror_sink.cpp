// Kafka as the target of CREATE DATABASE ... AS DATABASE.
#include <weir/kafka/mirror_messages.hpp>
#include <weir/kafka_tables/client_properties.hpp>
#include <weir/tables/database_sink.hpp>

namespace weir::rows {

extern "C" void weir_kafka_database_sink(const DatabaseWrite& write, MirrorFactory& factory) {
  const TableOptions& options = write.options;
  check_cluster(options);
  KafkaMirror sink{.prefix = options.text("topic.prefix").value_or(write.database),
                   .format = static_cast<KafkaMirror::Format>(options.choice("value.format").value()),
                   .schema_changes = write.policy.schema_changes,
                   .partitions = static_cast<std::int32_t>(options.integer("topic.partitions").value_or(-1)),
                   .replicas = static_cast<std::int32_t>(options.integer("topic.replication-factor").value_or(-1)),
                   .markers = options.required("sink.markers-topic"),
                   .transactional_prefix = options.required("sink.transactional-id-prefix") + "-",
                   .invalid_values = options.is("sink.invalid-values", "fail") ? InvalidValues::Fail : InvalidValues::DeadLetter,
                   .table_errors = write.policy.table_errors};
  if (!kafka::is_topic_prefix(sink.prefix))
    options.refuse("topic.prefix", "must have 1 to 120 letters, digits, dots, hyphens and underscores, unlike '" + sink.prefix + "'");
  const TableOptions settings = options.under("topic.config.");
  sink.topic_settings.insert(settings.all().begin(), settings.all().end());
  if (const auto codec = options.choice(property("compression.type"))) sink.compression = static_cast<KafkaCompression>(*codec);
  factory = [sink, options] {
    KafkaMirror connected = sink;
    connected.cluster = cluster_for_writing(options);
    return connected.writer();
  };
}

}  // namespace weir::rows
