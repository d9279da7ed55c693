// All that a pipeline needs to read and write RabbitMQ, by AMQP 0-9-1. Queues and exchanges must exist.
//
//   const QueueServer broker{.address = "localhost:5672", .user = "weir", .password = Secret::environment("RABBIT_PASSWORD")};
//   pipeline.source("bids", RabbitStream<Bid>{.server = broker, .queue = "bids"})
//       .sink("copy", RabbitExchange{.server = broker, .exchange = "auctions", .routing_key = "bids"});
#pragma once

#include <weir/queues/queue_output.hpp>
#include <weir/queues/queue_server.hpp>
#include <weir/queues/queue_source.hpp>

namespace weir {

/// What a source reads of a message whose property content_encoding names a compression.
enum class RabbitContent : std::uint8_t { Decompressed, Unchanged };

namespace rabbitmq {

struct VirtualHost {
  QueueServer server;
  std::string name;
  RabbitContent content = RabbitContent::Decompressed;
};

ConnectQueueInput consumer(VirtualHost host, std::string queue, Acknowledging acknowledging);
/// For a trial: reads a classic queue that has no consumers, and leaves its messages in it. Fails for any other queue.
ConnectQueueInput browser(VirtualHost host, std::string queue);

/// Records are T, or TopicMessage<T> with their routing key.
template <class T, Acknowledging When>
struct Consumed {
  using Record = T;
  using Rejected = BadRow;
  static constexpr bool has_event_time = false;

  QueueServer server = {};
  std::string virtual_host = "/";
  std::string queue = {};
  std::optional<RowFormat> format = {};  // empty: text for std::string, otherwise JSON
  BadRowOptions errors = {};
  std::optional<TimeUnit> time_unit = {};  // of times that are numbers: milliseconds, unless it is given
  Notation notation = {};                  // names of fields, formats and zones of times; see connectors/notation.hpp
  SharedCodec codec = {};                  // in place of a format: avro(…), protobuf(…) and others
  RabbitContent content = RabbitContent::Decompressed;

  std::unique_ptr<Source<T>> make() const {
    return std::make_unique<QueueSource<T>>(QueueReading{queue, consumer({server, virtual_host, content}, queue, When),
                                                         queue_record<T>(format, time_unit, notation, codec), errors, When});
  }
  bool emits_rejected() const { return errors.rows == BadRows::Collect; }
  static Acknowledges acknowledges() { return acknowledges_of(When); }
};

}  // namespace rabbitmq

/// Reads a stream queue from its first message. Guarantee: exactly once; checkpoints keep the offset.
template <class T>
using RabbitStream = rabbitmq::Consumed<T, Acknowledging::No>;

/// Reads a classic or quorum queue. Guarantee: at least once; a message is acknowledged when a complete checkpoint covers it.
template <class T>
using RabbitQueue = rabbitmq::Consumed<T, Acknowledging::AfterCheckpoints>;

/// The same, but acknowledges each message when it is read. It needs no checkpoints, and a failure loses messages.
template <class T>
using RabbitQueueOnReceipt = rabbitmq::Consumed<T, Acknowledging::OnReceipt>;

/// Publishes persistent messages when their checkpoint is complete. Guarantee: at least once; they are kept until the broker has confirmed
/// them. A message that no queue takes, or that is too large, is a bad row.
struct RabbitExchange {
  using Rejected = RefusedRow;
  static constexpr bool may_refuse = true;

  QueueServer server = {};
  std::string virtual_host = "/";
  std::string exchange = {};                // empty: the routing key names a queue
  std::string routing_key = {};             // the topic of a TopicMessage is appended to it
  std::optional<RowFormat> format = {};     // empty: text for std::string, otherwise JSON
  std::size_t buffer_bytes = kStagedBytes;  // per task; see staged_sink.hpp
  BadRowOptions errors = {};                // rows that the server refuses; see connectors/refused_rows.hpp
  Notation notation = {};                   // names of fields, formats and zones of times; see connectors/notation.hpp
  SharedCodec codec = {};                   // in place of a format: avro(…), protobuf(…) and others

  bool emits_rejected() const { return errors.rows == BadRows::Collect; }

  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return std::make_unique<StagedWriter<T>>(staging(queue_record<T>(format, {}, notation, codec)));
  }

  /// A sink that makes its messages by itself replaces the encoder; see queue_output.hpp for what it stages.
  StagingOptions staging(const QueueRecord& record) const;
};

}  // namespace weir
