// The longest lists of names that the manual promises.
#include <doctest/doctest.h>

#include <cstdint>

#include <weir/record/record.hpp>

#define FOUR_NAMES(start) start##0, start##1, start##2, start##3
#define SIXTEEN_NAMES(start) FOUR_NAMES(start##0), FOUR_NAMES(start##1), FOUR_NAMES(start##2), FOUR_NAMES(start##3)
#define SIXTY_FOUR_NAMES(start) SIXTEEN_NAMES(start##0), SIXTEEN_NAMES(start##1), SIXTEEN_NAMES(start##2), SIXTEEN_NAMES(start##3)
#define MOST_NAMES SIXTY_FOUR_NAMES(A), SIXTY_FOUR_NAMES(B), SIXTY_FOUR_NAMES(C), SIXTY_FOUR_NAMES(D)

namespace field_list_test {

// Symbols go through the same macros as fields, and spare the compiler a tuple of 256.
enum class Many : std::uint8_t { MOST_NAMES };
WEIR_ENUM(Many, MOST_NAMES);

}  // namespace field_list_test

TEST_CASE("a list may have 256 names") {
  constexpr auto symbols = weir_symbols(static_cast<const field_list_test::Many*>(nullptr));
  CHECK(symbols.size() == 256);
  CHECK(symbols.front().name == "A000");
  CHECK(symbols.back().name == "D333");
  CHECK(symbols.back().number == 255);
}
