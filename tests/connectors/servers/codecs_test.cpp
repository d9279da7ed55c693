// Codecs between a real broker and a stand-in for their registry.
#include <doctest/doctest.h>

#include <weir/avro/avro.hpp>
#include <weir/connectors/collection.hpp>
#include <weir/kafka/kafka.hpp>
#include <weir/operators/operators.hpp>

#include "contract/driven.hpp"
#include "contract/failure_of.hpp"
#include "kafka/broker.hpp"
#include "kafka/topic.hpp"
#include "registry/bodies.hpp"
#include "registry/stand_in.hpp"
#include "support/task_harness.hpp"

using namespace weir;
using namespace weir::testing;

namespace {

struct Sale {
  std::string shop;
  std::int64_t id = 0;
};
WEIR_RECORD(Sale, shop, id);

const std::string kSaleSchema = R"({"type":"record","name":"Sale","fields":[{"name":"id","type":"long"},{"name":"shop","type":"string"}]})";
const std::string kSale = "\16\2a";  // 7 of shop a

const Broker& shared_broker() {
  static const Broker broker;
  return broker;
}

std::string head(char id) { return std::string(4, '\0') + id; }
std::string with_schema(const std::string& schema, int id = 0) {
  return R"({"id":)" + std::to_string(id) + R"(,"schema":)" + as_json(schema) + "}";
}

/// Returns the messages that were refused.
template <class T>
std::vector<RefusedRow> write_all(std::vector<T> records, KafkaTopic sink) {
  sink.brokers = shared_broker().address();
  sink.errors = {BadRows::Collect};
  Pipeline pipeline("write");
  const Collected<RefusedRow> refused;
  pipeline.source("records", collection(std::move(records)), {.parallelism = 1})
      .sink_with_bad_rows("topic", sink, {.parallelism = 1})
      .sink("refused", refused, {.parallelism = 1});
  pipeline.run();
  return refused.records();
}

template <class T>
std::vector<T> read_all(Kafka<T> source, std::uint32_t parallelism = 1) {
  source.brokers = shared_broker().address();
  source.end = KafkaEnd::Now;
  Pipeline pipeline("read");
  const Collected<T> records;
  pipeline.source("topic", source, {.parallelism = parallelism}).sink("records", records, {.parallelism = 1});
  pipeline.run();
  return records.records();
}

}  // namespace

TEST_CASE("all partitions and tasks share one answer of the registry, also after refusals") {
  WEIR_NEEDS_BROKER();
  shared_broker().create("shared", 12);
  std::vector<TestMessage> messages(12, {.value = head(1) + kSale});
  for (std::int32_t partition = 0; TestMessage& message : messages) message.partition = partition++;
  write_topic(shared_broker().address(), "shared", messages);
  RegistryStandIn registry;
  registry.on("/schemas/ids/1", with_schema(kSaleSchema));
  registry.refuse_once(503, 50001);
  registry.refuse_once(429, 429);
  CHECK(read_all(Kafka<Sale>{.topic = "shared", .codec = avro({registry.url()})}, 3).size() == 12);
  CHECK(registry.take_requests().size() == 3);
}

TEST_CASE("a schema that the registry lacked is asked for again") {
  WEIR_NEEDS_BROKER();
  shared_broker().create("late", 1);
  write_topic(shared_broker().address(), "late", std::vector<TestMessage>(100, {.value = head(1) + kSale}));
  RegistryStandIn registry;
  registry.on("/schemas/ids/1", with_schema(kSaleSchema));
  registry.refuse_once(404, 40403);  // with the subject, and without
  registry.refuse_once(404, 40403);
  CHECK(read_all(Kafka<Sale>{.topic = "late", .codec = avro({registry.url()}), .errors = {BadRows::Skip}}).size() == 99);
}

TEST_CASE("a header names the schema by its GUID, and is not copied to a message with another") {
  WEIR_NEEDS_BROKER();
  shared_broker().create("guids", 1);
  shared_broker().create("copies", 1);
  write_topic(shared_broker().address(), "guids",
              {{.value = kSale, .headers = {{"__value_schema_id", from_hex("01123e4567e89b12d3a456426614174000")}, {"trace", "t"}}}});
  RegistryStandIn registry;
  registry.on("/schemas/guids/123e4567-e89b-12d3-a456-426614174000", with_schema(kSaleSchema));
  registry.on("/subjects/copies-value/versions/latest", with_schema(kSaleSchema, 9));
  const auto codec = avro({.registry = registry.url(), .use = SchemaUse::Newest});
  CHECK(write_all(read_all(Kafka<KafkaMessage<Sale>>{.topic = "guids", .codec = codec}), {.topic = "copies", .codec = codec}).empty());
  const TestMessage copy = read_topic(shared_broker().address(), "copies").at(0);
  CHECK(copy.value == head(9) + kSale);
  CHECK(as_json(copy.headers) == R"([["trace","t"]])");
  for (const httplib::Request& request : registry.take_requests()) CHECK(request.method == "GET");
}

