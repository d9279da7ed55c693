#include <doctest/doctest.h>

#include <random>
#include <vector>

#include <weir/base/hash.hpp>

TEST_CASE("texts that are hashed together have the hashes that they have alone") {
  const std::string bytes = "the quick brown fox jumps over the lazy dog, " + std::string(300, 'x');
  for (const std::size_t count : {0, 1, 255, 256, 257, 1000}) {
    std::mt19937_64 random(count);
    std::vector<std::string_view> texts(count);
    for (std::string_view& text : texts) text = std::string_view(bytes).substr(random() % 40, random() % (random() % 8 == 0 ? 300 : 20));
    std::vector<std::uint64_t> hashes(count);
    weir::hash_texts(texts, hashes.data());
    for (std::size_t i = 0; i < count; ++i) REQUIRE(hashes[i] == weir::hash_bytes(texts[i]));
  }
}
