// The direct path against a real broker, with librdkafka as the reference. The other tests take that path too wherever it can be taken.
#include <doctest/doctest.h>

#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafka_mock.h>

#include <weir/kafka/direct_producer.hpp>
#include <weir/kafka/kafka.hpp>
#include <weir/kafka/library.hpp>

#include "contract/driven.hpp"
#include "kafka/broker_certificate.hpp"
#include "kafka/cluster_setup.hpp"
#include "kafka/topic.hpp"
#include "kafka/topic_events.hpp"
#include "support/loopback_port.hpp"

namespace weir::testing::direct_test {

using Texts = std::vector<std::string>;
using Whole = KafkaMessage<std::optional<std::string>, std::optional<std::string>>;

constexpr const char* kByLibrary = "librdkafka_messages";

/// Its second listener wants TLS, a client's certificate and SASL.
struct StrictBroker {
  std::vector<std::string> make_certificate() const {
    std::vector<std::string> settings = make_broker_certificate(files, "broker");
    settings.insert(settings.end(), {"ssl.truststore.type=PEM", "ssl.truststore.location=" + (files / "certificate").string(),
                                     "listener.name.login.ssl.client.auth=required"});
    return settings;
  }
  KafkaCluster secured() const {
    return {"127.0.0.1:" + std::to_string(port),
            {.tls = true,
             .authorities = files / "certificate",
             .certificate = files / "certificate",
             .key = files / "key",
             .user = "weir",
             .password = Secret::text(kBrokerPassword)}};
  }

