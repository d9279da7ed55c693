// The sink meets topics with rules, and a cluster on which it has few rights.
#include <doctest/doctest.h>

#include <fstream>
#include <random>

#include <weir/connectors/changelog_json.hpp>
#include <weir/kafka/client.hpp>
#include <weir/kafka/kafka.hpp>
#include <weir/kafka/library.hpp>
#include <weir/weir.hpp>

#include "contract/driven.hpp"
#include "contract/failure_of.hpp"
#include "kafka/cluster_setup.hpp"
#include "kafka/topic.hpp"
#include "support/loopback_port.hpp"
#include "support/printed_errors.hpp"

using namespace weir;
using namespace weir::testing;

namespace {

using Texts = std::vector<std::string>;
using Whole = KafkaMessage<std::string>;

struct Offer {
  std::string shop;
  std::int64_t id = 0;
};
WEIR_RECORD(Offer, shop, id);

/// On the plain listener everybody may do anything. The user who logs in has all rights for names that begin with "team.". He may use
/// topics that begin with "blind." without seeing their settings, and only see that those with "shown." are there.
struct SharedCluster {
  SharedCluster() {
    std::ofstream(files / "password") << kBrokerPassword;
    allow_prefix(broker, KafkaResource::Topic, "team.", KafkaRight::All);
    allow_prefix(broker, KafkaResource::TransactionalId, "team.", KafkaRight::All);
    allow_prefix(broker, KafkaResource::Topic, "blind.", KafkaRight::Read);
    allow_prefix(broker, KafkaResource::Topic, "blind.", KafkaRight::Write);
    allow_prefix(broker, KafkaResource::Topic, "shown.", KafkaRight::Describe);
    limit_producer(broker, "slow", 10'000);
  }

  TemporaryDirectory files;
  std::uint16_t port = free_port();
  Broker broker{
      BrokerOptions{{"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS"},
                    LoginListener{"SASL_PLAINTEXT", port, port}}};
};

SharedCluster& cluster() {
  static SharedCluster running;
  return running;
}

/// A sink that logs in.
KafkaTopic sink_to(const std::string& topic) {
  return {.brokers = loopback(cluster().port),
          .topic = topic,
          .security = {.user = "weir", .password = Secret::file(cluster().files / "password")},
          .markers = "team.markers",
          .transactional_prefix = "team."};
}

std::string new_topic(const std::string& prefix, const std::map<std::string, std::string>& settings = {}) {
  static int topics = 0;
  std::string topic = prefix + std::to_string(++topics);
  cluster().broker.create(topic, 1);
  if (!settings.empty()) configure_topic(cluster().broker, topic, settings);
  return topic;
}

/// Returns the messages that were refused.
template <class T>
std::vector<RefusedRow> write_all(std::vector<T> records, KafkaTopic sink) {
  sink.errors = {BadRows::Collect};
  Pipeline pipeline("write");
  const Collected<RefusedRow> refused;
  pipeline.source("records", collection(std::move(records)), {.parallelism = 1})
      .sink_with_bad_rows("topic", sink, {.parallelism = 1})
      .sink("refused", refused, {.parallelism = 1});
  pipeline.run();
  return refused.records();
}

/// "key=value", with "-" for what is absent.
Texts content(const std::string& topic) {
  Texts texts;
  for (const TestMessage& message : read_topic(cluster().broker.address(), topic))
    texts.push_back(message.key.value_or("-") + "=" + message.value.value_or("-"));
  return texts;
}

Texts noise(std::size_t count, std::size_t bytes) {
  std::mt19937_64 random(count);
  Texts texts(count, std::string(bytes, ' '));
  for (std::string& text : texts) {
    for (char& letter : text) letter = static_cast<char>('a' + random() % 26);
  }
  return texts;
}

bool has(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

constexpr EventTime kFarAhead{200'000'000'000'000};

}  // namespace

TEST_CASE("a message that breaks a rule of its topic is named and left out") {
  WEIR_NEEDS_BROKER();
  for (const std::string prefix : {"team.", "blind."}) {
    for (const KafkaDelivery delivery : {KafkaDelivery::ExactlyOnce, KafkaDelivery::AtLeastOnce}) {
      CAPTURE(prefix);
      CAPTURE(delivery);
      KafkaTopic sink = sink_to(new_topic(prefix, {{"cleanup.policy", "compact"}, {"max.message.bytes", "10000"}}));
      sink.partitioning = KafkaPartitioning::Given;
      sink.delivery = delivery;
      const auto refused = write_all<Whole>({{.key = "a", .value = "1"},
                                             {.value = "\xff", .headers = {{"from", "here"}}},
                                             {.key = "b", .value = "2", .time = kFarAhead},
                                             {.key = "c", .value = "3", .partition = 1},
                                             {.key = "d", .value = noise(1, 20'000)[0]},
                                             {.key = "e", .value = "5"}},
                                            sink);
      Texts written = content(sink.topic);
      if (delivery == KafkaDelivery::AtLeastOnce) written.erase(std::unique(written.begin(), written.end()), written.end());
      CHECK(written == Texts{"a=1", "e=5"});
      REQUIRE(refused.size() == 4);
      CHECK(refused[0].text == R"({"topic":")" + sink.topic + R"(","key":null,"value":[255],"headers":[["from","here"]]})");
      CHECK(has(refused[1].message, "Invalid timestamp"));
      CHECK(Texts{refused[2].column, refused[3].column} == Texts{"partition", "value"});
      if (prefix == "team.") CHECK(Texts{refused[0].column, refused[1].column} == Texts{"key", "time"});
    }
  }
}

TEST_CASE("a message without a key or from the future fails the job before a checkpoint has it") {
  WEIR_NEEDS_BROKER();
  DrivenSink<Whole> sink(sink_to(new_topic("team.", {{"cleanup.policy", "compact"}})));
  WEIR_CHECK_REFUSED("accepts no message without a key", sink.write({{.value = "1"}}));
  WEIR_CHECK_REFUSED("more than 1h ahead", sink.write({{.key = "a", .time = kFarAhead}}));
}

TEST_CASE("batches are made to fit the topic also when its settings may not be seen") {
  WEIR_NEEDS_BROKER();
  for (const char* prefix : {"team.", "blind."}) {
    const KafkaTopic sink = sink_to(new_topic(prefix, {{"max.message.bytes", "262144"}}));
    CHECK(write_all(noise(10'000, 200), sink).empty());
    CHECK(content(sink.topic).size() == 10'000);
  }
}

TEST_CASE("a topic for markers that deletes them is refused and one that cannot be seen is told") {
  WEIR_NEEDS_BROKER();
  KafkaTopic sink = sink_to(new_topic("team."));
  const auto failure = [&] { return failure_of([&] { write_all<std::string>({}, sink); }); };
  for (const char* policy : {"delete", "compact,delete"}) {
    sink.markers = new_topic("team.", {{"cleanup.policy", policy}, {"retention.ms", "604800000"}});
    CHECK(has(failure(), "it deletes old messages"));
  }
  sink.markers = "team.1_0";  // Kafka takes dots and underscores for the same
  cluster().broker.create("team.1.0", 1);
  CHECK(has(failure(), "collides with existing topic"));
  sink.markers = new_topic("blind.");
  const PrintedErrors printed;
  CHECK(failure() == "no failure");
  CHECK(printed.has("its settings cannot be read"));
}

TEST_CASE("a transactional id that the user may not take is named at the start") {
  WEIR_NEEDS_BROKER();
  KafkaTopic sink = sink_to(new_topic("team."));
  sink.transactional_prefix = "weir-";
  const std::string failure = failure_of([&] { write_all<std::string>({}, sink); });
  CHECK_MESSAGE(has(failure, "set .transactional_prefix: the id is weir-"), failure);
}

TEST_CASE("a topic that the user may not write is named at the start, and the trial leaves no message") {
  WEIR_NEEDS_BROKER();
  const auto failure = [](const KafkaTopic& sink) { return failure_of([&] { write_all<std::string>({}, sink); }); };
  KafkaTopic sink = sink_to(new_topic("shown."));
  for (const KafkaDelivery delivery : {KafkaDelivery::AtLeastOnce, KafkaDelivery::ExactlyOnce}) {
    sink.delivery = delivery;
    CHECK(has(failure(sink), "cannot write topic '" + sink.topic + "'"));
  }
  sink.markers = std::exchange(sink.topic, new_topic("team."));
  CHECK(has(failure(sink), "cannot write topic '" + sink.markers + "'"));
  sink = sink_to(sink.topic);
  sink.settings = {{"request.required.acks", "all"}, {"enable.idempotence", "true"}};
  write_all<std::string>({"first"}, sink);
  CHECK(read_topic(cluster().broker.address(), sink.topic).at(0).offset == 0);
}

TEST_CASE("records choose their topics and one that names none that can be written is refused") {
  WEIR_NEEDS_BROKER();
  const Texts topics{new_topic("team."), new_topic("team.")};
  KafkaTopic sink = sink_to("");
  sink.topic_field = "shop";
  sink.format = RowFormat::Csv;
  const auto refused = write_all<Offer>({{topics[0], 1},
                                         {"team.missing", 2},
                                         {topics[1], 3},
                                         {"no name", 4},
                                         {"foreign", 5},
                                         {new_topic("shown."), 6},
                                         {sink.markers, 7},
                                         {topics[0], 8}},
                                        sink);
  CHECK(content(topics[0]) == Texts{"-=" + topics[0] + ",1", "-=" + topics[0] + ",8"});
  CHECK(content(topics[1]).size() == 1);
  REQUIRE(refused.size() == 5);
  CHECK(has(refused[0].message, "has no topic 'team.missing'"));
  sink.topic = "team.";
  CHECK(write_all<Offer>({{topics[1].substr(sink.topic.size()), 9}}, sink).empty());
  CHECK(content(topics[1]).size() == 2);
}

TEST_CASE("with a key changes are upserts and tombstones and without one they stay whole") {
  WEIR_NEEDS_BROKER();
  using Changed = Change<Offer>;
  KafkaTopic sink = sink_to(new_topic("team."));
  write_all<Changed>({Changed::insert({"a", 1})}, sink);
  CHECK(content(sink.topic) == Texts{R"(-={"before":null,"after":{"shop":"a","id":1}})"});
  sink.topic = new_topic("team.");
  sink.key = "shop";
  sink.format = RowFormat::Csv;
  const std::vector changes{Changed::insert({"a", 1}), Changed::update({"a", 1}, {"a", 2}), Changed::update({"a", 2}, {"b", 2}),
                            Changed::remove({"b", 2})};
  write_all<Changed>(changes, sink);
  CHECK(content(sink.topic) == Texts{"a=-", "b=-"});
  sink.topic = new_topic("team.");
  sink.changes = SinkChanges::All;
  write_all<Changed>(changes, sink);
  CHECK(content(sink.topic) == Texts{"a=a,1", "a=a,2", "a=-", "b=b,2", "b=-"});
}

TEST_CASE("with a key and a changelog codec a change keeps its rows and one that moves becomes two messages") {
  WEIR_NEEDS_BROKER();
  using Changed = Change<Offer>;
  KafkaTopic sink = sink_to(new_topic("team."));
  sink.key = "shop";
  sink.codec = maxwell_json();
  write_all<Changed>({Changed::update({"a", 1}, {"a", 2}), Changed::update({"a", 2}, {"b", 2})}, sink);
  CHECK(content(sink.topic) == Texts{R"(a={"data":{"shop":"a","id":2},"old":{"shop":"a","id":1},"type":"update"})",
                                     R"(a={"data":{"shop":"a","id":2},"type":"delete"})",
                                     R"(b={"data":{"shop":"b","id":2},"type":"insert"})"});
}

TEST_CASE("a record's event time becomes its message's time when that is asked for") {
  WEIR_NEEDS_BROKER();
  for (const KafkaTimestamps timestamps : {KafkaTimestamps::EventTime, KafkaTimestamps::Publishing}) {
    KafkaTopic sink = sink_to(new_topic("team."));
    sink.timestamps = timestamps;
    Pipeline pipeline("write");
    pipeline.source("records", collection<Offer>({{"a", 1'700'000'000'000}}))
        .event_time([](const Offer& offer) { return EventTime{offer.id}; }, {})
        .sink("topic", sink, {.parallelism = 1});
    pipeline.run();
    CHECK((read_topic(cluster().broker.address(), sink.topic).at(0).time_ms == 1'700'000'000'000) ==
          (timestamps == KafkaTimestamps::EventTime));
  }
}

TEST_CASE("a sink that is at least once needs no checkpoint and no markers and no transactional id") {
  WEIR_NEEDS_BROKER();
  KafkaTopic options = sink_to(new_topic("team."));
  options.delivery = KafkaDelivery::AtLeastOnce;
  options.markers = "forbidden";
  options.transactional_prefix = "forbidden";
  DrivenSink<std::string> sink(options);
  sink.write({"a", "b"});
  sink.await([&] { return content(options.topic) == Texts{"-=a", "-=b"}; });
}

TEST_CASE("another writer's open transaction does not hold a new job up and notes are deleted") {
  WEIR_NEEDS_BROKER();
  KafkaTopic options = sink_to(new_topic("team."));
  options.markers = new_topic("team.");
  options.partitioning = KafkaPartitioning::Given;
  options.errors = {BadRows::Skip};
  const KafkaClient stranger(KafkaClient::Role::Writer, {cluster().broker.address()},
                             {{"transactional.id", "stranger"}, {"transaction.timeout.ms", "600000"}, {"message.timeout.ms", "600000"}});
  REQUIRE(rd_kafka_init_transactions(stranger.handle(), -1) == nullptr);
  REQUIRE(rd_kafka_begin_transaction(stranger.handle()) == nullptr);
  rd_kafka_producev(stranger.handle(), RD_KAFKA_V_TOPIC(options.markers.c_str()), RD_KAFKA_V_KEY("other", 5), RD_KAFKA_V_END);
  rd_kafka_flush(stranger.handle(), -1);
  DrivenSink<Whole> sink(options);
  sink.publish({{.value = "a"}, {.partition = 5}}).await([&] { return content(options.topic).size() == 1; });
  REQUIRE(rd_kafka_abort_transaction(stranger.handle(), -1) == nullptr);
  sink.await([&] {
    sink.publish({{.value = "b"}});
    return std::ranges::any_of(content(options.markers), [](const std::string& entry) { return entry.ends_with("/0/0=-"); });
  });
}

TEST_CASE("a quota is told as a quota") {
  WEIR_NEEDS_BROKER();
  KafkaTopic options = sink_to(new_topic("team."));
  options.settings = {{"client.id", "slow"}};
  const PrintedErrors printed;
  DrivenSink<std::string> sink(options);
  sink.publish(noise(130, 1'000)).await([&] { return printed.has("throttles this sink") && content(options.topic).size() == 130; });
  CHECK_FALSE(printed.has("disk space"));
}
