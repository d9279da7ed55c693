// A text as a value: what it says never changes, whoever makes, copies, moves and drops it, on whatever thread.
#include <doctest/doctest.h>

#include <map>
#include <random>
#include <sstream>
#include <string>
#include <thread>
#include <unordered_set>
#include <vector>

#include <weir/record/codec.hpp>
#include <weir/record/keep_texts.hpp>

using namespace weir;

namespace text_test {

struct Page {
  Text path;
  std::optional<Text> title;
  std::vector<Text> words;
  std::map<Text, std::int64_t> links;
  std::pair<std::int64_t, Text> last;
  friend bool operator==(const Page&, const Page&) = default;
};
WEIR_RECORD(Page, path, title, words, links, last);

struct Plain {
  std::string name;
  std::int64_t count = 0;
};
WEIR_RECORD(Plain, name, count);

std::string letters(std::size_t size, char first = 'a') {
  std::string text(size, ' ');
  for (std::size_t i = 0; i < size; ++i) text[i] = static_cast<char>(first + i % 7);
  return text;
}

}  // namespace text_test

using namespace text_test;

TEST_CASE("a text of any size says what it was made of, and so do its copies") {
  for (const std::size_t size : {0, 1, 4, 5, 12, 13, 100, 8'000, 9'000, 65'520, 70'000, 1'000'000}) {
    CAPTURE(size);
    const std::string expected = letters(size);
    Text text(expected);
    const Text copy = text;
    CHECK(text.size() == size);
    CHECK(copy == expected);
    const Text moved = std::move(text);
    CHECK(moved == expected);
    CHECK(moved == copy);
    text = "again";
    CHECK(text == "again");
  }
}

TEST_CASE("texts compare as their characters do") {
  std::vector<std::string> texts{"",
                                 "a",
                                 "ab",
                                 "abcd",
                                 "abcde",
                                 "abcdefghijkl",
                                 "abcdefghijklm",
                                 "abcdefghijkln",
                                 letters(40),
                                 letters(40, 'b'),
                                 std::string("abcd\0", 5),
                                 std::string("abcd\0\0", 6)};
  for (const std::string& a : texts) {
    for (const std::string& b : texts) {
      CAPTURE(a);
      CAPTURE(b);
      CHECK((Text(a) == Text(b)) == (a == b));
      CHECK((Text(a) < Text(b)) == (a < b));
      CHECK((Text(a) == b) == (a == b));
      CHECK((a == Text(b)) == (a == b));
      CHECK((Text(a) < b) == (a < b));
      if (a == b) CHECK(hash_of(Text(a)) == hash_of(b));
    }
  }
}

TEST_CASE("a text goes where a string does") {
  const Text text = "ordinary words, longer than twelve";
  const std::string_view view = text;
  std::ostringstream out;
  out << text;
  CHECK(out.str() == view);
  CHECK(std::string(text) == view);
  CHECK(std::unordered_set<Text>{text, text, "other"}.size() == 2);
}

TEST_CASE("a text that is kept has characters of its own and says the same") {
  Text text = letters(50);
  const Text copy = text;
  text.keep();
  CHECK(text == copy);
  CHECK(text.data() != copy.data());
  const char* const own = text.data();
  text.keep();
  CHECK(text.data() == own);
  const Text second = text;
  CHECK(second.data() == own);  // copies share them
}

TEST_CASE("keep_texts reaches every text of a record") {
  Page page{letters(20), letters(21), {letters(22), "short"}, {{letters(23), 1}, {letters(24), 2}}, {7, letters(25)}};
  const Page before = page;
  keep_texts(page);
  CHECK(page == before);
  CHECK(page.path.data() != before.path.data());
  CHECK(page.title->data() != before.title->data());
  CHECK(page.words[0].data() != before.words[0].data());
  CHECK(page.links.begin()->first.data() != before.links.begin()->first.data());
  CHECK(page.last.second.data() != before.last.second.data());
  static_assert(has_texts<Page>() && !has_texts<Plain>());
}

TEST_CASE("a field may change between std::string and Text") {
  Columns block(Codec<std::string>::columns);
  for (const std::size_t size : {3, 30}) Codec<std::string>::write(block, 0, letters(size));
  block.rows = 2;
  CHECK(Codec<std::string>::schema() == Codec<Text>::schema());
  Cursors in(block, bind(Codec<std::string>::schema(), Codec<Text>::schema()).or_throw());
  Text text;
  Codec<Text>::read(in, 0, text);
  CHECK(text == letters(3));
  Codec<Text>::read(in, 0, text);
  CHECK(text == letters(30));
}

TEST_CASE("a thread that has dropped and copied texts of a chunk may outlive the chunk") {
  for (const std::size_t copies : {1, 2, 3, 256, 257, 258, 259, 600}) {
    std::vector<Text> texts;
    std::thread([&] { texts.assign(2, Text("characters that lie in a chunk")); }).join();
    texts.pop_back();
    texts.reserve(1 + copies);
    for (std::size_t i = 0; i < copies; ++i) texts.push_back(texts.front());
    std::thread([&] { texts.clear(); }).join();
    Text other;  // its chunk may lie where the first one did
    std::thread([&] { other = Text("characters of another chunk"); }).join();
    const Text kept = other;
    other = Text();
    std::thread([] { CHECK(Text("and those of a third one").size() == 24); }).join();
    CHECK(kept == "characters of another chunk");
  }
}

TEST_CASE("threads hand texts to each other, copy and drop them in any order") {
  constexpr int kThreads = 4;
  std::vector<std::vector<Text>> texts(kThreads);
  for (int round = 0; round < 5; ++round) {
    std::vector<std::thread> threads;
    std::vector<std::vector<Text>> next(kThreads);
    for (int t = 0; t < kThreads; ++t) {
      threads.emplace_back([&, t] {
        std::mt19937 random(static_cast<unsigned>(round * kThreads + t));
        std::vector<Text>& mine = next[static_cast<std::size_t>(t)];
        for (const Text& other : texts[static_cast<std::size_t>((t + 1) % kThreads)]) {
          if (random() % 3 != 0) mine.push_back(other);
        }
        for (int i = 0; i < 3'000; ++i) mine.emplace_back(letters(random() % 60, static_cast<char>('a' + i % 9)));
        std::shuffle(mine.begin(), mine.end(), random);
        mine.resize(mine.size() / 2);
      });
    }
    for (std::thread& thread : threads) thread.join();
    texts = std::move(next);
  }
  for (const auto& some : texts) {
    for (const Text& text : some) {
      if (!text.empty()) CHECK(text == letters(text.size(), text[0]));
    }
  }
}
