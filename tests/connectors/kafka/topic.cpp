#include "kafka/topic.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <set>
#include <stdexcept>

#include <weir/kafka/library.hpp>

#include "kafka/broker.hpp"

namespace weir::testing {
namespace {

constexpr int kPatienceMs = 120'000;

struct Destroy {
  void operator()(rd_kafka_t* client) const { rd_kafka_destroy_flags(client, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE); }
};
using Client = std::unique_ptr<rd_kafka_t, Destroy>;

void require(bool holds, const std::string& what) {
  if (!holds) throw std::runtime_error(what);
}

Client connect(rd_kafka_type_t type, const std::string& broker, const std::string& group = "test") {
  std::array<char, 512> text{};
  rd_kafka_conf_t* settings = rd_kafka_conf_new();
  const auto set = [&](const char* name, const char* value) {
    require(rd_kafka_conf_set(settings, name, value, text.data(), text.size()) == RD_KAFKA_CONF_OK, text.data());
  };
  set("bootstrap.servers", broker.c_str());
  if (type == RD_KAFKA_CONSUMER) {
    set("group.id", group.c_str());
    set("enable.auto.commit", "false");
    set("enable.partition.eof", "true");
    set("isolation.level", "read_committed");
    set("fetch.wait.max.ms", "5");
  } else {
    set("max.in.flight", "1");  // keeps the order when a partition that was just made refuses the first messages
  }
  Client client(rd_kafka_new(type, settings, text.data(), text.size()));
  require(client != nullptr, text.data());
  return client;
}

std::optional<std::string> text_of(const void* bytes, std::size_t size) {
  if (bytes == nullptr) return std::nullopt;
  return std::string(static_cast<const char*>(bytes), size);
}

std::vector<std::pair<std::string, std::string>> headers_of(const rd_kafka_message_t& message) {
  std::vector<std::pair<std::string, std::string>> headers;
  rd_kafka_headers_t* found = nullptr;
  if (rd_kafka_message_headers(&message, &found) != RD_KAFKA_RESP_ERR_NO_ERROR) return headers;
  const char* name = nullptr;
  const void* value = nullptr;
  std::size_t size = 0;
  for (std::size_t i = 0; rd_kafka_header_get_all(found, i, &name, &value, &size) == RD_KAFKA_RESP_ERR_NO_ERROR; ++i)
    headers.emplace_back(name, text_of(value, size).value_or(""));
  return headers;
}

int partitions_of(rd_kafka_t* client, const std::string& topic) {
  const kafka::Topic handle(rd_kafka_topic_new(client, topic.c_str(), nullptr));
  const struct rd_kafka_metadata* found = nullptr;
  require(rd_kafka_metadata(client, 0, handle.get(), &found, kPatienceMs) == RD_KAFKA_RESP_ERR_NO_ERROR, "the broker does not answer");
  const int partitions = found->topics[0].partition_cnt;
  rd_kafka_metadata_destroy(found);
  return partitions;
}

}  // namespace

void Broker::create(const std::string& topic, int partitions) const {
  const Client client = connect(RD_KAFKA_PRODUCER, address());
  const kafka::Queue answers(rd_kafka_queue_new(client.get()));
  std::array<char, 512> text{};
  const std::unique_ptr<rd_kafka_NewTopic_t, kafka::Destroyer<rd_kafka_NewTopic_destroy>> wanted(
      rd_kafka_NewTopic_new(topic.c_str(), partitions, 1, text.data(), text.size()));
  require(wanted != nullptr, text.data());
  rd_kafka_NewTopic_t* list = wanted.get();
  rd_kafka_CreateTopics(client.get(), &list, 1, nullptr, answers.get());
  const std::unique_ptr<rd_kafka_event_t, kafka::Destroyer<rd_kafka_event_destroy>> done(rd_kafka_queue_poll(answers.get(), kPatienceMs));
  require(done != nullptr && rd_kafka_event_error(done.get()) == RD_KAFKA_RESP_ERR_NO_ERROR, "the topic was not made: " + topic);
  while (partitions_of(client.get(), topic) < partitions) {}
}

void Broker::grow(const std::string& topic, int partitions) const {
  const Client client = connect(RD_KAFKA_PRODUCER, address());
  const kafka::Queue answers(rd_kafka_queue_new(client.get()));
  std::array<char, 512> text{};
  const std::unique_ptr<rd_kafka_NewPartitions_t, kafka::Destroyer<rd_kafka_NewPartitions_destroy>> wanted(
      rd_kafka_NewPartitions_new(topic.c_str(), static_cast<std::size_t>(partitions), text.data(), text.size()));
  require(wanted != nullptr, text.data());
  rd_kafka_NewPartitions_t* list = wanted.get();
  rd_kafka_CreatePartitions(client.get(), &list, 1, nullptr, answers.get());
  const std::unique_ptr<rd_kafka_event_t, kafka::Destroyer<rd_kafka_event_destroy>> done(rd_kafka_queue_poll(answers.get(), kPatienceMs));
  require(done != nullptr && rd_kafka_event_error(done.get()) == RD_KAFKA_RESP_ERR_NO_ERROR, "the topic did not grow: " + topic);
  while (partitions_of(client.get(), topic) < partitions) {}
}

void write_topic(const std::string& broker, const std::string& topic, const std::vector<TestMessage>& messages) {
  const Client client = connect(RD_KAFKA_PRODUCER, broker);
  const kafka::Topic known(rd_kafka_topic_new(client.get(), topic.c_str(), nullptr));
  partitions_of(client.get(), topic);  // otherwise the first message may wait a second for them
  for (const TestMessage& message : messages) {
    rd_kafka_headers_t* headers = rd_kafka_headers_new(message.headers.size());
    for (const auto& [name, value] : message.headers)
      rd_kafka_header_add(headers, name.data(), static_cast<ssize_t>(name.size()), value.data(), static_cast<ssize_t>(value.size()));
    auto* value = message.value ? const_cast<char*>(message.value->data()) : nullptr;
    const std::size_t value_size = message.value ? message.value->size() : 0;
    const auto* key = message.key ? message.key->data() : nullptr;
    const std::size_t key_size = message.key ? message.key->size() : 0;
    while (true) {
      const auto error =
          rd_kafka_producev(client.get(), RD_KAFKA_V_TOPIC(topic.c_str()), RD_KAFKA_V_PARTITION(message.partition),
                            RD_KAFKA_V_VALUE(value, value_size), RD_KAFKA_V_KEY(key, key_size), RD_KAFKA_V_TIMESTAMP(message.time_ms),
                            RD_KAFKA_V_HEADERS(headers), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY), RD_KAFKA_V_END);
      if (error == RD_KAFKA_RESP_ERR_NO_ERROR) break;
      require(error == RD_KAFKA_RESP_ERR__QUEUE_FULL, rd_kafka_err2str(error));
      rd_kafka_poll(client.get(), 100);
    }
  }
  require(rd_kafka_flush(client.get(), kPatienceMs) == RD_KAFKA_RESP_ERR_NO_ERROR, "the broker does not take the messages");
}

