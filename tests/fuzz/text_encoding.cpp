// Random bytes as text of every encoding. All of them are read, to text that fits and depends neither on where they are cut nor on how much
// room there is; and the beginning of the text says which bytes it was made of, as a reader needs that goes on in the middle of a file.
#include <doctest/doctest.h>

#include <array>
#include <random>
#include <vector>

#include <weir/connectors/text_encoding.hpp>

#include "support/effort.hpp"

using namespace weir;

namespace text_encoding_fuzz {

/// Bytes of which many are halves of surrogate pairs and letters beyond ASCII.
std::string random_bytes(std::mt19937_64& random) {
  constexpr std::array kOften = {'\xd8', '\xdb', '\xdc', '\xdf', '\0', '\n', '\x80', '\x9f', '\xff', 'a'};
  std::string bytes(random() % 60, '\0');
  for (char& byte : bytes) byte = random() % 2 == 0 ? kOften[random() % kOften.size()] : static_cast<char>(random());
  return bytes;
}

/// Decodes in memory of exactly the size, so that a sanitizer sees what is read or written beyond it.
std::string decoded(Encoding encoding, std::string_view bytes, Behind behind, std::size_t room, std::size_t& taken) {
  const std::vector<char> exact(bytes.begin(), bytes.end());
  std::vector<char> text(room);
  const Decoded got = decode(encoding, {exact.data(), exact.size()}, behind, text);
  REQUIRE(got.bytes <= bytes.size());
  REQUIRE(got.text <= room);
  taken = got.bytes;
  return {text.data(), got.text};
}

}  // namespace text_encoding_fuzz

TEST_CASE("any bytes are decoded to the same text, however they come") {
  using namespace text_encoding_fuzz;
  for (std::uint64_t seed = 1; seed <= weir::testing::effort(20'000, 100'000); ++seed) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    const Encoding encoding = std::array{Encoding::Windows1252, Encoding::Utf16LittleEndian, Encoding::Utf16BigEndian}[seed % 3];
    const std::string bytes = random_bytes(random);
    std::size_t taken = 0;
    const std::string whole = decoded(encoding, bytes, Behind::Nothing, 3 * bytes.size(), taken);
    REQUIRE(taken == bytes.size());

    std::string pieces;
    for (std::string_view rest = bytes; !rest.empty(); rest.remove_prefix(taken)) {
      const std::string_view some = rest.substr(0, 4 + random() % 8);
      const Behind behind = some.size() == rest.size() ? Behind::Nothing : Behind::More;
      const std::size_t begin = pieces.size();
      pieces += decoded(encoding, some, behind, 4 + random() % 20, taken);
      REQUIRE(taken > 0);
      std::size_t again = 0;  // with room for that text alone it is made of the same bytes
      REQUIRE(decoded(encoding, rest, Behind::Nothing, pieces.size() - begin, again) == pieces.substr(begin));
      REQUIRE(again == taken);
    }
    REQUIRE(pieces == whole);
  }
}
