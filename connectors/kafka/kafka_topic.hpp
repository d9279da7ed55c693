// Writes records to a topic of Apache Kafka:
//
//   hot_items.sink("hot items", KafkaTopic{.brokers = "localhost:9092", .topic = "hot", .key = "auction"});
//
// Guarantee: exactly once for readers with isolation.level=read_committed. Messages wait in the job's state until their checkpoint is
// complete, and then go in by a short transaction, together with a marker in a compacted topic (connectors/publisher.hpp). No transaction
// stays open between checkpoints, so a job may stand still for longer than any timeout of the broker.
//
// Records are values, or KafkaMessage<T> with key, headers and time (message.hpp).
#pragma once

#include <weir/connectors/message_codec.hpp>
#include <weir/connectors/message_format.hpp>
#include <weir/connectors/staged_sink.hpp>
#include <weir/kafka/cluster.hpp>
#include <weir/kafka/message.hpp>

namespace weir {

enum class KafkaCompression : std::uint8_t { None, Gzip, Snappy, Lz4, Zstd };

enum class KafkaPartitioning : std::uint8_t {
  ByKey,  // as Java's producer does it; messages without a key go to any partition
  Given,  // to the `partition` of each KafkaMessage, and by key where that is -1
};

struct KafkaTopic {
  static constexpr bool may_refuse = true;

  std::string brokers = {};  // one or more to begin with, as host:port,host:port
  std::string topic = {};
  std::optional<RowFormat> format = {};  // empty: text for std::string, otherwise JSON
  SharedCodec codec = {};                // in place of a format: avro(…)
  std::string key = {};                  // the field of the record that becomes the message's key
  KafkaPartitioning partitioning = KafkaPartitioning::ByKey;
  KafkaCompression compression = KafkaCompression::Lz4;
  KafkaSecurity security = {};
  char delimiter = ',';  // of CSV
  TimeStyle times = TimeStyle::Iso;
  std::string markers = "weir-markers";              // the compacted topic for markers; made if it is missing
  std::size_t buffer_bytes = kStagedBytes;           // of unpublished messages, per task
  std::map<std::string, std::string> settings = {};  // of librdkafka, for what has no option here

  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return std::make_unique<StagedWriter<T>>(staging(value_type<T>(), value_type<typename detail::KafkaValue<T>::type>()));
  }

 private:
  /// The two types differ when records are KafkaMessages.
  StagingOptions staging(const ValueType& record, const ValueType& value) const;
};

}  // namespace weir