TEST_CASE("keys of one field or several are written and read by a codec, or as JSON") {
  WEIR_NEEDS_BROKER();
  shared_broker().create("keyed", 1);
  shared_broker().create("plain", 1);
  RegistryStandIn registry;
  registry.on("/subjects/keyed-key", R"({"id":3})");
  registry.on("/schemas/ids/3", with_schema(kSaleSchema));
  const auto codec = avro({.registry = registry.url(), .schema = kSaleSchema, .use = SchemaUse::LookUp});
  write_all<Sale>({{"a", 7}}, {.topic = "keyed", .key = "shop, id", .key_codec = codec});
  CHECK(read_topic(shared_broker().address(), "keyed").at(0).key == head(3) + kSale);
  write_topic(shared_broker().address(), "keyed", {{.value = std::nullopt, .key = head(3) + kSale}, {.value = "{}", .key = "7"}});
  using Keyed = KeyedKafkaMessage<Sale, std::optional<Sale>>;
  const auto keyed = read_all(Kafka<Keyed>{.topic = "keyed", .errors = {BadRows::Skip}, .key_codec = codec});
  REQUIRE(keyed.size() == 2);
  CHECK(as_json(keyed[1].key) + as_json(keyed[1].value) == R"({"shop":"a","id":7}null)");
  CHECK(failure_of([&] { read_all(Kafka<Keyed>{.topic = "keyed", .key_codec = codec}); }).starts_with("the key of keyed/0:"));

  write_all<Sale>({{"a", 7}}, {.topic = "plain", .key = "id,shop"});
  CHECK(read_topic(shared_broker().address(), "plain").at(0).key == R"({"id":7,"shop":"a"})");
  CHECK(as_json(read_all(Kafka<Keyed>{.topic = "plain"}).at(0).key) == R"({"shop":"a","id":7})");
  const std::string unknown = failure_of([&] { write_all<Sale>({{"a", 7}}, {.topic = "plain", .codec = codec}); });
  CHECK_MESSAGE(unknown.starts_with("the records' schema is not among those of subject 'plain-value'"), unknown);
}

TEST_CASE("records that choose their topic get the id of its subject, and are refused if the subject refuses their schema") {
  WEIR_NEEDS_BROKER();
  for (const char* topic : {"sales-a", "sales-b", "sales-c"}) shared_broker().create(topic, 1);
  RegistryStandIn registry;
  registry.on("/subjects/sales-a-value/versions", R"({"id":4})");
  registry.on("/subjects/sales-b-value/versions", R"({"id":5})");
  registry.on("/subjects/sales-c-value/versions", R"({"error_code":409,"message":"incompatible"})", 409);
  const auto refused = write_all<Sale>({{"a", 1}, {"b", 2}, {"c", 3}, {"nowhere", 4}, {"a", 5}},
                                       {.topic = "sales-", .codec = avro({registry.url()}), .topic_field = "shop"});
  const auto of_a = read_topic(shared_broker().address(), "sales-a");
  REQUIRE(of_a.size() == 2);
  CHECK(of_a[1].value == head(4) + "\2a\12");
  CHECK(read_topic(shared_broker().address(), "sales-b").at(0).value == head(5) + "\2b\4");
  REQUIRE(refused.size() == 2);
  CHECK(refused[0].message.starts_with("the records' schema is not allowed for subject 'sales-c-value'"));
  CHECK(refused[1].column == "topic");
  for (const httplib::Request& request : registry.take_requests()) CHECK(request.path.find("nowhere") == std::string::npos);
}

TEST_CASE("restored messages get the id of the schema that they were written by, although the sink has another by now") {
  WEIR_NEEDS_BROKER();
  shared_broker().create("kept-a", 1);
  RegistryStandIn registry;
  registry.on("/subjects/kept-a-value/versions", R"({"id":6})");
  KafkaTopic sink{.brokers = shared_broker().address(), .topic = "kept-", .topic_field = "shop"};
  sink.codec = avro({.registry = registry.url(), .name = "Older"});
  Stored stored;
  {
    DrivenSink<Sale> crashed(sink);
    crashed.write({{"a", 1}});
    stored = crashed.snapshot();
  }
  sink.codec = avro({.registry = registry.url(), .name = "Newer"});
  DrivenSink<Sale>(sink, stored).await([&] { return !read_topic(sink.brokers, "kept-a").empty(); });
  CHECK(read_topic(sink.brokers, "kept-a").at(0).value == head(6) + "\2a\2");
  CHECK(registry.take_requests().at(0).body.find("Older") != std::string::npos);
}
