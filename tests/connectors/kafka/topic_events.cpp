#include "kafka/topic_events.hpp"

#include <weir/kafka/client.hpp>
#include <weir/kafka/library.hpp>

#include "contract/server_process.hpp"

namespace weir::testing {
namespace {

constexpr int kEventPatienceMs = 120'000;

void require_done(rd_kafka_error_t* error) {
  if (const kafka::Fault fault{error}) throw Failure(rd_kafka_error_string(fault.get()));
}

void await_admin(const kafka::Queue& answers) {
  const std::unique_ptr<rd_kafka_event_t, kafka::Destroyer<rd_kafka_event_destroy>> done(
      rd_kafka_queue_poll(answers.get(), kEventPatienceMs));
  if (!done || rd_kafka_event_error(done.get()) != RD_KAFKA_RESP_ERR_NO_ERROR) throw Failure("the broker does not do as it is told");
}

kafka::Places first_partition(const std::string& topic, std::int64_t offset) {
  kafka::Places places(rd_kafka_topic_partition_list_new(1));
  rd_kafka_topic_partition_list_add(places.get(), topic.c_str(), 0)->offset = offset;
  return places;
}

}  // namespace

void delete_topic(const Broker& broker, const std::string& topic) {
  KafkaClient client(KafkaClient::Role::Reader, {broker.address()}, {});
  const kafka::Queue answers(rd_kafka_queue_new(client.handle()));
  rd_kafka_DeleteTopic_t* request = rd_kafka_DeleteTopic_new(topic.c_str());
  rd_kafka_DeleteTopics(client.handle(), &request, 1, nullptr, answers.get());
  rd_kafka_DeleteTopic_destroy(request);
  await_admin(answers);
  eventually("the topic to go", [&] { return *client.partitions(topic, Duration(kEventPatienceMs)) == 0; });
}

void expire_before(const Broker& broker, const std::string& topic, std::int64_t offset) {
  const KafkaClient client(KafkaClient::Role::Reader, {broker.address()}, {});
  const kafka::Queue answers(rd_kafka_queue_new(client.handle()));
  rd_kafka_DeleteRecords_t* request = rd_kafka_DeleteRecords_new(first_partition(topic, offset).get());
  rd_kafka_DeleteRecords(client.handle(), &request, 1, nullptr, answers.get());
  rd_kafka_DeleteRecords_destroy(request);
  await_admin(answers);
}

void write_in_transaction(const Broker& broker, const std::string& topic, const std::string& value, TransactionEnd end,
                          const std::function<void()>& before_end) {
  KafkaClient client(KafkaClient::Role::Writer, {broker.address()}, {{"transactional.id", "test"}});
  require_done(rd_kafka_init_transactions(client.handle(), kEventPatienceMs));
  std::ignore = client.partitions(topic, Duration(kEventPatienceMs));  // otherwise the message may wait a second for them
  require_done(rd_kafka_begin_transaction(client.handle()));
  rd_kafka_producev(client.handle(), RD_KAFKA_V_TOPIC(topic.c_str()), RD_KAFKA_V_PARTITION(0),
                    RD_KAFKA_V_VALUE(const_cast<char*>(value.data()), value.size()), RD_KAFKA_V_END);
  rd_kafka_flush(client.handle(), kEventPatienceMs);
  if (before_end) before_end();
  const auto finish = end == TransactionEnd::Commit ? rd_kafka_commit_transaction : rd_kafka_abort_transaction;
  require_done(finish(client.handle(), kEventPatienceMs));
}

std::int64_t committed_offset(const Broker& broker, const std::string& group, const std::string& topic) {
  const KafkaClient client(KafkaClient::Role::Reader, {broker.address()}, {{"group.id", group}, {"enable.auto.commit", "false"}});
  const kafka::Places places = first_partition(topic, RD_KAFKA_OFFSET_INVALID);
  rd_kafka_committed(client.handle(), places.get(), kEventPatienceMs);
  return places->elems[0].offset;
}

}  // namespace weir::testing
