// One producer of librdkafka, whose calls block until the broker has answered. They throw as a Publisher does, and then it is of no more
// use. One thread.
#pragma once

#include <chrono>
#include <map>
#include <span>

#include <weir/connectors/refusals.hpp>
#include <weir/kafka/client.hpp>
#include <weir/kafka/staged_message.hpp>
#include <weir/kafka/topic_publisher.hpp>

struct rd_kafka_topic_s;
struct rd_kafka_error_s;

namespace weir {

struct ProducerOptions {
  std::string transactional_id;  // empty: no transactions
  std::size_t batch_bytes = 0;
};

/// The broker will never take some of the messages that were sent together, or not in such batches.
struct SendRefusal {
  bool too_large = false;
  RowFault fault;
};

/// Warns of a quota once. Borrows `writing` and `context`.
class ThrottleWatch {
 public:
  using Clock = std::chrono::steady_clock;

  ThrottleWatch(const KafkaWriting& writing, const PublisherContext& context) : writing_(writing), context_(context) {}

  /// The broker ignores a client that is beyond its quota for the time that it names.
  void note(Duration time);
  /// Empty while there was no notable throttle.
  std::optional<Clock::time_point> until() const { return until_; }

 private:
  const KafkaWriting& writing_;
  const PublisherContext& context_;
  std::optional<Clock::time_point> until_;
};

class MessageProducer {
 public:
  /// Takes the transactional id. Borrows `writing` and `context`.
  MessageProducer(const KafkaWriting& writing, const ProducerOptions& options, const PublisherContext& context);
  /// Aborts an open transaction, which would hold up the topic's readers until it times out.
  ~MessageProducer();
  MessageProducer(const MessageProducer&) = delete;
  MessageProducer& operator=(const MessageProducer&) = delete;

  void begin();
  /// After a refusal, destroy the producer, which aborts the transaction. librdkafka leaves a gap in its sequence numbers then, and abort()
  /// fails if the broker has registered no partition of the transaction.
  std::optional<SendRefusal> send(std::span<const StagedKafkaMessage> messages);
  /// To the topic of markers.
  void send_markers(std::span<const StagedKafkaMessage> messages);
  void commit();
  void abort();

 private:
  using Clock = std::chrono::steady_clock;
  struct Release {
    void operator()(rd_kafka_topic_s* topic) const;
  };
  /// An error of librdkafka.
  struct Trouble {
    int code = 0;
    std::string text = {};
  };

  rd_kafka_topic_s* topic_named(const std::string& name);
  bool produce(rd_kafka_topic_s* topic, const StagedKafkaMessage& message);
  Trouble settle();
  Trouble transaction_trouble();
  void flush();
  void note_error(int code);
  void complete(rd_kafka_error_s* (*call)(rd_kafka_s*, int));
  void require_hope(Clock::time_point progress, const std::string& otherwise);
  std::string about(const std::string& topic) const;
  [[noreturn]] void fail(const std::string& topic, const Trouble& trouble) const;

  const KafkaWriting& writing_;
  const PublisherContext& context_;
  const std::string id_;
  int error_ = 0;  // the most telling one since the last settle()
  ThrottleWatch throttle_;
  KafkaClient client_;
  std::map<std::string, std::unique_ptr<rd_kafka_topic_s, Release>> topics_;
  bool open_ = false;  // a transaction
};

}  // namespace weir
