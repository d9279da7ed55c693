// Reading a topic of a real broker: every message once, whatever is killed meanwhile, and what is wrong in one line.
#include <doctest/doctest.h>

#include <array>
#include <csignal>

#include <weir/kafka/kafka.hpp>
#include <weir/weir.hpp>

#include "contract/failure_of.hpp"
#include "kafka/broker.hpp"
#include "kafka/copy_run.hpp"
#include "kafka/topic.hpp"
#include "support/daemons.hpp"
#include "support/loopback_port.hpp"

using namespace weir;
using weir::testing::await_rows;
using weir::testing::Broker;
using weir::testing::check_copied;
using weir::testing::commit_offset;
using weir::testing::content_of;
using weir::testing::failure_of;
using weir::testing::free_port;
using weir::testing::numbered;
using weir::testing::start_copy;
using weir::testing::TemporaryDirectory;
using weir::testing::TestMessage;
using weir::testing::write_topic;
using namespace std::chrono_literals;

namespace {

constexpr auto kPatience = 120s;  // bounds a run that hangs

struct Bid {
  std::string channel;
  std::int64_t price = 0;
};
WEIR_RECORD(Bid, channel, price);

/// One for all tests of this file.
Broker& broker() {
  static Broker running;
  return running;
}

template <class T>
std::vector<T> read_all(Kafka<T> source) {
  source.end = KafkaEnd::Now;
  Pipeline pipeline("read");
  Collected<T> records;
  pipeline.source("messages", source).sink("records", records);
  pipeline.run();
  return records.records();
}

}  // namespace

