#include <doctest/doctest.h>

#include <set>

#include <weir/graph/implied_checkpoints.hpp>
#include <weir/mqtt/mqtt.hpp>
#include <weir/mqtt/topic_filter.hpp>
#include <weir/operators/pipeline.hpp>

#include "contract/queue_checks.hpp"
#include "mqtt/server.hpp"

namespace weir::testing {

using Said = TopicMessage<std::string>;

struct WithMosquitto {
  TestMosquitto& broker = TestMosquitto::shared();
  QueueServer server = broker.by_tls();
};

TEST_CASE_FIXTURE(WithMosquitto, "MQTT hears of exactly the messages that a complete checkpoint covers") {
  check_acknowledgements(broker, "covered", Mqtt<ContractRow>{.server = server, .topic = "covered", .client_id = "covered"});
}

TEST_CASE_FIXTURE(WithMosquitto, "a source may acknowledge on receipt, without any checkpoint") {
  broker.create("prompt");
  const Mqtt<ContractRow> source{.server = server, .topic = "prompt", .client_id = "prompt", .acknowledge = MqttAcknowledge::OnReceipt};
  std::int64_t n = 0;
  eventually("the acknowledgements", [&] {  // nothing tells when they have arrived
    broker.put("prompt", contract_rows(n, n + 1));
    ++n;
    return DrivenSource(source).read(1)[0].n > 0;
  });
}

TEST_CASE("a job gets checkpoints for its acknowledgements, unless it sends them on receipt") {
  for (const MqttAcknowledge when : {MqttAcknowledge::AfterCheckpoint, MqttAcknowledge::OnReceipt}) {
    Pipeline pipeline("job");
    const auto rows = pipeline.source("rows", Mqtt<ContractRow>{.topic = "rows", .client_id = "rows", .acknowledge = when});
    CHECK(implied_checkpoint_interval(rows.graph()).has_value() == (when == MqttAcknowledge::AfterCheckpoint));
  }
}

TEST_CASE("a topic filter matches by levels, and is found by its identifier") {
  for (const std::string filter : {"#", "a/#", "a/b/#", "+/b", "+/+", "a/b"}) {
    CHECK(mqtt::filter_matches("$share/group/" + filter, "a/b"));
    CHECK(mqtt::find_filter(mqtt::subscription_id_of(filter), "a/b").value_or("") == filter);
  }
  for (const char* filter : {"a", "+", "a/b/", "a/b/+", "/a/b", "a/bc", "b/#"}) CHECK(!mqtt::filter_matches(filter, "a/b"));
}

TEST_CASE_FIXTURE(WithMosquitto, "records choose and learn their topics and a retained one comes to a later subscriber") {
  const std::string large(300'000, 'x');
  DrivenSink<Said> sink(MqttTopic{.server = server, .topic = "rooms/", .retain = MqttRetain::Last});
  sink.publish({{"küche/1", large}});
  CHECK(output_of(broker.tool({"mosquitto_sub", "-t", "rooms/#", "-C", "1", "-v"})) == "rooms/küche/1 " + large);
  const Said got = DrivenSource(Mqtt<Said>{.server = server, .topic = "rooms/+/1", .client_id = "rooms"}).read(1)[0];
  CHECK(got.topic == "rooms/küche/1");
  CHECK(got.value == large);
  WEIR_CHECK_REFUSED("; its topic is 'rooms/küche/1'",
                     DrivenSource(Mqtt<ContractRow>{.server = server, .topic = "rooms/#", .client_id = "bad"}).read());
}

TEST_CASE_FIXTURE(WithMosquitto, "messages are written and read in a notation") {
  const Notation notation{.names = {{"n", "@n"}}};
  DrivenSink<ContractRow> sink(MqttTopic{.server = server, .topic = "notated", .retain = MqttRetain::Last, .notation = notation});
  sink.publish({{7, 1, "a"}});
  CHECK(output_of(broker.tool({"mosquitto_sub", "-t", "notated", "-C", "1"})) == R"({"@n":7,"key":1,"text":"a"})");
  CHECK(DrivenSource(Mqtt<ContractRow>{.server = server, .topic = "notated", .client_id = "notated", .notation = notation}).read(1)[0].n ==
        7);
}

TEST_CASE_FIXTURE(WithMosquitto, "what the broker will never take fails the job") {
  const auto publish = [&](const Said& said) { DrivenSink<Said>(MqttTopic{.server = server}).publish({said}).await_failure(); };
  WEIR_CHECK_REFUSED("refuses a message: not authorized", publish({"forbidden", "x"}));
  WEIR_CHECK_REFUSED("without + and #, not 'a/#'", publish({"a/#", "x"}));
  WEIR_CHECK_REFUSED("not 'a/#'", MqttTopic{.server = server, .topic = "a/#"}.make<ContractRow>());  // before any checkpoint
  WEIR_CHECK_REFUSED("accepts packets of at most 1000000 bytes", publish({"a", std::string(1'000'000, 'x')}));
  WEIR_CHECK_REFUSED("set .client_id", Mqtt<Said>{.server = server, .topic = "a"}.make());
  WEIR_CHECK_REFUSED("refuses", DrivenSource(Mqtt<Said>{.server = server, .topic = "a/#/b", .client_id = "wrong"}).read());
}

TEST_CASE_FIXTURE(WithMosquitto, "what the broker refuses or ends the connection for is skipped") {
  broker.create("picked");
  const BadRowOptions errors{BadRows::Skip, std::make_shared<BadRowCount>()};
  DrivenSink<TopicMessage<ContractRow>> sink(MqttTopic{.server = server, .errors = errors});
  sink.publish({{"picked", contract_row(0)}, {"forbidden"}, {"a/#"}, {"picked", contract_row(1)}, {"a\x7f"}, {"picked", contract_row(2)}});
  sink.await([&] { return sink.snapshot(), errors.count->value() == 3; });
  std::set<std::int64_t> got;
  for (const ContractRow& row : broker.get("picked")) got.insert(row.n);
  CHECK(got.size() == 3);
}

}  // namespace weir::testing
