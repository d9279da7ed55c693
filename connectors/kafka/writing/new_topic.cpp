#include <weir/kafka/new_topic.hpp>

#include <array>

#include <weir/base/error_codes.hpp>
#include <weir/kafka/library.hpp>

namespace weir::kafka {
namespace {

constexpr int kCreationTimeoutMs = 8'000;  // of a cluster that has just answered
constexpr int kCreationPollMs = 100;

}  // namespace

bool has_topic(KafkaClient& client, const std::string& name) {
  return client.partitions(name, Duration(kCreationTimeoutMs)).or_throw() > 0;
}

Result<void> create_topic(KafkaClient& client, const NewTopic& wanted) {
  std::array<char, 512> reason{};
  const std::unique_ptr<rd_kafka_NewTopic_t, Destroyer<rd_kafka_NewTopic_destroy>> topic(
      rd_kafka_NewTopic_new(wanted.name.c_str(), wanted.partitions, wanted.replicas, reason.data(), reason.size()));
  if (!topic) return Error{reason.data()};
  for (const auto& [name, value] : wanted.settings) rd_kafka_NewTopic_set_config(topic.get(), name.c_str(), value.c_str());
  const Queue answers(rd_kafka_queue_new(client.handle()));
  rd_kafka_NewTopic_t* list = topic.get();
  rd_kafka_CreateTopics(client.handle(), &list, 1, nullptr, answers.get());
  const Event answer(rd_kafka_queue_poll(answers.get(), kCreationTimeoutMs));
  if (!answer || rd_kafka_event_error(answer.get()) != RD_KAFKA_RESP_ERR_NO_ERROR) throw Failure(client.problem());
  std::size_t count = 0;
  const auto** results = rd_kafka_CreateTopics_result_topics(rd_kafka_event_CreateTopics_result(answer.get()), &count);
  const auto error = count == 1 ? rd_kafka_topic_result_error(results[0]) : RD_KAFKA_RESP_ERR_UNKNOWN;
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR && error != RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS) {
    const char* words = count == 1 ? rd_kafka_topic_result_error_string(results[0]) : nullptr;  // they name the rule that was broken
    return Error{words != nullptr ? words : rd_kafka_err2str(error),
                 error == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED ? error_codes::kAccessDenied : ErrorCode()};
  }
  for (int waited = 0; waited < kCreationTimeoutMs && !has_topic(client, wanted.name); waited += kCreationPollMs)
    rd_kafka_poll(client.handle(), kCreationPollMs);
  return {};
}

}  // namespace weir::kafka
