// Avro, Protobuf and JSON Schema through a real broker and a real schema registry.
#include <doctest/doctest.h>

#include <weir/avro/avro.hpp>
#include <weir/connectors/collection.hpp>
#include <weir/http_client/http_client.hpp>
#include <weir/kafka/kafka.hpp>
#include <weir/operators/operators.hpp>
#include <weir/protobuf/protobuf.hpp>
#include <weir/registry/json_schema.hpp>
#include <weir/registry/schema_registry.hpp>

#include "contract/failure_of.hpp"
#include "contract/relay.hpp"
#include "kafka/broker.hpp"
#include "kafka/topic.hpp"
#include "support/build_paths.hpp"
#include "support/loopback_port.hpp"
#include "support/task_harness.hpp"

using namespace weir;
using namespace weir::testing;

namespace {

struct OldBid {
  std::int32_t price = 0;
};
WEIR_RECORD(OldBid, price);

struct NewBid {
  std::optional<std::string> channel;
  std::int64_t price = 0;
};
WEIR_RECORD(NewBid, channel, price);

template <class T>
void write(std::vector<T> records, const KafkaTopic& topic) {
  Pipeline pipeline("write");
  pipeline.source("records", collection(std::move(records))).sink("topic", topic);
  pipeline.run();
}

struct Town {
  std::string city;
};
WEIR_RECORD(Town, city);

struct Delivery {
  std::int64_t id = 0;
  Decimal<12, 2> amount;
  Town address;
};
WEIR_RECORD(Delivery, id, amount, address);

/// Apicurio's.
struct RealRegistry {
  RealRegistry() {
    while (content_of(directory / "log").find("Listening on") == std::string::npos) {
      if (process.wait_for(100ms)) FAIL(content_of(directory / "log"));
    }
  }

  TemporaryDirectory directory;
  std::uint16_t port = free_port();
  testing::Process process{"/bin/bash", {source_dir() + "/tests/connectors/servers/registry.sh", std::to_string(port)}, directory / "log"};
};

}  // namespace

TEST_CASE("messages of two schemas are written and read through a registry, and wait while it is away") {
  WEIR_NEEDS_BROKER();
  const RealRegistry registry;
  const Broker broker;
  broker.create("bids", 1);
  Relay relay(registry.port);
  const std::string url = "http://" + relay.address() + "/apis/ccompat/v6";
  const StopSignal stop;
  const StoreRequest rule{"PUT", url + "/config", {"Content-Type: application/json"}, R"({"compatibility":"BACKWARD"})"};
  REQUIRE(StoreHttpClient("registry", "", stop).send(rule).status == 200);

  const KafkaTopic topic{.brokers = broker.address(), .topic = "bids", .codec = avro({.registry = url})};
  write<OldBid>({{1}, {2}}, topic);
  write<NewBid>({{"web", 3}}, topic);
  CHECK(read_topic(broker.address(), "bids").at(0).value == std::string("\0\0\0\0\1\2", 6));
  write_topic(broker.address(), "bids", {{.value = "{}"}, {.value = std::string("\0\0\0\1\0\2", 6)}});
  write<NewBid>({{{}, 4}}, topic);
  const std::string refused = failure_of([&] { write<std::string>({"text"}, topic); });
  CHECK_MESSAGE(refused.starts_with("the records' schema is not allowed for subject 'bids-value'"), refused);

  relay.close();
  CHECK(failure_of([&] { write<OldBid>({{5}}, topic); }) == "cannot reach the schema registry at " + url + ": Connection refused");
  const Kafka<NewBid> source{
      .brokers = broker.address(), .topic = "bids", .codec = topic.codec, .end = KafkaEnd::Now, .errors = {BadRows::Collect}};
  TaskHarness task([&] { return std::make_unique<ReadSplits>(source.make()); }, {.ports = 2, .attempt = {0, 2}});
  task.run();
  task.await_wake();
  std::this_thread::sleep_for(500ms);  // time to go wrong
  CHECK(task.take<NewBid>().empty());
  relay.open();
  while (!task.finished()) task.await_wake();
  std::string bids;
  for (const auto& bid : task.take<NewBid>()) bids += describe(bid.record);
  CHECK(bids == "{none, 1}{none, 2}{web, 3}{none, 4}");
  const auto bad = task.take<BadRow>(1);
  REQUIRE(bad.size() == 2);
  CHECK(bad[0].record.message.starts_with("bids/0:"));
  CHECK(bad[1].record.message.ends_with("has no schema 256"));
}

