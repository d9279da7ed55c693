#include <doctest/doctest.h>

#include "scenario.hpp"

TEST_CASE("ten thousand clusters survive partial failures") { weir::testing::cluster::check_seeds(weir::testing::Seeds(10'000)); }