std::vector<TestMessage> read_topic(const std::string& broker, const std::string& topic) {
  const Client client = connect(RD_KAFKA_CONSUMER, broker);
  const kafka::Topic known(rd_kafka_topic_new(client.get(), topic.c_str(), nullptr));
  const int partitions = partitions_of(client.get(), topic);
  const kafka::Places places(rd_kafka_topic_partition_list_new(partitions));
  for (int partition = 0; partition < partitions; ++partition)
    rd_kafka_topic_partition_list_add(places.get(), topic.c_str(), partition)->offset = 0;
  rd_kafka_assign(client.get(), places.get());
  std::vector<TestMessage> messages;
  std::map<int, std::int64_t> ends;
  for (std::set<int> ended; std::ssize(ended) < partitions;) {
    const kafka::Message message(rd_kafka_consumer_poll(client.get(), kPatienceMs));
    require(message != nullptr, "the broker does not answer");
    if (message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF) {
      // A commit is answered before its partitions know of it, so a transaction that is open here is waited for.
      std::int64_t first = 0;
      std::int64_t end = 0;
      rd_kafka_get_watermark_offsets(client.get(), topic.c_str(), message->partition, &first, &end);
      if (message->offset >= ends.try_emplace(message->partition, end).first->second) ended.insert(message->partition);
    }
    if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR) continue;
    messages.push_back({text_of(message->payload, message->len), text_of(message->key, message->key_len),
                        rd_kafka_message_timestamp(message.get(), nullptr), headers_of(*message), message->partition, message->offset});
  }
  std::ranges::stable_sort(messages, {}, &TestMessage::partition);
  return messages;
}

void commit_offset(const std::string& broker, const std::string& group, const std::string& topic, std::int32_t partition,
                   std::int64_t offset) {
  const Client client = connect(RD_KAFKA_CONSUMER, broker, group);
  const kafka::Places places(rd_kafka_topic_partition_list_new(1));
  rd_kafka_topic_partition_list_add(places.get(), topic.c_str(), partition)->offset = offset;
  const auto error = rd_kafka_commit(client.get(), places.get(), 0);
  require(error == RD_KAFKA_RESP_ERR_NO_ERROR, rd_kafka_err2str(error));
}

}  // namespace weir::testing
