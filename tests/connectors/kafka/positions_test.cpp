// Where a source begins, goes on and ends, while topics change under it.
#include <doctest/doctest.h>

#include <ctime>
#include <fstream>

#include <weir/kafka/kafka.hpp>

#include "contract/driven.hpp"
#include "kafka/cluster_setup.hpp"
#include "kafka/topic.hpp"
#include "kafka/topic_events.hpp"
#include "support/printed_errors.hpp"

namespace weir::testing {
namespace {

using Texts = std::vector<std::string>;

constexpr std::int64_t kFirstTime = 1'700'000'000'000;

struct Stamped {
  EventTime at;
};
WEIR_RECORD(Stamped, at);

struct ChangingTopics {
  static std::uint16_t oauth_port() {
    static const std::uint16_t port = new_port();
    return port;
  }
  static Broker& broker() {
    static Broker running({.settings = {"listener.name.login.sasl.enabled.mechanisms=OAUTHBEARER",
                                        "listener.name.login.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer."
                                        "OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=\"broker\";"},
                           .login = LoginListener{"SASL_PLAINTEXT", oauth_port(), oauth_port()}});
    return running;
  }

  /// Of a new topic.
  static Kafka<std::string> source_of(const std::string& topic, int partitions = 1) {
    broker().create(topic, partitions);
    return {.brokers = broker().address(), .topic = topic};
  }
  /// Writes numbers, which are also the milliseconds of their times.
  static Texts write(const std::string& topic, int first, int end, int partition = 0) {
    std::vector<TestMessage> messages;
    Texts texts;
    for (int n = first; n < end; ++n)
      messages.push_back({.value = texts.emplace_back(std::to_string(n)), .time_ms = kFirstTime + n, .partition = partition});
    write_topic(broker().address(), topic, messages);
    return texts;
  }
  static Stored stored_after(const Kafka<std::string>& source, std::size_t count) {
    DrivenSource reader(source);
    reader.read(count);
    return reader.snapshot();
  }
  static Kafka<std::string> reading_on(Kafka<std::string> source) {
    source.settings["auto.offset.reset"] = "earliest";
    return source;
  }
  static Texts sorted(Texts texts) {
    std::ranges::sort(texts);
    return texts;
  }
};

TEST_CASE_FIXTURE(ChangingTopics, "a position follows markers and aborted messages, and is committed when its checkpoint is complete") {
  WEIR_NEEDS_BROKER();
  auto source = source_of("quiet");
  source.group = "watchers";
  write_in_transaction(broker(), "quiet", "kept", TransactionEnd::Commit);
  write_in_transaction(broker(), "quiet", "aborted", TransactionEnd::Abort);
  Stored stored;
  {
    DrivenSource reader(source);
    CHECK(reader.read(1) == Texts{"kept"});
    reader.snapshot();
    CHECK(committed_offset(broker(), "watchers", "quiet") < 0);
    reader.await([&] {
      stored = reader.snapshot();
      reader.complete();
      return committed_offset(broker(), "watchers", "quiet") == 4;
    });
  }
  expire_before(broker(), "quiet", 4);
  const Texts more = write("quiet", 0, 3);
  {
    DrivenSource reader(source, stored);
    CHECK(reader.read(3) == more);
    reader.snapshot();
    reader.complete();
  }
  eventually("the commit of a task's last checkpoint", [&] { return committed_offset(broker(), "watchers", "quiet") == 7; });
}

TEST_CASE_FIXTURE(ChangingTopics, "the lag is the number of messages that are not read yet") {
  WEIR_NEEDS_BROKER();
  const auto source = source_of("behind");
  write("behind", 0, 100);
  DrivenSource reader(source);
  reader.read(30);
  eventually("the lag", [&] { return reader.metric("lag_messages") == 70; });
  reader.await([&] { return reader.metric("lag_messages") == 0; });
}

TEST_CASE_FIXTURE(ChangingTopics, "a live job goes on where a bounded one has ended") {
  WEIR_NEEDS_BROKER();
  const auto live = source_of("history");
  auto history = live;
  history.end = KafkaEnd::Now;
  write("history", 0, 10);
  const Stored stored = stored_after(history, SIZE_MAX);
  const Texts more = write("history", 10, 15);
  CHECK(DrivenSource(live, stored).read(5) == more);
  CHECK(DrivenSource(history, stored).read() == more);
}

TEST_CASE_FIXTURE(ChangingTopics, "a topic that was made again fails the job, or is read anew if the settings say so") {
  WEIR_NEEDS_BROKER();
  const auto source = source_of("again");
  write("again", 0, 10);
  DrivenSource running(source);
  running.read(10);
  const Stored stored = running.snapshot();
  delete_topic(broker(), "again");
  broker().create("again", 1);
  const Texts few = write("again", 100, 105);
  WEIR_CHECK_REFUSED("has gone back: the job continues at offset 10", DrivenSource(source, stored).read());
  CHECK(DrivenSource(reading_on(source), stored).read(5) == few);
  write("again", 105, 115);
  WEIR_CHECK_REFUSED("is no longer the same: the message at offset 9 is not", DrivenSource(source, stored).read());
  CHECK(DrivenSource(reading_on(source), stored).read(5) == few);
  WEIR_CHECK_REFUSED("cannot continue: again/0 of Kafka at", running.read());
}

TEST_CASE_FIXTURE(ChangingTopics, "a bounded job notices a topic that was made again, also if that ends at its position or before it") {
  WEIR_NEEDS_BROKER();
  auto nightly = source_of("nightly");
  nightly.end = KafkaEnd::Now;
  write("nightly", 0, 10);
  const Stored stored = stored_after(nightly, SIZE_MAX);
  CHECK(DrivenSource(nightly, stored).read().empty());
  delete_topic(broker(), "nightly");
  broker().create("nightly", 1);
  const Texts few = write("nightly", 100, 105);
  WEIR_CHECK_REFUSED("has gone back: the job continues at offset 10", DrivenSource(nightly, stored).read());
  CHECK(DrivenSource(reading_on(nightly), stored).read() == few);
  write("nightly", 105, 110);
  WEIR_CHECK_REFUSED("is no longer the same: the message at offset 9 is not", DrivenSource(nightly, stored).read());
  CHECK(DrivenSource(reading_on(nightly), stored).read().size() == 10);
}

TEST_CASE_FIXTURE(ChangingTopics, "a bounded job waits for an open transaction and reads the messages behind it") {
  WEIR_NEEDS_BROKER();
  for (const bool is_direct : {true, false}) {
    for (const bool commits : {true, false}) {
      for (const int behind : {0, 2}) {
        auto source = source_of("open-" + std::to_string(int{is_direct}) + std::to_string(int{commits}) + std::to_string(behind));
        INFO(source.topic);
        source.end = KafkaEnd::Now;
        if (!is_direct) source.settings["fetch.min.bytes"] = "1";
        std::unique_ptr<DrivenSource<std::string>> reader;
        Texts expected;
        write_in_transaction(broker(), source.topic, "open", commits ? TransactionEnd::Commit : TransactionEnd::Abort, [&] {
          expected = write(source.topic, 0, behind);
          const PrintedErrors errors;
          reader = std::make_unique<DrivenSource<std::string>>(source);
          reader->await([&] { return errors.has("has an open transaction at offset 0"); });
        });
        if (commits) expected.insert(expected.begin(), "open");
        if (behind > 0) write(source.topic, 100, 101);  // too late
        CHECK(reader->read() == expected);
      }
    }
  }
}

TEST_CASE_FIXTURE(ChangingTopics, "a job that starts at a time skips the earlier messages behind an open transaction") {
  WEIR_NEEDS_BROKER();
  for (const bool is_direct : {true, false}) {
    for (const bool has_later : {true, false}) {
      auto source = source_of("timed-" + std::to_string(int{is_direct}) + std::to_string(int{has_later}));
      INFO(source.topic);
      if (!is_direct) source.settings["fetch.min.bytes"] = "1";
      // The transaction's message has the current time, and the broker accepts times up to an hour ahead.
      const std::int64_t start_ms = (std::time(nullptr) + 1'800) * 1'000;
      source.start = KafkaStart::at(EventTime{start_ms});
      const auto write_later = [&] { write_topic(broker().address(), source.topic, {{.value = "later", .time_ms = start_ms}}); };
      std::unique_ptr<DrivenSource<std::string>> reader;
      write_in_transaction(broker(), source.topic, "open", TransactionEnd::Commit, [&] {
        write(source.topic, 0, 40);
        if (has_later) write_later();
        reader = std::make_unique<DrivenSource<std::string>>(source);
        int reads = 0;
        reader->await([&] { return ++reads > 10; });
      });
      if (!has_later) write_later();
      CHECK(reader->read(1) == Texts{"later"});
    }
  }
}

TEST_CASE_FIXTURE(ChangingTopics, "a marker in the place of the last message shows a new topic, unless compaction may have left the gap") {
  WEIR_NEEDS_BROKER();
  auto source = source_of("gaps");
  write("gaps", 0, 2);
  const Stored stored = stored_after(source, 2);
  delete_topic(broker(), "gaps");
  broker().create("gaps", 1);
  write_in_transaction(broker(), "gaps", "first", TransactionEnd::Commit);
  write_in_transaction(broker(), "gaps", "second", TransactionEnd::Commit);
  WEIR_CHECK_REFUSED("is no longer the same: it has no message at offset 1", DrivenSource(source, stored).read(1));
  CHECK(DrivenSource(reading_on(source), stored).read(2) == Texts{"first", "second"});
  configure_topic(broker(), "gaps", {{"cleanup.policy", "compact"}});
  const PrintedErrors printed;
  CHECK(DrivenSource(source, stored).read(1) == Texts{"second"});
  CHECK(printed.has("gaps/0 has no message at offset 1, where one was read; assuming compaction"));
}

TEST_CASE_FIXTURE(ChangingTopics, "a recreated topic is noticed although the last message had expired before") {
  WEIR_NEEDS_BROKER();
  auto nightly = source_of("emptied");
  nightly.end = KafkaEnd::Now;
  write("emptied", 0, 10);
  const Stored at_end = stored_after(nightly, SIZE_MAX);
  expire_before(broker(), "emptied", 10);
  DrivenSource resumed(nightly, at_end);
  CHECK(resumed.read().empty());
  const Stored stored = resumed.snapshot();
  delete_topic(broker(), "emptied");
  broker().create("emptied", 1);
  write("emptied", 100, 115);
  WEIR_CHECK_REFUSED("is no longer the same: the message at offset 9 is not", DrivenSource(nightly, stored).read());
}

TEST_CASE_FIXTURE(ChangingTopics, "a topic that is deleted under the job fails it") {
  WEIR_NEEDS_BROKER();
  DrivenSource running(source_of("deleted"));
  write("deleted", 0, 1);
  running.read(1);
  delete_topic(broker(), "deleted");
  WEIR_CHECK_REFUSED(" is gone: it was read up to offset 1", running.read());
}

TEST_CASE_FIXTURE(ChangingTopics, "messages that expire are missed also in a partition that was empty so far") {
  WEIR_NEEDS_BROKER();
  const auto source = source_of("expiring");
  const Stored stored = stored_after(source, 0);
  write("expiring", 0, 10);
  expire_before(broker(), "expiring", 8);
  WEIR_CHECK_REFUSED(
      "has dropped records that were not read: the job continues at offset 0, and its first message is at 8; to continue from its first "
      "message and keep the job's state, set auto.offset.reset to earliest",
      DrivenSource(source, stored).read());
  CHECK(DrivenSource(reading_on(source), stored).read(2) == Texts{"8", "9"});
}

TEST_CASE_FIXTURE(ChangingTopics, "one source reads several topics, or those of a pattern as they appear") {
  WEIR_NEEDS_BROKER();
  auto listed = source_of("shop-1", 2);
  listed.topics = {source_of("shop-2").topic};
  listed.end = KafkaEnd::Now;
  source_of("shop-other");
  write("shop-1", 0, 2, 1);
  write("shop-2", 2, 3);
  write("shop-other", 9, 10);
  CHECK(sorted(DrivenSource(listed).read()) == Texts{"0", "1", "2"});

  Kafka<std::string> matching{.brokers = listed.brokers, .look_every = Duration(100), .pattern = R"(shop-\d+)"};
  DrivenSource reader(matching);
  CHECK(sorted(reader.read(3)) == Texts{"0", "1", "2"});
  const Stored stored = reader.snapshot();
  source_of("shop-30");
  const Texts more = write("shop-30", 3, 5);
  CHECK(DrivenSource(matching, stored).read(2) == more);
  listed.topics = {"shop-30"};  // in place of shop-2
  CHECK(DrivenSource(listed, stored).read() == more);

  matching.pattern = "shop";
  WEIR_CHECK_REFUSED("has no topic whose whole name matches 'shop'", DrivenSource(matching).read());
  matching.pattern = "shop-(";
  WEIR_CHECK_REFUSED(".pattern is not a valid regular expression", matching.make());
}

TEST_CASE_FIXTURE(ChangingTopics, "a topic of a pattern may be deleted once it is read to its end, and is new when it comes again") {
  WEIR_NEEDS_BROKER();
  const Kafka<std::string> days{
      .brokers = source_of("day-1").brokers, .group = "days", .look_every = Duration(100), .pattern = R"(day-\d+)"};
  auto nightly = days;
  nightly.end = KafkaEnd::Now;
  write("day-1", 0, 10);
  const Stored behind = stored_after(nightly, 5);
  const Stored at_end = stored_after(nightly, SIZE_MAX);
  DrivenSource running(days);
  running.read(5);
  eventually("the watch", [&] { return running.metric("lag_messages") == 5; });
  running.read(5);
  delete_topic(broker(), "day-1");
  {
    const PrintedErrors printed;
    running.snapshot();
    running.complete();
    running.await([&] { return printed.has("day-1/0 was deleted: it was read up to offset 10"); });
    CHECK_FALSE(printed.has("cannot commit"));
  }
  source_of("day-2");
  const Texts second = write("day-2", 10, 12);
  CHECK(DrivenSource(nightly, running.snapshot()).read() == second);
  CHECK(DrivenSource(nightly, at_end).read() == second);
  WEIR_CHECK_REFUSED(" is gone: it was read up to offset 5", DrivenSource(nightly, behind).read());
  source_of("day-1");
  const Texts again = write("day-1", 20, 22);
  CHECK(running.read(2) == again);  // its clock stands, so it does not find day-2
}

TEST_CASE_FIXTURE(ChangingTopics, "a partition goes on at its position when added ones take from its share of memory") {
  WEIR_NEEDS_BROKER();
  auto source = source_of("growing");
  source.look_every = Duration(100);
  source.prefetch_bytes = 100'000;
  Texts written = write("growing", 0, 2'000);
  DrivenSource reader(source);
  Texts read = reader.read(10);
  broker().grow("growing", 4);
  written.push_back(write("growing", 2'000, 2'001, 3)[0]);
  std::int64_t now_ms = kFirstTime;
  eventually("the added partition", [&] {
    reader.set_clock(now_ms += 1'000);
    read.push_back(reader.read(1)[0]);
    return read.back() == "2000" || read.size() == 2'000;
  });
  std::ranges::move(reader.read(written.size() - read.size()), std::back_inserter(read));
  CHECK(sorted(read) == sorted(written));
}

TEST_CASE_FIXTURE(ChangingTopics, "times that look like seconds get one warning for all partitions") {
  WEIR_NEEDS_BROKER();
  broker().create("seconds", 2);
  const std::string value = R"({"at":1709626500})";
  write_topic(broker().address(), "seconds", {{.value = value, .partition = 0}, {.value = value, .partition = 1}});
  const PrintedErrors printed;
  DrivenSource(Kafka<Stamped>{.brokers = broker().address(), .topic = "seconds"}).read(2);
  CHECK(printed.has("it looks like seconds"));
  CHECK(printed.text().find("it looks like seconds") == printed.text().rfind("it looks like seconds"));
}

TEST_CASE_FIXTURE(ChangingTopics, "a job begins and ends at given offsets, or ends at a time") {
  WEIR_NEEDS_BROKER();
  auto source = source_of("ranges", 2);
  write("ranges", 0, 5, 0);
  write("ranges", 5, 8, 1);
  auto timed = source;
  timed.end_time = EventTime{kFirstTime + 6};
  DrivenSource until_time(timed);
  until_time.set_clock(kFirstTime + 60'000);
  CHECK(sorted(until_time.read()) == Texts{"0", "1", "2", "3", "4", "5"});
  source.start = KafkaStart::at_offsets({{"ranges/0", 1}});
  source.end_offsets = {{"ranges/0", 3}};
  CHECK(sorted(DrivenSource(source).read()) == Texts{"1", "2", "5", "6", "7"});
  source.end_offsets = {{"ranges/2", 3}};
  WEIR_CHECK_REFUSED(R"(not {"ranges/2", 3})", DrivenSource(source).read());
}

TEST_CASE_FIXTURE(ChangingTopics, "a header without a value is written and read as such") {
  WEIR_NEEDS_BROKER();
  using Whole = KafkaMessage<std::string, std::optional<std::string>>;
  const std::string address = source_of("headers").brokers;
  const Whole message{.value = "v", .headers = {{"none", std::nullopt}, {"empty", ""}, {"full", "x"}}};
  DrivenSink<Whole> sink(KafkaTopic{.brokers = address, .topic = "headers"});
  sink.publish({message});
  CHECK(DrivenSource(Kafka<Whole>{.brokers = address, .topic = "headers"}).read(1)[0].headers == message.headers);
}

TEST_CASE_FIXTURE(ChangingTopics, "a job logs in with an OAuth token from a file") {
  WEIR_NEEDS_BROKER();
  const TemporaryDirectory directory;
  auto source = source_of("guarded");
  const Texts texts = write("guarded", 0, 2);
  source.brokers = loopback(oauth_port());
  source.security = {.login = KafkaLogin::OAuth, .token = Secret::file(directory / "token")};
  WEIR_CHECK_REFUSED("the OAuth token for Kafka is missing", DrivenSource(source).read());
  std::ofstream(directory / "token") << "not.a.token\n";
  WEIR_CHECK_REFUSED("invalid_token", DrivenSource(source).read());
  // {"alg":"none"}.{"sub":"weir","exp":4102444800}, without a signature
  std::ofstream(directory / "token") << "eyJhbGciOiJub25lIn0.eyJzdWIiOiJ3ZWlyIiwiZXhwIjo0MTAyNDQ0ODAwfQ.\n";
  CHECK(DrivenSource(source).read(2) == texts);
}

}  // namespace
}  // namespace weir::testing