  TemporaryDirectory files;
  std::uint16_t port = free_port();
  Broker broker{BrokerOptions{make_certificate(), LoginListener{"SASL_SSL", port, port}}};
};

StrictBroker& strict() {
  static StrictBroker running;
  return running;
}

Broker& broker() { return strict().broker; }

/// A producer on the direct path, with all that it borrows.
struct Writer {
  Writer(const KafkaCluster& cluster, const std::string& topic, const std::string& codec, std::size_t batch_bytes)
      : writing{cluster, topic, topic + "-markers", codec}, client(KafkaClient::Role::Writer, cluster, {}) {
    // As in a sink, the client has connected before. The first TLS handshake of a broker can take seconds.
    client.leaders(writing.markers, Duration(60'000)).or_throw();
    producer.emplace(writing, ProducerOptions{topic, batch_bytes}, context, client);
  }

  void write(const std::vector<StagedKafkaMessage>& messages) {
    producer->transact(messages, std::array{StagedKafkaMessage{.key = "lane", .value = "1", .partition = 0}});
  }

  StopSignal stop;
  KafkaWriting writing;
  PublisherContext context{stop, "sink", {}};
  KafkaClient client;
  std::optional<kafka::DirectProducer> producer;
};

struct Read {
  Texts messages;  // sorted
  double by_library = 0;
};

Read read(const Kafka<Whole>& source, std::size_t count) {
  DrivenSource reader(source);
  Read all;
  for (const Whole& message : reader.read(count)) {
    std::string& text = all.messages.emplace_back(std::to_string(message.partition) + "/" + std::to_string(message.offset));
    text += " " + message.key.value_or("none") + " " + message.value.value_or("none") + " " + std::to_string(message.time.ms);
    for (const auto& [name, value] : message.headers) text += " " + name + "=" + value.value_or("none");
  }
  std::ranges::sort(all.messages);
  all.by_library = reader.metric(kByLibrary);
  return all;
}

/// Any setting that the direct path does not know leaves all to librdkafka.
Read read_by_library(Kafka<Whole> source, std::size_t count) {
  source.settings["fetch.min.bytes"] = "1";
  return read(source, count);
}

TEST_CASE("both paths read the same messages, and librdkafka takes over at gzip and Snappy") {
  WEIR_NEEDS_BROKER();
  std::vector<TestMessage> messages{{.value = std::nullopt, .key = ""}, {.value = "", .headers = {{"a", ""}, {"a", "b"}}}};
  for (int n = 0; n < 1'000; ++n) messages.push_back({std::string(n, 'v'), std::to_string(n), 1'700'000'000'000 - n, {}, n % 2});
  for (const std::string codec : {"uncompressed", "lz4", "zstd", "gzip", "snappy"}) {
    INFO(codec);
    broker().create(codec, 2);
    configure_topic(broker(), codec,
                    {{"compression.type", codec}, {"message.timestamp.type", codec == "lz4" ? "LogAppendTime" : "CreateTime"}});
    write_topic(broker().address(), codec, messages);
    const Kafka<Whole> source{.brokers = broker().address(), .topic = codec};
    const Read direct = read(source, messages.size());
    const Read reference = read_by_library(source, messages.size());
    CHECK(direct.messages == reference.messages);
    CHECK(reference.by_library == messages.size());
    CHECK(direct.by_library == (codec == "gzip" || codec == "snappy" ? messages.size() : 0));
  }
}

TEST_CASE("aborted messages are read only where the settings ask for them") {
  WEIR_NEEDS_BROKER();
  broker().create("aborts", 1);
  for (const std::string value : {"aborted", "first", "aborted", "second"})
    write_in_transaction(broker(), "aborts", value, value == "aborted" ? TransactionEnd::Abort : TransactionEnd::Commit);
  Kafka<std::string> source{.brokers = broker().address(), .topic = "aborts"};
  DrivenSource committed(source);
  CHECK(committed.read(2) == Texts{"first", "second"});
  source.settings["isolation.level"] = "read_uncommitted";
  DrivenSource all(source);
  CHECK(all.read(4) == Texts{"aborted", "first", "aborted", "second"});
  CHECK(committed.metric(kByLibrary) + all.metric(kByLibrary) == 0);
}

TEST_CASE("a partition goes to librdkafka and back without losing or repeating a message") {
  WEIR_NEEDS_BROKER();
  broker().create("mixed", 1);
  Texts values;
  for (const auto& [codec, count] : {std::pair("lz4", 1'000), std::pair("gzip", 1'000), std::pair("zstd", 120'000)}) {
    configure_topic(broker(), "mixed", {{"compression.type", codec}});
    std::vector<TestMessage> messages(count);
    for (TestMessage& message : messages) message.value = values.emplace_back(std::to_string(values.size()));
    write_topic(broker().address(), "mixed", messages);
  }
  DrivenSource reader(Kafka<std::string>{.brokers = broker().address(), .topic = "mixed"});
  CHECK((reader.read(values.size()) == values));
  CHECK(reader.metric(kByLibrary) >= 100'000);
  CHECK(reader.metric(kByLibrary) < 115'000);
}

TEST_CASE("each partition gets its batches although they exceed its share of memory") {
  WEIR_NEEDS_BROKER();
  broker().create("large", 12);
  std::vector<TestMessage> messages(12 * 20, {.value = std::string(100'000, 'x')});
  for (int n = 0; TestMessage& message : messages) message.partition = n++ % 12;
  write_topic(broker().address(), "large", messages);
  const Read all = read({.brokers = broker().address(), .topic = "large", .prefetch_bytes = 100'000}, messages.size());
  CHECK(all.messages.size() == messages.size());
  CHECK(all.by_library == 0);
}

TEST_CASE("librdkafka reads what the direct path writes, in order, with any codec and by TLS") {
  WEIR_NEEDS_BROKER();
  Texts values(3'000);
  std::string headers;
  for (const auto* field : {"name", "value"}) stage_field(headers, field);
  std::vector<StagedKafkaMessage> messages;
  for (std::string& value : values) {
    while (value.size() < 200) value += std::to_string(messages.size() * value.size());
    const auto n = std::ssize(messages);
    messages.push_back({.key = "k", .value = value, .time_ms = 1'700'000'000'000 - n, .partition = n < 2'000 ? 0 : 1, .headers = headers});
  }
  for (const std::string codec : {"none", "lz4", "zstd"}) {
    INFO(codec);
    const std::string topic = "written-" + codec;
    broker().create(topic, 2);
    broker().create(topic + "-markers", 1);
    configure_topic(broker(), topic, {{"max.message.bytes", "5000"}});
    Writer writer(strict().secured(), topic, codec, 5'000);
    writer.write({messages.begin(), messages.begin() + 500});
    writer.write({messages.begin() + 500, messages.end()});
    const Kafka<Whole> source{.brokers = strict().secured().brokers, .topic = topic, .security = strict().secured().security};
    const Read direct = read(source, messages.size());
    CHECK(direct.by_library == 0);
    CHECK((direct.messages == read_by_library(source, messages.size()).messages));
    CHECK(std::ranges::equal(read_topic(broker().address(), topic), messages, [](const TestMessage& got, const StagedKafkaMessage& sent) {
      return got.key == sent.key && got.value == sent.value && got.time_ms == sent.time_ms && got.partition == sent.partition &&
             got.headers == decltype(got.headers){{"name", "value"}};
    }));
  }
}

TEST_CASE("a producer that ends within a transaction aborts it") {
  WEIR_NEEDS_BROKER();
  broker().create("halted", 1);
  broker().create("halted-markers", 1);
  configure_topic(broker(), "halted", {{"max.message.bytes", "1000"}});
  Writer writer({broker().address(), {}, {{"transaction.timeout.ms", "600000"}}}, "halted", "none", 1'000);
  CHECK_THROWS_AS(writer.write({{.value = "taken"}, {.value = std::string(2'000, 'x')}}), kafka::BrokerError);
  writer.producer.reset();
  write_topic(broker().address(), "halted", {{.value = "later"}});
  CHECK(DrivenSource(Kafka<std::string>{.brokers = broker().address(), .topic = "halted"}).read(1) == Texts{"later"});
}

TEST_CASE("each partition is written and read at its leader, and read on when that changes") {
  constexpr int kPartitions = 6;
  const KafkaClient host(KafkaClient::Role::Writer, {"127.0.0.1:" + std::to_string(free_port())}, {});
  const std::unique_ptr<rd_kafka_mock_cluster_t, kafka::Destroyer<rd_kafka_mock_cluster_destroy>> cluster(
      rd_kafka_mock_cluster_new(host.handle(), 3));
  rd_kafka_mock_topic_create(cluster.get(), "spread", kPartitions, 3);
  rd_kafka_mock_topic_create(cluster.get(), "spread-markers", 1, 3);
  for (int partition = 0; partition < kPartitions; ++partition)
    rd_kafka_mock_partition_set_leader(cluster.get(), "spread", partition, 1 + partition % 3);
  const std::string brokers = rd_kafka_mock_cluster_bootstraps(cluster.get());
  DrivenSource reader(Kafka<std::string>{.brokers = brokers, .topic = "spread"});
  const auto pass = [&](Writer& writer, int first) {
    Texts values;
    for (int n = first; n < first + 100 * kPartitions; ++n) values.push_back(std::to_string(n));
    std::vector<StagedKafkaMessage> messages;
    for (const std::string& value : values) messages.push_back({.value = value, .partition = std::stoi(value) % kPartitions});
    writer.write(messages);
    CHECK(std::ranges::is_permutation(reader.read(values.size()), values));
  };
  Writer before({brokers}, "spread", "lz4", 200);
  pass(before, 0);
  CHECK(reader.metric(kByLibrary) == 0);

  rd_kafka_mock_partition_set_leader(cluster.get(), "spread", 0, 2);
  CHECK_THROWS_AS(before.write({{.value = "astray", .partition = 0}}), kafka::BrokerError);
  before.producer.reset();
  Writer after({brokers}, "spread", "lz4", 200);
  pass(after, 6'000);
  CHECK(reader.metric(kByLibrary) == 100);
}

TEST_CASE("without transactions the batches that a former leader refuses go to the new one") {
  const KafkaClient host(KafkaClient::Role::Writer, {"127.0.0.1:" + std::to_string(free_port())}, {});
  const std::unique_ptr<rd_kafka_mock_cluster_t, kafka::Destroyer<rd_kafka_mock_cluster_destroy>> cluster(
      rd_kafka_mock_cluster_new(host.handle(), 2));
  rd_kafka_mock_topic_create(cluster.get(), "moving", 1, 2);
  const std::string brokers = rd_kafka_mock_cluster_bootstraps(cluster.get());
  const StopSignal stop;
  const KafkaWriting writing{{brokers}, "moving", "", "lz4"};
  const PublisherContext context{stop, "sink", {}};
  KafkaClient client(KafkaClient::Role::Writer, writing.cluster, {});
  kafka::DirectProducer producer(writing, ProducerOptions{"", 200}, context, client);
  Texts values;
  for (const int leader : {1, 2, 1}) {
    rd_kafka_mock_partition_set_leader(cluster.get(), "moving", 0, leader);
    const std::size_t first = values.size();
    while (values.size() < first + 100) values.push_back(std::to_string(values.size()));
    std::vector<StagedKafkaMessage> messages;
    for (const std::string& value : std::span(values).subspan(first)) messages.push_back({.value = value});
    producer.send(messages);
  }
  CHECK(DrivenSource(Kafka<std::string>{.brokers = brokers, .topic = "moving"}).read(values.size()) == values);
}

TEST_CASE("a connection needs a broker that it can trust, and the right password") {
  WEIR_NEEDS_BROKER();
  const StopSignal stop;
  const auto connect = [&](const std::string& host, const std::function<void(KafkaSecurity&)>& change) {
    KafkaCluster cluster = strict().secured();
    change(cluster.security);
    const kafka::BrokerConnection connection(cluster, {host, strict().port}, {stop, Duration(60'000)});
  };
  CHECK_NOTHROW(connect("127.0.0.1", [](KafkaSecurity&) {}));
  CHECK_THROWS_WITH_AS(connect("localhost", [](KafkaSecurity&) {}), doctest::Contains("trust"), Failure);
  CHECK_THROWS_WITH_AS(connect("127.0.0.1", [](KafkaSecurity& security) { security.authorities = ""; }), doctest::Contains("trust"),
                       Failure);
  CHECK_THROWS_AS(connect("127.0.0.1", [](KafkaSecurity& security) { security.certificate = security.key = ""; }), Failure);
  CHECK_THROWS_AS(connect("127.0.0.1", [](KafkaSecurity& security) { security.password = Secret::text("wrong"); }), kafka::BrokerError);
}

}  // namespace weir::testing::direct_test
