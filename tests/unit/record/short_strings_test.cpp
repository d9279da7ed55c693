#include <doctest/doctest.h>

#include <string>

#include <weir/record/short_strings.hpp>

TEST_CASE("strings are equal unless a character differs, whatever stands behind their ends") {
  for (std::size_t size = 0; size <= 40; ++size) {
    for (const std::size_t room : {size, size + 3, std::size_t{64}}) {
      const std::string one(size, 'a');
      std::string other(room, 'b');
      other.replace(0, size, one).resize(size);
      CHECK(weir::strings_equal(one, other));
      CHECK_FALSE(weir::strings_equal(one + '\0', other));
      for (char& character : other) {
        character = '\xe1';
        CHECK_FALSE(weir::strings_equal(one, other));
        character = 'a';
      }
    }
  }
}
