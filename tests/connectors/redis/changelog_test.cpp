// The codecs of changelog formats, carried by a Redis stream.
#include <doctest/doctest.h>

#include <weir/connectors/changelog_json.hpp>
#include <weir/operators/changelog.hpp>
#include <weir/redis/redis.hpp>

#include "contract/driven.hpp"
#include "contract/failure_of.hpp"
#include "redis/server.hpp"
#include "support/seeds.hpp"

namespace weir::testing {
namespace {

struct Stock {
  std::int64_t id = 0;
  std::optional<std::string> name;
  friend bool operator==(const Stock&, const Stock&) = default;
};
WEIR_RECORD(Stock, id, name);

using StockChange = Change<Stock>;
using StockChanges = std::vector<StockChange>;

/// Sends the messages to a new stream, and returns a source of it.
RedisEntries<StockChange> stream_with(const std::vector<std::string>& messages, SharedCodec codec, BadRows errors = BadRows::Fail) {
  static int streams = 0;
  const std::string stream = "changelog " + std::to_string(++streams);
  for (const std::string& message : messages) TestRedis::shared().ask({"XADD", stream, "*", "value", message});
  return {.server = TestRedis::shared().by_tls(), .stream = stream, .field = "value", .errors = {errors}, .codec = std::move(codec)};
}

}  // namespace

TEST_CASE("Debezium's messages are read as changes, with or without a payload around them") {
  const auto source = stream_with({R"({"before":null,"after":{"id":1,"name":"a"},"op":"r","source":{"table":"stock"}})", "",
                                   R"({"after":{"other":1},"op":"c","source":{"table":"staff"}})",
                                   R"({"schema":{},"payload":{"before":{"id":1,"name":"a"},"after":{"id":1},"op":"u",
                                       "source":{"table":"stock"}}})",
                                   R"({"before":{"id":1},"after":null,"op":"d","source":{"table":"stock"}})"},
                                  debezium_json({.table = "stock"}));
  CHECK(DrivenSource(source).read(3) ==
        StockChanges{StockChange::insert({1, "a"}), StockChange::update({1, "a"}, {1, {}}), StockChange::remove({1, {}})});
}

TEST_CASE("the old rows of Canal and Maxwell are completed, and a new key moves the row") {
  const StockChanges wanted{StockChange::update({1, {}}, {1, "a"}), StockChange::remove({2, "b"}), StockChange::insert({3, "b"})};
  const auto canal =
      stream_with({R"({"type":"ALTER","data":null})",
                   R"({"type":"UPDATE","data":[{"id":"1","name":"a"},{"id":"3","name":"b"}],"old":[{"name":null},{"id":"2"}]})"},
                  canal_json({.key = {"id"}}));
  CHECK(DrivenSource(canal).read(3) == wanted);
  const auto maxwell = stream_with({R"({"type":"update","data":{"id":1,"name":"a"},"old":{"name":null}})",
                                    R"({"type":"update","data":{"id":3,"name":"b"},"old":{"id":2}})"},
                                   maxwell_json({.key = {"id"}}));
  CHECK(DrivenSource(maxwell).read(3) == wanted);
}

TEST_CASE("changes are written in each envelope, and read back") {
  const StockChanges changes{StockChange::insert({1, "a"}), StockChange::update({1, "a"}, {1, {}}), StockChange::remove({1, {}})};
  const auto update_written_by = [&](const SharedCodec& codec) {
    const auto source = stream_with({}, codec);
    DrivenSink<StockChange>(RedisStream{.server = source.server, .stream = source.stream, .field = "value", .codec = codec})
        .publish(changes)
        .await([&] { return TestRedis::shared().ask({"XLEN", source.stream}) == TestRedis::Words{"3"}; });
    CHECK(DrivenSource(source).read(3) == changes);
    return DrivenSource(RedisEntries<std::string>{.server = source.server, .stream = source.stream, .field = "value"}).read(3).at(1);
  };
  CHECK(update_written_by(debezium_json()) == R"({"before":{"id":1,"name":"a"},"after":{"id":1,"name":null},"op":"u"})");
  CHECK(update_written_by(canal_json()) == R"({"data":[{"id":1,"name":null}],"old":[{"id":1,"name":"a"}],"type":"UPDATE"})");
  CHECK(update_written_by(maxwell_json()) == R"({"data":{"id":1,"name":null},"old":{"id":1,"name":"a"},"type":"update"})");
}

TEST_CASE("a bad changelog message names its fault and adds no change") {
  const auto fault_of = [](const std::string& message, const SharedCodec& codec) {
    return failure_of([&] { DrivenSource(stream_with({message}, codec)).read(1); });
  };
  const std::string second_row_is_bad = R"({"type":"INSERT","data":[{"id":"1"},{"id":"x"}]})";
  CHECK(fault_of(second_row_is_bad, canal_json()).find("'x'") != std::string::npos);
  CHECK(fault_of("{\"op\":\"c\",\"after\":{\n\"id\":\"x\"}}", debezium_json()).find(":26: ") != std::string::npos);
  CHECK(fault_of(R"({"after":{"id":1},"op":"u"})", debezium_json()).find("REPLICA IDENTITY FULL") != std::string::npos);
  const auto skipping = stream_with({second_row_is_bad, R"({"type":"DELETE","data":[{"id":"2"}]})"}, canal_json(), BadRows::Skip);
  CHECK(DrivenSource(skipping).read(1) == StockChanges{StockChange::remove({2, {}})});
  const RedisEntries<Stock> rows{.server = skipping.server, .stream = skipping.stream, .field = "value", .codec = canal_json()};
  CHECK(failure_of([&] { DrivenSource(rows).read(1); }).find("Change<T>") != std::string::npos);
}

TEST_CASE("damaged changelog messages are read or skipped") {
  const std::string good = R"({"type":"UPDATE","data":[{"id":"1","name":"a\u00e9"},{"id":3}],"old":[{"name":null},{ }],"payload":[]})";
  std::mt19937_64 random(Seeds(1).first);
  std::vector<std::string> messages;
  for (std::size_t i = 0; i < 1'000; ++i) {
    std::string& message = messages.emplace_back(good, 0, i);
    if (i > good.size()) message.replace(random() % good.size(), random() % 6, good, random() % good.size(), random() % 6);
  }
  messages.emplace_back(R"({"type":"INSERT","data":[{"id":"987654321"}]})");
  DrivenSource source(stream_with(messages, canal_json(), BadRows::Skip));
  std::size_t updates = 0;
  for (StockChange change; (change = source.read(1).back()).row().id != 987'654'321;) updates += change.before && change.after ? 1 : 0;
  CHECK(updates > 0);
}

}  // namespace weir::testing
