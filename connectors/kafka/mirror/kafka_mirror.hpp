// Mirrors a stream of database changes into Kafka, exactly once for readers with isolation.level=read_committed:
//
//   changes.sink("topics", KafkaMirror{.cluster = {.brokers = "localhost:9092"}, .prefix = "shop"});
//
// The rows of a table go to the topic PREFIX.TABLE or PREFIX.SCHEMA.TABLE, keyed by their primary key. Schema changes go to the topic PREFIX.
// The sink creates the topics, and never deletes one.
#pragma once

#include <weir/connectors/mirror_writer.hpp>
#include <weir/connectors/source_options.hpp>
#include <weir/kafka/kafka_topic.hpp>

namespace weir {

struct KafkaMirror {
  static constexpr bool may_refuse = true;
  static constexpr std::uint32_t max_parallelism = 1;

  enum class Format : std::uint8_t {
    DebeziumJson,
    Json,  // the new row, or a tombstone; tables without a key have Debezium's envelope all the same
  };

  KafkaCluster cluster = {};
  std::string prefix = {};
  Format format = Format::DebeziumJson;
  SchemaChangePolicy schema_changes = {};
  std::int32_t partitions = -1;  // of a new topic; this and the next: -1 is the broker's default
  std::int32_t replicas = -1;
  std::map<std::string, std::string> topic_settings = {};  // of the new topics of tables
  KafkaCompression compression = KafkaCompression::Lz4;
  std::string markers = "weir-markers";
  std::string transactional_prefix = "weir-";
  std::size_t buffer_bytes = kStagedBytes;
  InvalidValues invalid_values = InvalidValues::DeadLetter;  // for a message that is too large; Null is treated as DeadLetter
  TableErrors table_errors = TableErrors::Auto;

  static std::string commit_group() { return {}; }
  template <std::same_as<DatabaseChange> T>
  databases::MirrorWriterPtr make() const {
    return writer();
  }
  databases::MirrorWriterPtr writer() const;
  MirrorSourceOptions source_options() const { return {.table_errors = table_errors, .copy_wait = kMirrorCopyWait}; }
};

}  // namespace weir
