// What the queue connectors ask of a codec: they wait until it is ready, and take any number of records from a message.
#include <atomic>
#include <sstream>

#include <doctest/doctest.h>

#include <weir/queues/queue_taker.hpp>
#include <weir/redis/redis.hpp>

#include "contract/driven.hpp"
#include "contract/failure_of.hpp"
#include "redis/server.hpp"

namespace weir::testing {
namespace {

/// Makes a record of each word, and is never ready when it first sees a message.
class WordParser final : public CodecParser {
 public:
  bool ready(std::string_view /*message*/) override { return was_asked_ = !was_asked_, !was_asked_; }
  std::optional<FormatError> parse(const Row& row, const ValueType& type, void* records) override {
    std::istringstream words{std::string(row.text)};
    for (std::string word; words >> word;) type.add(records, [&](void* text) { return type.element->set_text(text, word), true; });
    return std::nullopt;
  }

 private:
  bool was_asked_ = false;
};

/// Writes the topic before each value, once it is prepared.
class TopicPrefixer final : public CodecEncoder {
 public:
  explicit TopicPrefixer(std::string topic) : topic_(std::move(topic)) {}

  void prepare(const StopSignal& /*stop*/) override { is_prepared_ = true; }
  bool ready() const override { return is_prepared_; }
  void append(std::string& out, const void* value) const override {
    out += is_prepared_ ? topic_ + " " + *static_cast<const std::string*>(value) : "unprepared";
  }

 private:
  const std::string topic_;
  std::atomic<bool> is_prepared_ = false;
};

class WordCodec final : public MessageCodec {
 public:
  std::unique_ptr<CodecParser> make_parser(std::string /*place*/, OperatorContext& /*context*/) const override {
    return std::make_unique<WordParser>();
  }
  std::unique_ptr<CodecEncoder> make_encoder(const std::string& topic, const ValueType& /*value*/) const override {
    return std::make_unique<TopicPrefixer>(topic);
  }
};

/// A source as programs for earlier releases wrote it.
class TakingSource final : public Source<std::string>, public QueueSplit, QueueTaker {
 public:
  using QueueSplit::QueueSplit;

  std::vector<std::string> discover() override { return {queue()}; }
  std::unique_ptr<SplitReader<std::string>> open(const std::string& /*split*/, const SplitPosition& from,
                                                 OperatorContext& /*context*/) override {
    return std::make_unique<TypedReader<std::string>>(open_queue(from, *this));
  }
  bool can_take(const QueueMessage& /*message*/) override { return true; }
  std::optional<FormatError> take(const QueueMessage& message, const Row& row) override {
    return format_error(queue(), row, 0, "took " + message.bytes);
  }
  std::string take_warning() override { return {}; }
};

struct TakenEntries {
  using Record = std::string;
  redis::StreamOptions options;

  std::unique_ptr<Source<std::string>> make() const {
    return std::make_unique<TakingSource>(redis::stream_reading(options, queue_record<std::string>({}), {}));
  }
};

using Texts = std::vector<std::string>;

}  // namespace

TEST_CASE("a stream is written and read by a codec that is not always ready") {
  TestRedis& redis = TestRedis::shared();
  const SharedCodec codec = std::make_shared<WordCodec>();
  DrivenSink<std::string>(RedisStream{.server = redis.by_tls(), .stream = "words", .field = "value", .codec = codec})
      .publish({"a b", "c"})
      .await([&] { return redis.ask({"XLEN", "words"}) == Texts{"2"}; });
  RedisEntries<std::string> entries{.server = redis.by_tls(), .stream = "words", .field = "value", .codec = codec};
  CHECK(DrivenSource(entries).read(5) == Texts{"words", "a", "b", "words", "c"});
  entries.field = "";
  CHECK(failure_of([&] { entries.make(); }) == "Redis: a .codec reads one field of an entry; set .field");
}

TEST_CASE("each record of a message gets the message's channel") {
  TestRedis& redis = TestRedis::shared();
  const SharedCodec codec = std::make_shared<WordCodec>();
  DrivenSource source(RedisMessages<TopicMessage<std::string>>{.server = redis.by_tls(), .channels = "words/*", .codec = codec});
  source.await([&] { return redis.ask({"PUBLISH", "words/probe", ""}) == Texts{"1"}; });
  DrivenSink<TopicMessage<std::string>> sink(RedisChannel{.server = redis.by_tls(), .channel = "words/", .codec = codec});
  sink.publish({{"x", "a"}, {"y", "b"}});
  Texts read;
  for (const auto& [channel, word] : source.read(4)) read.push_back(std::string(channel).append(": ").append(word));
  CHECK(read == Texts{"words/x: words/", "words/x: a", "words/y: words/", "words/y: b"});
}

TEST_CASE("a QueueTaker still gets the messages of its source") {
  TestRedis& redis = TestRedis::shared();
  redis.ask({"XADD", "taken", "7-3", "value", "this"});
  CHECK(failure_of([&] { DrivenSource(TakenEntries{{{redis.by_tls()}, "taken", "value"}}).read(1); }) == "taken:7-3:1: took this");
}

}  // namespace weir::testing
