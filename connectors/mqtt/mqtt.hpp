// All that a pipeline needs to read and write a broker of MQTT 5:
//
//   const QueueServer broker{.address = "localhost:1883"};
//   pipeline.source("readings", Mqtt<Reading>{.server = broker, .topic = "sensors/#", .client_id = "weir-readings"})
//       .sink("copy", MqttTopic{.server = broker, .topic = "copy"});
//
// Guarantee: at least once, both ways, by QoS 1.
#pragma once

#include <weir/queues/queue_output.hpp>
#include <weir/queues/queue_server.hpp>
#include <weir/queues/queue_source.hpp>

namespace weir {

/// Whether the broker keeps the last message of a topic for those who subscribe later.
enum class MqttRetain : std::uint8_t { No, Last };

/// When a source acknowledges a message. OnReceipt is not slowed by a broker that has few messages in flight, but a job that fails loses
/// the messages since its last checkpoint.
enum class MqttAcknowledge : std::uint8_t { AfterCheckpoint, OnReceipt };

/// What a source does with a message outside its topic. A session delivers such messages if its client ID was used with another topic.
enum class MqttOtherTopics : std::uint8_t { Fail, Discard, Read };

namespace mqtt {

struct Subscription {
  QueueServer server;
  std::string filter;
  std::string client_id;
  Duration keep_session{0};
  MqttOtherTopics other_topics = MqttOtherTopics::Fail;
};

ConnectQueueInput subscriber(Subscription subscription);
/// For a trial: subscribes in a session of its own, which ends with the connection, and outside any group of a shared subscription.
ConnectQueueInput browser(const Subscription& subscription);
ConnectQueueOutput publisher(QueueServer server, MqttRetain retain);
/// Throws PermanentFailure when nothing can be published to it.
void check_topic(std::string_view topic);

}  // namespace mqtt

/// Acknowledges a message when a complete checkpoint covers it. Records are T, or TopicMessage<T>.
template <class T>
struct Mqtt {
  using Record = T;
  using Rejected = BadRow;
  static constexpr bool has_event_time = false;

  QueueServer server = {};
  std::string topic = {};                // may have the wildcards + and #
  std::string client_id = {};            // under which the broker keeps messages while the job is down; no other client may use it
  std::optional<RowFormat> format = {};  // empty: text for std::string, otherwise JSON
  BadRowOptions errors = {};
  std::optional<TimeUnit> time_unit = {};        // of times that are numbers: milliseconds, unless it is given
  Duration keep_session = std::chrono::days(7);  // how long the job may be down
  MqttAcknowledge acknowledge = MqttAcknowledge::AfterCheckpoint;
  Notation notation = {};  // names of fields, formats and zones of times; see connectors/notation.hpp
  SharedCodec codec = {};  // in place of a format: avro(…), protobuf(…) and others
  MqttOtherTopics other_topics = MqttOtherTopics::Fail;

  std::unique_ptr<Source<T>> make() const {
    return std::make_unique<QueueSource<T>>(QueueReading{topic, mqtt::subscriber({server, topic, client_id, keep_session, other_topics}),
                                                         queue_record<T>(format, time_unit, notation, codec), errors, acknowledging()});
  }
  bool emits_rejected() const { return errors.rows == BadRows::Collect; }
  Acknowledges acknowledges() const { return acknowledges_of(acknowledging()); }

 private:
  Acknowledging acknowledging() const {
    return acknowledge == MqttAcknowledge::OnReceipt ? Acknowledging::OnReceipt : Acknowledging::AfterCheckpoints;
  }
};

/// Publishes records when their checkpoint is complete.
struct MqttTopic {
  using Rejected = RefusedRow;
  static constexpr bool may_refuse = true;

  QueueServer server = {};
  std::string topic = {};                // the topic of a TopicMessage is appended to it
  std::optional<RowFormat> format = {};  // empty: text for std::string, otherwise JSON
  MqttRetain retain = MqttRetain::No;
  std::size_t buffer_bytes = kStagedBytes;  // per task; see staged_sink.hpp
  BadRowOptions errors = {};                // rows that the server refuses; see connectors/refused_rows.hpp
  Notation notation = {};                   // names of fields, formats and zones of times; see connectors/notation.hpp
  SharedCodec codec = {};                   // in place of a format: avro(…), protobuf(…) and others

  bool emits_rejected() const { return errors.rows == BadRows::Collect; }

  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return std::make_unique<StagedWriter<T>>(
        confirmed_staging({topic, queue_record<T>(format, {}, notation, codec), mqtt::publisher(server, retain), buffer_bytes,
                           mqtt::check_topic, errors, "topic '" + topic + "'"}));
  }
};

}  // namespace weir
