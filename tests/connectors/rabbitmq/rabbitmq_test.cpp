// One file, so that the broker starts once.
#include <doctest/doctest.h>

#include <set>

#include <weir/rabbitmq/rabbitmq.hpp>

#include "contract/queue_checks.hpp"
#include "contract/unplugged.hpp"
#include "rabbitmq/server.hpp"
#include "support/effort.hpp"
#include "support/printed_errors.hpp"

namespace weir::testing {

TEST_CASE("the RabbitMQ sink keeps the contract") {
  TestRabbit& broker = TestRabbit::shared("classic");
  Unplugged server(broker);
  check_sink_contract(server, broker.sink_terms());
}

TEST_CASE("the source of classic queues keeps the contract") {
  TestRabbit& broker = TestRabbit::shared("classic");
  Unplugged server(broker);
  check_source_contract(server, broker.source_terms());
}

TEST_CASE("the source of stream queues keeps the contract") {
  TestRabbit& broker = TestRabbit::shared("stream");
  Unplugged server(broker);
  check_source_contract(server, broker.source_terms());
}

TEST_CASE("RabbitMQ hears of exactly the messages that a complete checkpoint covers") {
  for (const char* type : {"classic", "quorum"}) {
    TestRabbit& broker = TestRabbit::shared(type);
    check_acknowledgements(broker, type, RabbitQueue<ContractRow>{.server = broker.by_tls(), .queue = type});
  }
}

TEST_CASE("restarts at a bad message cost none of the good ones of a queue with a delivery limit" * long_only()) {
  TestRabbit& broker = TestRabbit::shared("quorum");
  const ContractTerms terms = broker.source_terms();
  ContractRun run(broker, terms, "read");
  run.place = "limited";
  broker.create_queue(run.place, {{"x-delivery-limit", 20}});
  run.feed(150);
  broker.put_bad_row(run.place);
  run.feed(150);
  bool warned = false;
  for (int start = 0; start <= 20; ++start) {  // then the broker has dropped it
    run.resume(1);
    REQUIRE(run.await_end() != 0);
    warned = warned || run.has_printed("drops them at the queue's delivery limit");
  }
  CHECK(warned);
  run.resume(1);
  run.await_all();
}

TEST_CASE("a queue that is shorter than a checkpoint's rows gets all of them in time") {
  TestRabbit& broker = TestRabbit::shared("classic");
  broker.create_queue("short", {{"x-max-length", 40}});
  std::set<std::int64_t> got;
  DrivenSink<ContractRow>(RabbitExchange{.server = broker.by_tls(), .routing_key = "short"}).publish(contract_rows(0, 150)).await([&] {
    for (const ContractRow& row : broker.get("short")) got.insert(row.n);
    return got.size() == 150;
  });
}

TEST_CASE("large and empty messages keep their routing keys and one that no queue takes fails the job") {
  using Said = TopicMessage<std::string>;
  TestRabbit& broker = TestRabbit::shared("classic");
  broker.create("routed");
  const std::string large(500'000, 'x');
  DrivenSink<Said> sink(RabbitExchange{.server = broker.by_tls(), .exchange = "routed", .routing_key = "shop."});
  sink.publish({{"a", large}, {"b", ""}});
  const auto got = DrivenSource(RabbitQueue<Said>{.server = broker.by_tls(), .queue = "routed"}).read(2);
  CHECK((got[0].topic == "shop.a" && got[0].value == large && got[1].topic == "shop.b" && got[1].value.empty()));
  WEIR_CHECK_REFUSED("for the routing key 'nowhere'",
                     DrivenSink<Said>(RabbitExchange{broker.by_tls()}).publish({{"nowhere", "x"}}).await_failure());
}

TEST_CASE("messages that no queue takes are skipped and the others come once") {
  TestRabbit& broker = TestRabbit::shared("classic");
  broker.create("some");
  std::vector<TopicMessage<ContractRow>> messages;
  for (const ContractRow& row : contract_rows(0, 100)) messages.insert(messages.end(), {{"some", row}, {"nowhere", row}});
  const BadRowOptions errors{BadRows::Skip, std::make_shared<BadRowCount>()};
  DrivenSink<TopicMessage<ContractRow>> sink(RabbitExchange{.server = broker.by_tls(), .errors = errors});
  sink.publish(messages).await([&] { return sink.snapshot(), errors.count->value() == 100; });
  CHECK(broker.get("some") == contract_rows(0, 100));
}

TEST_CASE("a classic queue that is taken for a stream keeps its messages") {
  TestRabbit& broker = TestRabbit::shared("classic");
  broker.create("mistaken");
  broker.put("mistaken", contract_rows(0, 3));
  WEIR_CHECK_REFUSED("stream", DrivenSource(RabbitStream<ContractRow>{.server = broker.by_tls(), .queue = "mistaken"}).read());
  eventually("the messages", [&] { return broker.get("mistaken").size() == 3; });
}

TEST_CASE("a stream that has dropped unread messages fails the job") {
  TestRabbit& broker = TestRabbit::shared("stream");
  broker.create_queue("dropping", {{"x-max-length-bytes", 50'000}, {"x-stream-max-segment-size-bytes", 10'000}});
  broker.put("dropping", contract_rows(0, 10));
  const RabbitStream<ContractRow> stream{.server = broker.by_tls(), .queue = "dropping"};
  DrivenSource first(stream);
  first.read(4);
  const Stored stored = first.snapshot();
  CHECK(DrivenSource(stream, stored).read(6) == contract_rows(4, 10));
  WEIR_CHECK_REFUSED("dropping:0:", DrivenSource(RabbitStream<ContractRow>{stream.server, "/", "dropping", RowFormat::Csv}).read());
  eventually("retention", [&] {
    broker.put("dropping", contract_rows(10, 110));
    return DrivenSource(stream).read(1)[0].n >= 10;
  });
  WEIR_CHECK_REFUSED("no longer has that message", DrivenSource(stream, stored).read());
}

TEST_CASE("a stream that was made again and is shorter is named before it has grown" * long_only()) {
  TestRabbit& broker = TestRabbit::shared("stream");
  broker.create("shorter");
  broker.put("shorter", contract_rows(0, 10));
  const RabbitStream<ContractRow> stream{.server = broker.by_tls(), .queue = "shorter"};
  const Stored stored = [&] {
    DrivenSource first(stream);
    first.read(10);
    return first.snapshot();
  }();
  broker.replace("shorter");
  broker.put("shorter", contract_rows(0, 3));
  const PrintedErrors errors;
  DrivenSource resumed(stream, stored);
  resumed.await([&] { return errors.has("has gone back: offset 9 was read last, and is not delivered again"); });
  broker.put("shorter", contract_rows(20, 30));
  WEIR_CHECK_REFUSED("offset 9 was read last", resumed.read());
}

TEST_CASE("messages are written and read in a notation") {
  const Notation notation{.names = {{"n", "@n"}}};
  TestRabbit& broker = TestRabbit::shared("stream");
  broker.create("notated");
  DrivenSink<ContractRow> sink(RabbitExchange{.server = broker.by_tls(), .exchange = "notated", .notation = notation});
  sink.publish({{7, 1, "a"}});
  CHECK(DrivenSource(RabbitStream<std::string>{.server = broker.by_tls(), .queue = "notated"}).read(1)[0] ==
        R"({"@n":7,"key":1,"text":"a"})");
  CHECK(DrivenSource(RabbitStream<ContractRow>{.server = broker.by_tls(), .queue = "notated", .notation = notation}).read(1)[0].n == 7);
}

TEST_CASE("a broker whose certificate is a stranger's or for another name is refused") {
  QueueServer server = TestRabbit::shared("classic").by_tls();
  SUBCASE("stranger") { server.authorities.clear(); }
  SUBCASE("name") { server.address.replace(0, server.address.find(':'), "localhost"); }
  WEIR_CHECK_REFUSED("its certificate is not trusted", DrivenSource(RabbitQueue<ContractRow>{.server = server, .queue = "any"}).read());
}

}  // namespace weir::testing
