// Batches and answers of the direct path, without a broker. Malformed ones must give messages or a Failure, and never leave their bytes:
// run this under the address sanitizer too. Every case is named by its seed.
#include <doctest/doctest.h>

#include <random>

#include <weir/kafka/crc32c.hpp>
#include <weir/kafka/direct_choice.hpp>
#include <weir/kafka/fetch_request.hpp>
#include <weir/kafka/produce_answer.hpp>

#include "support/seeds.hpp"

namespace weir::kafka::batches_test {

using Random = std::mt19937_64;
using Texts = std::vector<std::string>;

constexpr std::size_t kHeadBytes = 61;

std::string noise(Random& random, std::size_t size, unsigned kinds = 256) {
  std::string bytes(size, '\0');
  for (char& byte : bytes) byte = static_cast<char>(random() % kinds);
  return bytes;
}

/// As a broker stores it: at an offset, and with a length and a checksum that fit.
std::string stored(std::string batch, std::int64_t offset) {
  if (batch.size() < kHeadBytes) return batch;
  batch.replace(0, 12, Fields().i64(offset).i32(std::ssize(batch) - 12).view());
  return batch.replace(17, 4, Fields().i32(crc32c(std::string_view(batch).substr(21))).view());
}

std::string batch_of(std::int64_t offset, std::int64_t producer, const StagedKafkaMessage& message) {
  BatchWriter writer({{producer, 0}, Codec::None, 1'000});
  writer.add(message, 1);
  return stored(std::string(writer.take().at(0).view()), offset);
}

std::string marker(std::int64_t offset, std::int64_t producer, char type) {
  std::string batch = batch_of(offset, producer, {.key = std::string{0, 0, 0, type}});
  batch[22] = 0x30;
  return stored(batch, offset);
}

std::string shown(messaging::Bytes bytes) { return bytes ? "'" + std::string(*bytes) + "'" : "none"; }

/// Each as key, value, offset, time and headers.
Texts messages_in(const CommittedBatches& committed) {
  Texts texts;
  BatchReader reader;
  for (const std::string_view batch : committed.batches) {
    for (reader.open(batch); !reader.empty();) {
      const messaging::Message parts = reader.next();
      std::string text = shown(parts.key) + shown(parts.value) + std::to_string(parts.offset) + " " + std::to_string(parts.time.ms);
      parts.headers.each([&](std::string_view name, messaging::Bytes value) { text += shown(name) + shown(value); });
      texts.push_back(text);
    }
  }
  return texts;
}

struct Log {
  Texts batches;
  Texts messages;
};

Log random_log(Random& random, std::size_t longest) {
  constexpr std::array kCodecs{Codec::None, Codec::Lz4, Codec::Zstd};
  BatchWriter writer({{7, 0}, kCodecs.at(random() % kCodecs.size()), 1 + random() % (8 * longest)});
  const auto any_bytes = [&] { return random() % 5 == 0 ? std::nullopt : std::optional(noise(random, random() % longest, 2)); };
  Log log;
  for (auto left = 1 + random() % 12; left > 0; --left) {
    const auto key = any_bytes();
    const auto value = any_bytes();
    const auto time_ms = static_cast<std::int64_t>(1 + (random() >> (2 + random() % 60)));
    std::string text = shown(key) + shown(value) + std::to_string(log.messages.size()) + " " + std::to_string(time_ms);
    std::string headers;
    for (auto count = random() % 3; count > 0; --count) {
      for (const auto& field : {std::optional(noise(random, random() % 5)), any_bytes()}) {
        stage_field(headers, field);
        text += shown(field);
      }
    }
    writer.add({.key = key, .value = value, .time_ms = time_ms, .headers = headers}, 0);
    log.messages.push_back(text);
  }
  for (const Fields& batch : writer.take())  // the sequence numbers count as offsets do
    log.batches.push_back(stored(std::string(batch.view()), big_endian_at<std::int32_t>(batch.view(), 53)));
  return log;
}

std::string answer_with(const Texts& batches) {
  std::string bytes;
  for (const std::string& batch : batches) bytes += batch;
  Fields body;
  body.i32(0).i16(0).i32(0).i32(1).text("bids").i32(1).i32(3).i16(0).i64(99).i64(99).i64(0).i32(1).i64(8).i64(0).bytes(bytes);
  return std::string(body.view());
}

/// Borrows the bytes.
Answer answer_of(std::string_view body) {
  const auto receive = [body](std::span<char> some) mutable {
    REQUIRE(some.size() <= body.size());
    body.remove_prefix(body.copy(some.data(), some.size()));
  };
  return {receive, body.size()};
}

/// Nothing if the answer is refused.
std::optional<Texts> messages_of(std::string_view body) {
  try {
    const FetchAnswer fetched = read_answer({.partitions = {{"bids", 3, 0}}}, answer_of(body));
    if (fetched.partitions.empty() || !fetched.partitions[0].is_good) return std::nullopt;
    return messages_in(fetched.partitions[0].committed);
  } catch (const Failure&) {
    return std::nullopt;
  }
}

std::string changed(std::string bytes, Random& random) {
  for (auto left = 1 + random() % 3; left > 0 && !bytes.empty(); --left) {
    const std::size_t at = random() % bytes.size();
    switch (random() % 6) {
      case 0: bytes.resize(at); break;
      case 1: bytes.erase(at, 1); break;
      case 2: bytes.insert(at, noise(random, 1 + random() % 4)); break;
      case 3: bytes.replace(at, 10, random() % 12, '\xff'); break;
      default: bytes[at] = static_cast<char>(random()); break;
    }
  }
  return bytes;
}

/// What a broker says of some partitions, to Produce or to AddPartitionsToTxn.
struct Verdicts {
  struct Verdict {
    std::string topic;
    std::int32_t partition = 0;
    std::int16_t error = 0;
  };

  Verdicts(Random& random, std::size_t most) : is_produced(random() % 2 == 0) {
    for (auto left = 1 + random() % most; left > 0; --left) asked.emplace(std::string(1 + random() % 3, 't'), random() % most);
    for (const auto& [topic, partition] : asked) said.push_back({topic, partition});
    std::ranges::shuffle(said, random);
  }

  /// Its part for one partition, up to the error code.
  static std::string head_of(const Verdict& verdict) { return std::string(Fields().i32(verdict.partition).i16(verdict.error).view()); }

  std::string body() const {
    std::map<std::string, std::vector<Verdict>> topics;
    for (const Verdict& verdict : said) topics[verdict.topic].push_back(verdict);
    Fields fields;
    fields.i32(std::ssize(topics));
    for (const auto& [topic, verdicts] : topics) {
      fields.text(topic).i32(std::ssize(verdicts));
      for (const Verdict& verdict : verdicts) fields.raw(head_of(verdict)).raw(std::string(is_produced ? 24 : 0, '\x7f'));
    }
    return std::string(fields.view());
  }

  /// 0 if the producer goes on, the broker's error code, or nothing for an answer that it cannot use.
  std::optional<int> outcome_of(std::string_view bytes) const {
    Answer answer = answer_of(bytes);
    try {
      (is_produced ? require_produced : require_added)(answer, asked);
      return 0;
    } catch (const BrokerError& error) {
      return error.code();
    } catch (const Failure&) {
      return std::nullopt;
    }
  }

  bool is_produced;
  Partitions asked;
  std::vector<Verdict> said;
};

TEST_CASE("CRC-32C is that of its definition at every length") {
  CHECK(crc32c("123456789") == 0xe3069283);
  Random random(testing::Seeds(1).first);
  const std::string bytes = noise(random, 20'000);
  std::uint32_t crc = UINT32_MAX;
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    if (size < 100 || size % 6144 < 10 || size % 97 == 0) REQUIRE(crc32c(std::string_view(bytes).substr(0, size)) == ~crc);
    crc ^= static_cast<std::uint8_t>(bytes[size]);
    for (int bit = 0; bit < 8; ++bit) crc = (crc >> 1U) ^ ((crc & 1U) * 0x82f63b78);
  }
}

TEST_CASE("messages come out of their batches as they went in") {
  const testing::Seeds seeds(300);
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    INFO("WEIR_SEED=", seed);
    Random random(seed);
    const Log log = random_log(random, seed % 50 == 0 ? 100'000 : 200);
    REQUIRE(messages_of(answer_with(log.batches)) == log.messages);
  }
}

TEST_CASE("aborted transactions, markers and a batch that is cut off are left out") {
  const std::string log = batch_of(0, 1, {.value = "before"}) + marker(1, 1, 1) + batch_of(2, 1, {.value = "aborted"}) +
                          batch_of(3, 2, {.value = "between"}) + batch_of(4, 1, {.value = "aborted"}) + marker(5, 1, 0) + marker(6, 2, 1) +
                          batch_of(7, 1, {.value = "after"}) + batch_of(8, 1, {.value = "cut off"}).substr(0, 40);
  const CommittedBatches all = committed_batches(log, 0, {{2, 1}});
  CHECK(messages_in(all) == Texts{"none'before'0 1", "none'between'3 1", "none'after'7 1"});
  CHECK(all.next == 8);
  const std::string_view later = std::string_view(log).substr(log.rfind("aborted") - kHeadBytes - 6);
  CHECK(messages_in(committed_batches(later, 4, {{2, 1}})) == Texts{"none'after'7 1"});
}

TEST_CASE("any changed bit behind a batch's checksum is noticed") {
  const std::string good = batch_of(0, 1, {.key = "key", .value = "value"});
  for (std::size_t bit = 8 * 17; bit < 8 * good.size(); ++bit) {
    std::string bad = good;
    bad[bit / 8] = static_cast<char>(bad[bit / 8] ^ (1 << bit % 8));
    REQUIRE_THROWS_AS(committed_batches(bad, 0, {}), Failure);
  }
}

TEST_CASE("a malformed answer gives messages or a failure") {
  const testing::Seeds seeds(5'000);
  std::uint64_t refused = 0;
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    INFO("WEIR_SEED=", seed);
    Random random(seed);
    Log log = random_log(random, 60);
    refused += messages_of(changed(answer_with(log.batches), random)) ? 0 : 1;
    log.batches.back() = stored(changed(log.batches.back(), random), 20);  // so that the checksum does not hide it
    refused += messages_of(answer_with(log.batches)) ? 0 : 1;
  }
  CHECK((seeds.replay || (refused > seeds.count / 2 && refused < 2 * seeds.count)));
}

TEST_CASE("a producer goes on only if each of its partitions is answered for, once and without an error") {
  const testing::Seeds seeds(2'000);
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    INFO("WEIR_SEED=", seed);
    Random random(seed);
    Verdicts verdicts(random, seed % 50 == 0 ? 1'000 : 6);  // the longer ones are received in several steps
    const std::string good = verdicts.body();
    REQUIRE(verdicts.outcome_of(good) == 0);
    REQUIRE_FALSE(verdicts.outcome_of(good.substr(0, random() % good.size())));
    Verdicts::Verdict& last = verdicts.said.back();
    std::optional<int> wanted;
    switch (random() % 6) {
      case 0: wanted = last.error = static_cast<std::int16_t>(random() | 1U); break;
      case 1: last.partition = -1 - last.partition; break;
      case 2: last.topic += 'x'; break;
      case 3: verdicts.said.pop_back(); break;
      case 4: verdicts.said.push_back(verdicts.said.front()); break;
      default: last = verdicts.said.size() > 1 ? verdicts.said.front() : Verdicts::Verdict{}; break;
    }
    REQUIRE(verdicts.outcome_of(verdicts.body()) == wanted);
  }
}

TEST_CASE("a malformed answer to a producer is refused, unless it still has all good verdicts") {
  const testing::Seeds seeds(20'000);
  std::uint64_t taken = 0;
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    INFO("WEIR_SEED=", seed);
    Random random(seed);
    const Verdicts verdicts(random, 6);
    REQUIRE(verdicts.outcome_of(noise(random, random() % 64, seed % 2 == 0 ? 2 : 256)) != 0);
    const std::string bytes = changed(verdicts.body(), random);
    if (verdicts.outcome_of(bytes) != 0) continue;
    ++taken;
    for (const Verdicts::Verdict& verdict : verdicts.said) {
      const std::size_t topic_at = bytes.find(Fields().text(verdict.topic).view());
      REQUIRE(bytes.find(Verdicts::head_of(verdict), topic_at) != std::string::npos);
    }
  }
  CHECK((seeds.replay || (taken > 0 && taken < seeds.count / 2)));
}

TEST_CASE("the direct path is tried again later and later, and soon after it has worked for long") {
  DirectRetry retry;
  const auto pause = [&] {
    int steps = 0;
    for (retry.give_up(); !retry.is_due(); ++steps) retry.count(100'000);
    return steps;
  };
  CHECK(retry.is_due());
  CHECK(std::vector{pause(), pause(), pause()} == std::vector{1, 2, 4});
  retry.count(100'000);
  CHECK(pause() == 1);
}

}  // namespace weir::kafka::batches_test
