#include <weir/kafka/marker_topic.hpp>

#include <array>
#include <charconv>

#include <weir/kafka/library.hpp>

namespace weir {
namespace {

constexpr int kAnswerMs = 8'000;  // of a cluster that has just answered
constexpr int kStepMs = 100;      // between two looks at the stop signal

std::string about(const KafkaWriting& writing) {
  return "Kafka at " + writing.cluster.brokers + ": topic '" + writing.markers + "' for markers: ";
}

int replicas_of_rows(KafkaClient& client, const KafkaWriting& writing) {
  const kafka::Topic topic(rd_kafka_topic_new(client.handle(), writing.topic.c_str(), nullptr));
  const struct rd_kafka_metadata* found = nullptr;
  if (rd_kafka_metadata(client.handle(), 0, topic.get(), &found, kAnswerMs) != RD_KAFKA_RESP_ERR_NO_ERROR) throw Failure(client.problem());
  const kafka::Metadata owned(found);
  if (found->topic_cnt != 1 || found->topics[0].partition_cnt == 0) throw Failure(client.problem());
  return found->topics[0].partitions[0].replica_cnt;
}

void create(KafkaClient& client, const KafkaWriting& writing) {
  std::array<char, 512> reason{};
  const std::unique_ptr<rd_kafka_NewTopic_t, kafka::Destroyer<rd_kafka_NewTopic_destroy>> topic(
      rd_kafka_NewTopic_new(writing.markers.c_str(), 1, replicas_of_rows(client, writing), reason.data(), reason.size()));
  if (!topic) throw Failure(about(writing) + reason.data());
  rd_kafka_NewTopic_set_config(topic.get(), "cleanup.policy", "compact");
  rd_kafka_NewTopic_set_config(topic.get(), "segment.ms", "3600000");  // the newest segment is never compacted, and every start reads it
  const kafka::Queue answers(rd_kafka_queue_new(client.handle()));
  rd_kafka_NewTopic_t* list = topic.get();
  rd_kafka_CreateTopics(client.handle(), &list, 1, nullptr, answers.get());
  const std::unique_ptr<rd_kafka_event_t, kafka::Destroyer<rd_kafka_event_destroy>> answer(rd_kafka_queue_poll(answers.get(), kAnswerMs));
  if (!answer || rd_kafka_event_error(answer.get()) != RD_KAFKA_RESP_ERR_NO_ERROR) throw Failure(client.problem());
  std::size_t count = 0;
  const auto** results = rd_kafka_CreateTopics_result_topics(rd_kafka_event_CreateTopics_result(answer.get()), &count);
  const auto error = count == 1 ? rd_kafka_topic_result_error(results[0]) : RD_KAFKA_RESP_ERR_UNKNOWN;
  if (error == RD_KAFKA_RESP_ERR_NO_ERROR || error == RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS) return;
  throw Failure(about(writing) + "cannot be made; create it with cleanup.policy=compact: " + rd_kafka_err2str(error));
}

}  // namespace

void require_marker_topic(KafkaClient& client, const KafkaWriting& writing) {
  const auto exists = [&] { return client.partitions(writing.markers, Duration(kAnswerMs)).or_throw() > 0; };
  if (exists()) return;
  create(client, writing);
  for (int waited = 0; waited < kAnswerMs && !exists(); waited += kStepMs) rd_kafka_poll(client.handle(), kStepMs);
}

std::map<std::string, std::uint64_t> read_markers(const KafkaWriting& writing, const StopSignal& stop) {
  KafkaClient client(KafkaClient::Role::Reader, writing.cluster,
                     {{"group.id", "weir"},
                      {"enable.auto.commit", "false"},
                      {"enable.partition.eof", "true"},
                      {"auto.offset.reset", "earliest"},
                      {"fetch.wait.max.ms", "10"}});
  client.partitions(writing.markers, Duration(kAnswerMs)).or_throw();
  const kafka::Topic topic(rd_kafka_topic_new(client.handle(), writing.markers.c_str(), nullptr));
  const kafka::Places places(rd_kafka_topic_partition_list_new(1));
  rd_kafka_topic_partition_list_add(places.get(), writing.markers.c_str(), 0)->offset = 0;
  rd_kafka_assign(client.handle(), places.get());

  std::map<std::string, std::uint64_t> markers;
  std::int64_t end = -1;
  for (int silent_ms = 0; silent_ms < kAnswerMs && stop.sleep(Duration(0)); silent_ms += kStepMs) {
    const kafka::Message message(rd_kafka_consumer_poll(client.handle(), kStepMs));
    if (!message) continue;
    if (message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF) {
      // Reading halts at an open transaction of any sink, and committed markers may lie behind that.
      if (std::int64_t first = 0; end < 0) rd_kafka_get_watermark_offsets(client.handle(), writing.markers.c_str(), 0, &first, &end);
      if (end >= 0 && message->offset >= end) return markers;
    } else if (message->err == RD_KAFKA_RESP_ERR_NO_ERROR && message->key != nullptr) {
      const auto* digits = static_cast<const char*>(message->payload);
      std::from_chars(digits, digits + message->len, markers[std::string(static_cast<const char*>(message->key), message->key_len)]);
      silent_ms = 0;
    } else if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR && message->err != RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED) {
      throw Failure(about(writing) + rd_kafka_message_errstr(message.get()));
    }
  }
  throw Failure(end < 0 || client.lost() ? client.problem() : about(writing) + "another writer has left a transaction open");
}

}  // namespace weir
