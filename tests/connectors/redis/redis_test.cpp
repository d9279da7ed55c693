#include <doctest/doctest.h>

#include <weir/operators/changelog.hpp>
#include <weir/redis/redis.hpp>

#include "contract/driven.hpp"
#include "redis/server.hpp"

namespace weir::testing {

using Words = TestRedis::Words;

struct Total {
  std::string shop;
  std::string day;
  std::optional<double> sum;
  friend bool operator==(const Total&, const Total&) = default;
};
WEIR_RECORD(Total, shop, day, sum);

enum class Tender : std::uint8_t { Cash, Card };
WEIR_ENUM(Tender, Cash, Card);

struct Receipt {
  Decimal<30, 2> amount;
  std::optional<Decimal<4, 2>> tip;
  Date day;
  TimeOfDay opens;
  Timestamp at;
  Tender tender = Tender::Cash;
  friend bool operator==(const Receipt&, const Receipt&) = default;
};
WEIR_RECORD(Receipt, amount, tip, day, opens, at, tender);

struct WithRedis {
  TestRedis& redis = TestRedis::shared();
  QueueServer server = redis.by_tls();
};

TEST_CASE_FIXTURE(WithRedis, "hashes and keys follow changing rows and expire") {
  using Changed = Change<Total>;
  const std::vector changes{Changed::insert({"a:b", "c", 1}), Changed::insert({"gone", "c", 2}),
                            Changed::update({"a:b", "c", 1}, {"a:b", "c", {}}), Changed::remove({"gone", "c", 2}),
                            Changed::insert({"a", "b:c", 2.5})};
  const auto write = [&](const auto& sink) {
    DrivenSink<Changed>(sink).publish(changes).await([&] { return redis.ask({"EXISTS", sink.prefix + "a:b:c"}) == Words{"1"}; });
    CHECK(redis.ask({"KEYS", sink.prefix + "*"}).size() == 2);
    CHECK((redis.ask({"TTL", sink.prefix + "a:b:c"}) != Words{"-1"}) == sink.expire_after.has_value());
  };
  write(RedisHashes{.server = server, .prefix = "hash \r\n", .key = {"shop", "day"}, .expire_after = std::chrono::days(1)});
  CHECK(redis.ask({"HGETALL", "hash \r\na\\:b:c"}) == Words{"shop", "a:b", "day", "c"});
  CHECK(redis.ask({"HGET", "hash \r\na:b:c", "sum"}) == Words{"2.5"});
  write(RedisKeys{.server = server, .prefix = "whole:", .key = {"shop", "day"}});
  CHECK(redis.ask({"GET", "whole:a:b:c"}) == Words{R"({"shop":"a","day":"b:c","sum":2.5})"});
  write(RedisKeys{.server = server, .prefix = "sum:", .key = {"shop", "day"}, .value = "sum", .expire_after = std::chrono::days(1)});
  CHECK(redis.ask({"GET", "sum:a:b:c"}) == Words{"2.5"});
}

TEST_CASE_FIXTURE(WithRedis, "decimals and dates and timestamps are plain text with all their digits and are read back") {
  const std::vector<Receipt> receipts{{Decimal<30, 2>("12345678901234567890.10"),
                                       {},
                                       Date::of(2024, 2, 29),
                                       *parse_time_of_day("08:15"),
                                       *parse_timestamp("2024-02-29T08:15:00.000000251Z"),
                                       Tender::Card}};
  DrivenSink<Receipt>(RedisHashes{.server = server, .prefix = "receipt:", .key = {"day", "amount"}}).publish(receipts).await([&] {
    return redis.ask({"KEYS", "receipt:*"}).size() == 1;
  });
  CHECK(redis.ask({"HMGET", "receipt:2024-02-29:12345678901234567890.10", "amount", "opens", "at", "tender"}) ==
        Words{"12345678901234567890.10", "08:15:00", "2024-02-29T08:15:00.000000251Z", "Card"});
  for (const std::string field : {"", "row"}) {
    const std::string stream = "receipts " + field;
    DrivenSink<Receipt>(RedisStream{.server = server, .stream = stream, .field = field}).publish(receipts).await([&] {
      return redis.ask({"EXISTS", stream}) == Words{"1"};
    });
    CHECK(DrivenSource(RedisEntries<Receipt>{.server = server, .stream = stream, .field = field}).read(1) == receipts);
  }
}

TEST_CASE_FIXTURE(WithRedis, "rows that Redis has refused are written after the cause is removed") {
  redis.ask({"SET", "taken:1", "text"});
  const RedisHashes hashes{.server = server, .prefix = "taken:", .key = {"n"}};
  DrivenSink<ContractRow> first(hashes);
  first.write(contract_rows(0, 3));
  const Stored stored = first.snapshot();
  WEIR_CHECK_REFUSED("WRONGTYPE", first.publish({}).await_failure());
  WEIR_CHECK_REFUSED("has a string, not a stream",
                     DrivenSink<ContractRow>(RedisStream{.server = server, .stream = "taken:1"}).await_failure());
  redis.ask({"DEL", "taken:1"});
  DrivenSink<ContractRow>(hashes, stored).await([&] { return redis.ask({"KEYS", "taken:*"}).size() == 3; });
}

TEST_CASE_FIXTURE(WithRedis, "a change that moves a row to another key deletes the old one") {
  const std::vector changes{Change<Total>::insert({"old", "c", 1}), Change<Total>::update({"old", "c", 1}, {"new", "c", 1})};
  const auto write = [&](const auto& sink) {
    DrivenSink<Change<Total>>(sink).publish(changes).await(
        [&] { return redis.ask({"KEYS", sink.prefix + "*"}) == Words{sink.prefix + "new"}; });
  };
  write(RedisHashes{.server = server, .prefix = "moved hash:", .key = {"shop"}});
  write(RedisKeys{.server = server, .prefix = "moved key:", .key = {"shop"}});
}

TEST_CASE_FIXTURE(WithRedis, "a row whose key has another type is skipped and that key is left alone") {
  redis.ask({"SET", "typed:1", "text"});
  const RedisHashes hashes{
      .server = server, .prefix = "typed:", .key = {"n"}, .expire_after = std::chrono::days(1), .errors = {BadRows::Skip}};
  DrivenSink<ContractRow>(hashes).publish(contract_rows(0, 3)).await([&] { return redis.ask({"KEYS", "typed:*"}).size() == 3; });
  CHECK(redis.ask({"TTL", "typed:1"}) == Words{"-1"});
}

TEST_CASE_FIXTURE(WithRedis, "what was published before a refused message is not published again") {
  redis.ask({"ACL", "SETUSER", "narrow", "on", std::string(">") + kServerPassword, "~*", "+@all", "resetchannels", "&open.*"});
  DrivenSource subscriber(RedisMessages<std::string>{.server = server, .channels = "open.*"});
  eventually("the subscription", [&] { return redis.ask({"PUBLISH", "open.a", "first"}) == Words{"1"}; });
  RedisChannel channels{.server = server};
  channels.server.user = "narrow";
  DrivenSink<TopicMessage<std::string>> first(channels);
  first.write({{"open.a", "1"}, {"closed", "2"}, {"open.b", "3"}});
  const Stored stored = first.snapshot();
  WEIR_CHECK_REFUSED(R"(["PUBLISH","closed","2"])", first.publish({}).await_failure());
  channels.errors = {BadRows::Skip};
  const DrivenSink<TopicMessage<std::string>> second(channels, stored);
  CHECK(subscriber.read(3) == Words{"first", "1", "3"});
}

TEST_CASE_FIXTURE(WithRedis, "a task does not wait for the marker of another that Redis has lost since the restore") {
  const RedisStream sink{.server = server, .stream = "rows"};
  redis.create("rows");
  DrivenSink<ContractRow> other(sink);
  other.write(contract_rows(0, 1));
  Stored stored = other.snapshot();
  other.publish({}).await([&] { return !redis.get("rows").empty(); });
  std::erase_if(stored[0].chunks, [](const StateChunk& chunk) { return chunk.table == "staged rows"; });  // they fall to another task

  redis.ask({"CONFIG", "RESETSTAT"});
  DrivenSink<ContractRow> restored(sink, stored);
  restored.await([&] { return redis.ask({"INFO", "commandstats"}).at(0).find("cmdstat_hget:") != std::string::npos; });
  redis.ask({"FLUSHALL"});
  restored.publish(contract_rows(1, 2)).await([&] { return redis.get("rows") == contract_rows(1, 2); });
}

TEST_CASE_FIXTURE(WithRedis, "a subscriber gets what is published to the channels of its pattern") {
  DrivenSource subscriber(RedisMessages<TopicMessage<std::string>>{.server = server, .channels = "news.*"});
  eventually("the subscription", [&] { return redis.ask({"PUBSUB", "NUMPAT"}) == Words{"1"}; });
  const std::string bytes("\0\xff\r\n", 4);
  DrivenSink<TopicMessage<std::string>> publisher(RedisChannel{.server = server, .channel = "new"});
  publisher.publish({{"s.a", bytes}, {"t", "other"}, {"s.b", ""}});
  const auto got = subscriber.read(2);
  CHECK(Words{got[0].topic, got[0].value, got[1].topic, got[1].value} == Words{"news.a", bytes, "news.b", ""});
}

TEST_CASE_FIXTURE(WithRedis, "a stream may be trimmed up to a job's place and not beyond") {
  const RedisEntries<ContractRow> entries{.server = server, .stream = "trimmed"};
  redis.put("trimmed", contract_rows(0, 10));
  redis.ask({"XTRIM", "trimmed", "MAXLEN", "8"});
  DrivenSource first(entries);
  CHECK(first.read(3) == contract_rows(2, 5));
  const Stored stored = first.snapshot();
  redis.ask({"XTRIM", "trimmed", "MAXLEN", "5"});
  redis.fill({});  // a full server can still be read
  CHECK(DrivenSource(entries, stored).read(5) == contract_rows(5, 10));
  redis.make_room({});
  redis.ask({"XTRIM", "trimmed", "MAXLEN", "3"});
  WEIR_CHECK_REFUSED("has removed 2 entries that were not read", DrivenSource(entries, stored).read());
  redis.ask({"DEL", "trimmed"});
  WEIR_CHECK_REFUSED("the stream was deleted", DrivenSource(entries, stored).read());
}

TEST_CASE_FIXTURE(WithRedis, "a stream that was made again or restored is not read on") {
  const auto add = [&](const std::string& id) { redis.ask({"XADD", "again", id, "shop", "a", "day", "b"}); };
  redis.ask({"DEL", "again"});
  for (const char* id : {"1-0", "2-0", "3-0"}) add(id);
  const RedisEntries<Total> entries{.server = server, .stream = "again"};
  DrivenSource first(entries);
  first.read(3);
  const Stored stored = first.snapshot();
  SUBCASE("other entries have the same IDs") {
    redis.ask({"DEL", "again"});
    for (const char* id : {"1-0", "2-0", "3-0", "4-0"}) redis.ask({"XADD", "again", id, "shop", "other", "day", "b"});
    WEIR_CHECK_REFUSED("entry 3-0 is not the one that was read", DrivenSource(entries, stored).read(1));
  }
  SUBCASE("only the last entry is deleted") {
    redis.ask({"XDEL", "again", "3-0"});
    add("4-0");
    CHECK(DrivenSource(entries, stored).read(1).size() == 1);
  }
  SUBCASE("with fewer entries and with more") {
    redis.ask({"DEL", "again"});
    for (const char* id : {"6-0", "7-0", "8-0", "9-0"}) {
      add(id);
      WEIR_CHECK_REFUSED("is no longer the same", DrivenSource(entries, stored).read());
    }
  }
  SUBCASE("from a backup, and has grown since") {
    redis.ask({"DEL", "again"});
    for (const char* id : {"1-0", "2-0", "8-0", "9-0"}) add(id);
    WEIR_CHECK_REFUSED("has gone back: it has never had entry 3-0", DrivenSource(entries, stored).read());
  }
}

TEST_CASE_FIXTURE(WithRedis, "a job may begin at the end of a stream that has whole records in a field") {
  const RedisStream stream{
      .server = server, .database = 3, .stream = "whole", .field = "row", .format = RowFormat::Csv, .keep_entries = 200};
  redis.ask({"SELECT", "3"});
  DrivenSink<ContractRow> sink(stream);
  sink.publish(contract_rows(0, 1'000)).await([&] { return redis.ask({"EXISTS", "whole"}) == Words{"1"}; });
  CHECK(std::stoi(redis.ask({"XLEN", "whole"})[0]) < 400);
  redis.ask({"SELECT", "0"});
  DrivenSource source(RedisEntries<ContractRow>{server, 3, "whole", "row", RowFormat::Csv, RedisStart::End});
  eventually("the reader", [&] { return redis.ask({"CLIENT", "LIST"})[0].find("flags=b db=3") != std::string::npos; });
  sink.publish(contract_rows(1'000, 1'002));
  CHECK(source.read(2) == contract_rows(1'000, 1'002));
}

TEST_CASE_FIXTURE(WithRedis, "a notation names the fields of entries and hashes, and shapes whole records") {
  const Notation notation{.names = {{"sum", "Sum $"}}, .delimiter = ';', .decimal_point = ','};
  const std::vector<Total> totals{{"a", "b", 2.5}};
  const auto write = [&](const auto& sink, const std::string& key) {
    DrivenSink<Total>(sink).publish(totals).await([&] { return redis.ask({"EXISTS", key}) == Words{"1"}; });
  };
  write(RedisHashes{.server = server, .prefix = "named:", .key = {"shop"}, .notation = notation}, "named:a");
  CHECK(redis.ask({"HGET", "named:a", "Sum $"}) == Words{"2,5"});
  write(RedisKeys{.server = server, .prefix = "row:", .key = {"shop"}, .format = RowFormat::Csv, .notation = notation}, "row:a");
  CHECK(redis.ask({"GET", "row:a"}) == Words{"a;b;2,5"});
  write(RedisStream{.server = server, .stream = "named", .notation = notation}, "named");
  redis.ask({"XADD", "named", "*", "Shop", "c", "DAY", "d", "Sum $", "1"});
  CHECK(DrivenSource(RedisEntries<Total>{.server = server, .stream = "named", .notation = notation}).read(2) ==
        std::vector<Total>{{"a", "b", 2.5}, {"c", "d", 1}});
}

TEST_CASE_FIXTURE(WithRedis, "a bad entry is named by its ID or skipped") {
  redis.ask({"XADD", "bad", "17-3", "shop", "a", "day", "b", "sum", "much"});
  redis.ask({"XADD", "bad", "17-4", "shop", "a"});
  redis.ask({"XADD", "bad", "18-0", "day", "", "other", "x", "shop", "c"});
  RedisEntries<Total> entries{.server = server, .stream = "bad"};
  WEIR_CHECK_REFUSED("bad:17-3:9: 'much' is not a number", DrivenSource(entries).read());
  entries.errors = {BadRows::Skip, std::make_shared<BadRowCount>()};
  CHECK(DrivenSource(entries).read(1) == std::vector<Total>{{"c", "", {}}});
  CHECK(entries.errors.count->value() == 2);
}

TEST_CASE_FIXTURE(WithRedis, "a server whose certificate is a stranger's or for another name is refused") {
  SUBCASE("stranger") { server.authorities.clear(); }
  SUBCASE("name") { server.address.replace(0, server.address.find(':'), "localhost"); }
  WEIR_CHECK_REFUSED("its certificate is not trusted", DrivenSource(RedisEntries<Total>{.server = server, .stream = "any"}).read());
}

}  // namespace weir::testing