TEST_CASE("a topic is read once through a kill, a broker that restarts, new partitions and other parallelism") {
  WEIR_NEEDS_BROKER();
  const TemporaryDirectory directory;
  Broker own;
  own.create("events", 3);
  write_topic(own.address(), "events", numbered(0, 3'000, 3));
  const std::string state = (directory / "state").string();
  {
    auto program = start_copy(own.address(), "events", directory.path(),
                              {"--state-dir", state, "--checkpoint-interval", "50ms", "--parallelism", "2"});
    await_rows(directory.path(), 1'000);
    program.kill();
  }
  write_topic(own.address(), "events", numbered(3'000, 3'000, 3));
  auto program = start_copy(own.address(), "events", directory.path(),
                            {"--state-dir", state, "--checkpoint-interval", "50ms", "--parallelism", "3", "--resume"});
  await_rows(directory.path(), 4'000);
  own.grow("events", 5);
  own.kill();
  own.start();
  write_topic(own.address(), "events", numbered(6'000, 3'000, 5));
  await_rows(directory.path(), 9'000);
  program.signal(SIGTERM);
  REQUIRE(program.wait_for(kPatience) == 0);
  check_copied(directory.path(), 9'000);
  const std::string printed = content_of(directory / "printed");
  CHECK_MESSAGE(printed.find("events: warning: cannot reach Kafka at " + own.address() + ": ") != std::string::npos, printed);
  CHECK_MESSAGE(printed.find("events: warning: the server is back") != std::string::npos, printed);
}

TEST_CASE("records are values in JSON, CSV or text, or whole messages") {
  WEIR_NEEDS_BROKER();
  const std::string address = broker().address();
  broker().create("formats", 1);
  write_topic(address, "formats",
              {{.value = R"({"channel":"a","price":1})", .key = "k", .time_ms = 1'700'000'000'000, .headers = {{"from", "test"}}},
               {.value = std::nullopt, .key = "k", .time_ms = 1'700'000'000'001}});
  const auto bids = read_all(Kafka<Bid>{.brokers = address, .topic = "formats"});
  REQUIRE(bids.size() == 1);
  CHECK(bids[0].channel == "a");
  CHECK(bids[0].price == 1);
  const auto texts = read_all(Kafka<std::string>{.brokers = address, .topic = "formats"});
  CHECK(texts == std::vector<std::string>{R"({"channel":"a","price":1})"});

  const auto messages = read_all(Kafka<KafkaMessage<std::optional<Bid>>>{.brokers = address, .topic = "formats"});
  REQUIRE(messages.size() == 2);
  CHECK(messages[0].key == "k");
  CHECK(messages[0].value->channel == "a");
  CHECK(messages[0].time == EventTime{1'700'000'000'000});
  CHECK(messages[0].headers == std::vector<std::pair<std::string, std::string>>{{"from", "test"}});
  CHECK(messages[0].offset == 0);
  CHECK_FALSE(messages[1].value);
  CHECK(messages[1].partition == 0);
  CHECK(messages[1].offset == 1);

  broker().create("rows", 1);
  write_topic(address, "rows", {{.value = "b,2"}, {.value = "c,3"}});
  const auto rows = read_all(Kafka<Bid>{.brokers = address, .topic = "rows", .format = RowFormat::Csv});
  REQUIRE(rows.size() == 2);
  CHECK(rows[1].channel == "c");
  CHECK(rows[1].price == 3);
}

TEST_CASE("a job begins at a time, at what a group has committed, or with what is written from then on") {
  WEIR_NEEDS_BROKER();
  const std::string address = broker().address();
  broker().create("times", 2);
  std::vector<TestMessage> messages;
  for (int i = 0; i < 10; ++i) messages.push_back({.value = std::to_string(i), .time_ms = 1'700'000'000'000 + i, .partition = i % 2});
  write_topic(address, "times", messages);
  const auto from = [&](KafkaStart start) {
    return read_all(Kafka<std::string>{.brokers = address, .topic = "times", .start = start, .group = "readers"}).size();
  };
  CHECK(from(KafkaStart::beginning()) == 10);
  CHECK(from(KafkaStart::at(EventTime{1'700'000'000'007})) == 3);
  CHECK(from(KafkaStart::at(EventTime{1'800'000'000'000})) == 0);
  CHECK(from(KafkaStart::end()) == 0);
  CHECK(from(KafkaStart::committed()) == 10);
  commit_offset(address, "readers", "times", 0, 4);
  CHECK(from(KafkaStart::committed()) == 6);
}

TEST_CASE("a cluster's job that begins at the end takes a checkpoint at once, whatever its interval") {
  WEIR_NEEDS_BROKER();
  const TemporaryDirectory directory;
  broker().create("latest", 2);
  testing::Daemons nodes(directory / "cluster", 1, {});
  const std::uint64_t job =
      nodes.submit("kafka_copy", {"--set", "brokers=" + broker().address(), "--set", "topic=latest", "--set", "from=end", "--set",
                                  "output=" + (directory / "out.csv").string(), "--checkpoint-interval", "1h"});
  CHECK_FALSE(nodes.await_checkpoint(job, 0).ended());
}

TEST_CASE("a message that cannot be read is named by topic, partition and offset") {
  WEIR_NEEDS_BROKER();
  const std::string address = broker().address();
  broker().create("bad", 2);
  write_topic(address, "bad",
              {{.value = R"({"channel":"a","price":1})", .partition = 1},
               {.value = R"({"channel":"a","price":"much"})", .partition = 1},
               {.value = "{\n\"channel\":\"a\",\n\"price\":x}", .partition = 1},
               {.value = R"({"channel":"b","price":2})", .partition = 1}});
  Kafka<Bid> source{.brokers = address, .topic = "bad"};
  const std::string failure = failure_of([&] { read_all(source); });
  CHECK_MESSAGE(failure.starts_with("bad/1:1:24: "), failure);

  source.errors.rows = BadRows::Collect;
  source.end = KafkaEnd::Now;
  Pipeline pipeline("read");
  Collected<Bid> bids;
  Collected<BadRow> bad;
  const auto read = pipeline.source("messages", source);
  read.sink("bids", bids);
  read.bad_rows().sink("bad", bad);
  pipeline.run();
  CHECK(bids.records().size() == 2);
  const auto rows = bad.records();
  REQUIRE(rows.size() == 2);
  CHECK(rows[0].file == "bad/1");
  CHECK(rows[0].line == 1);
  CHECK(rows[1].line == 2);
  CHECK(rows[1].message.starts_with("bad/1:2, line 3:"));
}

TEST_CASE("among many usual messages each odd one is one record or one bad row, in its place") {
  WEIR_NEEDS_BROKER();
  const std::string address = broker().address();
  broker().create("odd", 1);
  std::vector<TestMessage> messages;
  std::vector<std::int64_t> prices;
  std::vector<std::uint64_t> bad_offsets;
  for (std::int64_t offset = 0; offset < 3000; ++offset) {
    const std::string channel = offset == 1500 ? std::string(200'000, 'c') : "a";
    const std::string usual = R"({"channel":")" + channel + R"(","price":)" + std::to_string(offset) + "}";
    const std::array<std::string, 4> wrong = {(usual + '\n').append(usual), "", usual.substr(0, 20), usual + usual};
    const std::array<std::string, 4> right = {usual + "\r", std::string("\0\0\0\0\1", 5) + usual, " " + usual, "{\n" + usual.substr(1)};
    const bool is_wrong = offset % 89 == 88 || (offset > 1000 && offset < 1200);
    messages.push_back({.value = is_wrong ? wrong[offset % 4] : offset % 97 == 96 ? right[offset % (offset > 2500 ? 4 : 3)] : usual});
    if (is_wrong) bad_offsets.push_back(offset);
    else prices.push_back(offset);
  }
  write_topic(address, "odd", messages);

  Pipeline pipeline("read");
  Collected<std::int64_t> read_prices;
  Collected<std::uint64_t> read_bad;
  const auto read = pipeline.source(
      "messages", Kafka<Bid>{.brokers = address, .topic = "odd", .end = KafkaEnd::Now, .errors = {.rows = BadRows::Collect}});
  read.map([](const Bid& bid) { return bid.price; }).sink("prices", read_prices);
  read.bad_rows().map([](const BadRow& row) { return static_cast<std::uint64_t>(row.line); }).sink("bad", read_bad);
  pipeline.run();
  CHECK(read_prices.records() == prices);
  CHECK(read_bad.records() == bad_offsets);
}

TEST_CASE("what is wrong at the start is told in one line") {
  WEIR_NEEDS_BROKER();
  const std::string address = broker().address();
  const auto said = [](Kafka<Bid> source) { return failure_of([&] { read_all(std::move(source)); }); };
  CHECK(said({.brokers = address, .topic = "nosuch"}) == "Kafka at " + address + " has no topic 'nosuch'; create it or correct its name");
  CHECK(said({.topic = "bids"}) == "Kafka: no brokers are named; set .brokers = \"host:9092\"");
  CHECK(said({.brokers = address, .topic = "bids", .settings = {{"fetch.speed", "9"}}}) ==
        "Kafka setting fetch.speed: No such configuration property: \"fetch.speed\"");
  CHECK(said({.brokers = address, .topic = "bids", .security = {.user = "weir", .password = Secret::environment("WEIR_NO_SUCH_SECRET")}}) ==
        "the password of Kafka user 'weir' is missing: the environment variable WEIR_NO_SUCH_SECRET is not set here");
  const std::string nobody = "127.0.0.1:" + std::to_string(free_port());
  const std::string unreachable = said({.brokers = nobody, .topic = "bids"});
  CHECK_MESSAGE(unreachable.starts_with("cannot reach Kafka at " + nobody + ": "), unreachable);
  CHECK_MESSAGE(unreachable.ends_with("Connection refused"), unreachable);
}
