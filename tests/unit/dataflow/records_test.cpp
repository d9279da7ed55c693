// Records that belong to a batch, and records that several batches share.
#include <doctest/doctest.h>

#include <random>
#include <string>
#include <vector>

#include <weir/dataflow/batch.hpp>

using namespace weir;

namespace {

using Texts = std::vector<std::string>;

Batch<std::string> batch_of_texts(const Texts& texts) {
  Batch<std::string> batch;
  for (const std::string& text : texts) batch.push(text, {static_cast<std::int64_t>(text.size())});
  return batch;
}

Batch<std::string>& copy_of(Batch<std::string>& batch, std::vector<BatchPtr>& copies) {
  copies.push_back(batch.type().copy(batch));
  return batch_of<std::string>(*copies.back());
}

}  // namespace

TEST_CASE("a copy of a batch shares its records until one of them changes them") {
  auto batch = batch_of_texts({"a", "bb"});
  std::vector<BatchPtr> copies;
  auto& copy = copy_of(batch, copies);
  CHECK(copy.records == Texts{"a", "bb"});
  CHECK(copy.records.data() == batch.records.data());
  CHECK(copy.times == batch.times);
  copy.records.own().push_back("c");
  CHECK(copy.records == Texts{"a", "bb", "c"});
  CHECK(batch.records == Texts{"a", "bb"});
  CHECK_FALSE(copy.records.is_shared());
}

TEST_CASE("the last batch that has the records takes them without a copy") {
  auto batch = batch_of_texts({std::string(100, 'a'), "bb"});
  const char* const text = batch.records[0].data();
  {
    std::vector<BatchPtr> copies;
    (void)copy_of(batch, copies);
    CHECK(batch.records.is_shared());
  }
  CHECK(batch.records.own()[0].data() == text);
}

TEST_CASE("records of a collection are read where they lie and never taken from it") {
  const auto collection = std::make_shared<const Texts>(Texts{"a", "b", "c", "d"});
  auto part = Records<std::string>::part_of(collection, 1, 2);
  CHECK(part.data() == collection->data() + 1);
  CHECK(part.size() == 2);
  CHECK(part.back() == "c");
  part.own()[0] = "changed";
  CHECK(part == Texts{"changed", "c"});
  CHECK(*collection == Texts{"a", "b", "c", "d"});
  auto last = Records<std::string>::part_of(std::make_shared<const Texts>(Texts{"only here"}), 0, 1);
  CHECK(last.own() == Texts{"only here"});
}

TEST_CASE("shared records are copied where they are appended or dealt out, and stay as they were") {
  auto batch = batch_of_texts({"a", "b", "c"});
  std::vector<BatchPtr> copies;
  auto& copy = copy_of(batch, copies);
  auto target = batch_of_texts({"z"});
  batch.type().append(copy, target);
  CHECK(target.records == Texts{"z", "a", "b", "c"});
  std::vector<BatchPtr> dealt(2);
  batch.type().scatter(copy, {1, 0, 1}, dealt);
  CHECK(batch_of<std::string>(*dealt[0]).records == Texts{"b"});
  CHECK(batch_of<std::string>(*dealt[1]).records == Texts{"a", "c"});
  CHECK(batch.records == Texts{"a", "b", "c"});
}

TEST_CASE("records of its own are moved where they are appended or dealt out") {
  const std::string large(100, 'x');
  auto batch = batch_of_texts({large});
  const char* const text = batch.records[0].data();
  auto target = batch_of_texts({});
  batch.type().append(batch, target);
  CHECK(target.records[0].data() == text);
  std::vector<BatchPtr> dealt(1);
  target.type().scatter(target, {0}, dealt);
  CHECK(batch_of<std::string>(*dealt[0]).records[0].data() == text);
}

TEST_CASE("records that are dealt out stay where they are, and each batch has its own") {
  std::vector<std::string> texts;
  for (int i = 0; i < 20; ++i) texts.push_back(std::string(100, static_cast<char>('a' + i)));
  auto batch = batch_of_texts(texts);
  const std::string* const first = batch.records.data();
  std::vector<std::uint32_t> targets;
  for (std::uint32_t i = 0; i < 20; ++i) targets.push_back(i % 2);
  std::vector<BatchPtr> dealt(2);
  batch.type().scatter(batch, targets, dealt);
  auto& even = batch_of<std::string>(*dealt[0]);
  auto& odd = batch_of<std::string>(*dealt[1]);
  CHECK(&even.records[1] == first + 2);
  CHECK(&odd.records[1] == first + 3);
  Texts moved;
  odd.records.consume([&]<class R>(R&& record) {
    static_assert(!std::is_const_v<R> || std::is_lvalue_reference_v<R>);
    moved.push_back(std::forward<R>(record));
  });
  for (std::size_t i = 0; i < 10; ++i) {
    CHECK(moved[i] == texts[2 * i + 1]);
    CHECK(even.records[i] == texts[2 * i]);
  }
  CHECK(odd.records[0].empty());  // moved, not copied: nobody else had it
}

