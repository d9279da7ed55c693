#include <doctest/doctest.h>

#include <weir/base/hex.hpp>
#include <weir/base/parse_whole.hpp>

TEST_CASE("a pair of characters is parsed exactly if it is a hexadecimal number") {
  for (int both = 0; both < 1 << 16; ++both) {
    const std::string pair{static_cast<char>(both >> 8), static_cast<char>(both)};
    const auto byte = weir::parse_whole<unsigned char>(pair, 16);
    const std::string wanted = byte ? std::string{'A', static_cast<char>(*byte), 'z'} : "invalid";
    REQUIRE(weir::parse_hex("41" + pair + "7a").value_or("invalid") == wanted);
  }
}

TEST_CASE("hexadecimal digits come in pairs") {
  CHECK(weir::parse_hex("").value_or("invalid").empty());
  CHECK(!weir::parse_hex("414").has_value());
}