TEST_CASE("keys and values of all formats are written by their own schemas, or by agreed ones with references, and read back") {
  WEIR_NEEDS_BROKER();
  const RealRegistry server;
  const Broker broker;
  const std::string url = "http://127.0.0.1:" + std::to_string(server.port) + "/apis/ccompat/v6";
  const auto round_trip = [&](const std::string& topic, const SharedCodec& codec, const SharedCodec& key_codec) {
    broker.create(topic, 1);
    write<Delivery>({{7, Decimal<12, 2>("19.99"), {"Oslo"}}},
                    {.brokers = broker.address(), .topic = topic, .codec = codec, .key = "address", .key_codec = key_codec});
    const Kafka<KeyedKafkaMessage<Town, Delivery>> source{
        .brokers = broker.address(), .topic = topic, .codec = codec, .end = KafkaEnd::Now, .key_codec = key_codec};
    TaskHarness task([&] { return std::make_unique<ReadSplits>(source.make()); });
    for (task.run(); !task.finished();) task.await_wake();
    const auto message = task.take<KeyedKafkaMessage<Town, Delivery>>().at(0).record;
    CHECK(message.key.value().city + message.value.address.city + to_text(message.value.amount) == "OsloOslo19.99");
  };
  round_trip("own-avro", avro({url}), avro({url}));
  round_trip("own-protobuf", protobuf({url}), protobuf({url}));
  round_trip("own-json", json_schema({url}), json_schema({url}));

  const StopSignal never;
  SchemaRegistry registry({url}, never);
  const std::string town = R"({"type":"record","name":"geo.Town","fields":[{"name":"city","type":"string"}]})";
  const std::string agreed =
      R"({"type":"record","name":"shop.Order","fields":[{"name":"address","type":"geo.Town"},{"name":"id","type":"long"},
    {"name":"amount","type":{"type":"bytes","logicalType":"decimal","precision":12,"scale":2}},{"name":"n","type":"int","default":1}]})";
  const std::vector<SchemaReference> references{{"geo.Town", "town", 1}};
  REQUIRE(registry.add("town", registration_of("AVRO", town, {})));
  const Result<std::uint32_t> id = registry.add("orders", registration_of("AVRO", agreed, references));
  REQUIRE(id);
  const SharedCodec key = avro({.registry = url, .subject = "town", .use = SchemaUse::Newest});
  round_trip("newest", avro({.registry = url, .subject = "orders", .use = SchemaUse::Newest}), key);
  round_trip("given", avro({.registry = url, .subject = "orders", .schema = agreed, .references = references, .use = SchemaUse::LookUp}),
             key);
  for (const char* topic : {"newest", "given"})
    CHECK(read_topic(broker.address(), topic).at(0).value == std::string(4, '\0') + static_cast<char>(*id) + "\10Oslo\16\4\7\xcf\2");
  CHECK_FALSE(registry.fetch("orders", 2));

  REQUIRE(
      registry.add("geo.proto", registration_of("PROTOBUF", R"(syntax = "proto3"; package geo; message Town { string city = 1; })", {})));
  const std::string proto =
      R"(syntax = "proto3"; import "geo.proto"; message Order { int64 id = 1; string amount = 2; geo.Town address = 3; })";
  round_trip("imports", protobuf({.registry = url, .schema = proto, .references = {{"geo.proto", "geo.proto", 1}}}), {});
}