TEST_CASE("a batch that got few records does not keep the others in memory") {
  auto batch = batch_of_texts(Texts(100, "x"));
  std::vector<std::uint32_t> targets(100, 0);
  targets[7] = 1;
  std::vector<BatchPtr> dealt(2);
  batch.type().scatter(batch, targets, dealt);
  CHECK_FALSE(batch_of<std::string>(*dealt[1]).records.is_shared());
  CHECK(batch_of<std::string>(*dealt[1]).records == Texts{"x"});
  CHECK(batch_of<std::string>(*dealt[0]).records == Texts(99, "x"));
}

TEST_CASE("whatever is done to batches that share records, each has what a vector of its own would have") {
  struct Pair {
    Records<std::string> records;
    Texts expected;
  };
  for (unsigned seed = 1; seed <= 300; ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    const auto draw = [&](std::size_t below) { return static_cast<std::size_t>(random() % below); };
    std::vector<Pair> pairs;
    const auto collection = std::make_shared<Texts>();
    for (int i = 0; i < 60; ++i) collection->push_back("collection " + std::to_string(i));
    const Texts untouched = *collection;
    pairs.push_back({Records<std::string>::part_of(collection, 5, 40), Texts(collection->begin() + 5, collection->begin() + 45)});
    Texts own;
    for (int i = 0; i < 50; ++i) own.push_back("a batch's own record " + std::to_string(i));
    pairs.push_back({own, own});
    for (int step = 0; step < 12; ++step) {
      const std::size_t chosen = draw(pairs.size());
      Pair& pair = pairs[chosen];
      switch (draw(6)) {
        case 0: {
          auto shared = pair.records.share();
          const Texts expected = pair.expected;
          pairs.push_back({std::move(shared), expected});
          break;
        }
        case 1: {
          std::vector<std::uint32_t> targets;
          std::vector<std::uint32_t> counts(3);
          std::vector<Texts> expected(3);
          for (const std::string& text : pair.expected) {
            targets.push_back(static_cast<std::uint32_t>(std::min<std::size_t>(draw(5), 2)));
            ++counts[targets.back()];
            expected[targets.back()].push_back(text);
          }
          auto parts = pair.records.deal(targets, counts);
          pair.expected.clear();
          for (std::size_t i = 0; i < 3; ++i) pairs.push_back({std::move(parts[i]), expected[i]});
          break;
        }
        case 2: {
          std::vector<std::uint32_t> numbers;
          Texts expected;
          const std::size_t one_in = 1 + draw(6);
          for (std::size_t i = 0; i < pair.expected.size(); ++i) {
            if (draw(one_in) != 0) continue;
            numbers.push_back(static_cast<std::uint32_t>(i));
            expected.push_back(pair.expected[i]);
          }
          pair.records.keep(numbers);
          pair.expected = expected;
          break;
        }
        case 3:
          pair.records.own().push_back("more");
          pair.expected.push_back("more");
          break;
        case 4: {
          Texts taken;
          pair.records.consume([&]<class R>(R&& record) { taken.push_back(std::forward<R>(record)); });
          CHECK(taken == pair.expected);
          pairs.erase(pairs.begin() + static_cast<std::ptrdiff_t>(chosen));
          pairs.push_back({taken, taken});
          break;
        }
        default:
          if (pair.expected.empty()) break;
          const std::size_t i = draw(pair.expected.size());
          CHECK(pair.records[i] == pair.expected[i]);
      }
    }
    for (const Pair& pair : pairs) {
      CHECK(pair.records.size() == pair.expected.size());
      CHECK(pair.records == pair.expected);
    }
    CHECK(*collection == untouched);
  }
}

TEST_CASE("records and their times are dealt out in order, to few parts or many, from small batches or huge ones") {
  for (const std::uint32_t parts : {2, 4, 5}) {
    std::mt19937 random(parts);
    for (const std::size_t size : {1, 1000, 65'535, 65'536, 140'000}) {
      Batch<std::string> batch;
      std::vector<std::uint32_t> targets;
      std::vector<Texts> texts(parts);
      std::vector<std::vector<EventTime>> times(parts);
      for (std::size_t i = 0; i < size; ++i) {
        const std::uint32_t target = targets.emplace_back(random() % 50 == 0 ? random() % parts : parts - 1);
        batch.push(texts[target].emplace_back(std::to_string(i)), times[target].emplace_back(EventTime{static_cast<std::int64_t>(i)}));
      }
      std::vector<BatchPtr> dealt(parts);
      batch.type().scatter(batch, targets, dealt);
      for (std::uint32_t part = 0; part < parts; ++part) {
        CHECK(batch_of<std::string>(*dealt[part]).records == texts[part]);
        CHECK(dealt[part]->times == times[part]);
      }
    }
  }
}
