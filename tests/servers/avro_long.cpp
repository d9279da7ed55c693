// Avro through a real broker and a real schema registry.
#include <doctest/doctest.h>

#include <weir/avro/avro.hpp>
#include <weir/connectors/collection.hpp>
#include <weir/kafka/kafka.hpp>
#include <weir/objects/http_client.hpp>
#include <weir/operators/operators.hpp>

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

}  // namespace

TEST_CASE("messages of two schemas are written and read through a registry, and wait while it is away") {
  WEIR_NEEDS_BROKER();
  const TemporaryDirectory directory;
  const std::uint16_t port = free_port();
  testing::Process registry("/bin/bash", {source_dir() + "/tests/servers/registry.sh", std::to_string(port)}, directory / "log");
  const Broker broker;
  broker.create("bids", 1);
  while (content_of(directory / "log").find("Listening on") == std::string::npos) {
    if (registry.wait_for(100ms)) FAIL(content_of(directory / "log"));
  }
  Relay relay(port);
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
