#include <weir/record/decimal.hpp>

#include <cmath>
#include <random>

#include <doctest/doctest.h>

#include "support/seeds.hpp"

namespace weir {
namespace {

using Money = Decimal<12, 2>;

static_assert(sizeof(Decimal<18, 2>) == 8 && sizeof(Decimal<19, 2>) == 16 && alignof(Decimal<38, 2>) == 8);
static_assert(std::is_same_v<decltype(Money() + Decimal<5, 4>()), Decimal<15, 4>>);
static_assert(std::is_same_v<decltype(Money() * Decimal<5, 4>()), Decimal<18, 6>>);
static_assert(std::is_same_v<decltype(Money() / Decimal<5, 4>()), Decimal<22, 8>>);
static_assert(std::is_same_v<decltype(Decimal<38, 10>() * 2), Decimal<38, 10>>);
static_assert(std::is_convertible_v<Decimal<38, 2>, Money> && !std::is_convertible_v<Decimal<12, 3>, Money>);
static_assert(!std::is_convertible_v<double, Money> && !std::is_convertible_v<Money, double>);

/// The digits of a result, or why there is none.
std::string decimal_outcome(const Result<Int128>& units, DecimalType type) {
  if (!units) return units.error().message;
  std::string text;
  append_decimal(text, {*units, type.scale});
  return text;
}

std::string read_as(std::string_view text, DecimalType type, Rounding rounding = Rounding::Refuse) {
  return decimal_outcome(parse_decimal(text, type, rounding), type);
}

TEST_CASE("a decimal is read from its digits exactly, also with an exponent") {
  CHECK(read_as("4.9", {5, 2}) == "4.90");
  CHECK(read_as("-.5", {2, 2}) == "-0.50");
  CHECK(read_as("+5.", {1, 0}) == "5");
  CHECK(read_as("-0", {1, 1}) == "0.0");
  CHECK(read_as("3e+05", {8, 2}) == "300000.00");
  CHECK(read_as("12345E-4", {5, 4}) == "1.2345");
  CHECK(read_as("0e99999999999999999999", {3, 1}) == "0.0");
  CHECK(read_as(std::string(100, '0') + "1.5" + std::string(100, '0'), {2, 1}) == "1.5");
  CHECK(read_as("-" + std::string(38, '9'), {38, 0}) == "-" + std::string(38, '9'));
  for (const char* text : {"", ".", "-", "1e", "1.2.3", " 1", "1 ", "NaN", "0x10", "1,5", "--1"}) {
    CHECK(read_as(text, {9, 2}) == "is not a decimal number");
  }
}

TEST_CASE("a decimal with too many digits is refused, or rounded away from zero where that is asked for") {
  CHECK(read_as("1000", {5, 2}) == "has more than 3 digits before the point");
  CHECK(read_as("1e400", {38, 0}) == "has more than 38 digits before the point");
  CHECK(read_as("1.005", {5, 2}) == "has more than 2 digits after the point");
  CHECK(read_as("1e-400", {5, 2}) == "has more than 2 digits after the point");
  constexpr Rounding kRound = Rounding::HalfAwayFromZero;
  CHECK(read_as("1.005", {5, 2}, kRound) == "1.01");
  CHECK(read_as("-1.005", {5, 2}, kRound) == "-1.01");
  CHECK(read_as("1.00499999", {5, 2}, kRound) == "1.00");
  CHECK(read_as("5e-3", {5, 2}, kRound) == "0.01");
  CHECK(read_as("5e-4", {5, 2}, kRound) == "0.00");
  CHECK(read_as("999.995", {5, 2}, kRound) == "has more than 3 digits before the point");
  CHECK(decimal_outcome(rescale({12, -3}, {7, 2}, Rounding::Refuse), {7, 2}) == "12000.00");
  CHECK(Money::parse("1.234").error().message == "'1.234' has more than 2 digits after the point");
}

TEST_CASE("decimals add, multiply and divide exactly, among themselves and with integers") {
  Money total;
  for (int i = 0; i < 1000; ++i) total += Money("0.10");
  CHECK(total == 100);
  total = Money("4.90") * 3 + 1;
  CHECK(to_text(total) == "15.70");
  CHECK(to_text(total * Decimal<3, 3>("0.077")) == "1.20890");
  CHECK(to_text(Money(total * Decimal<3, 3>("0.077"))) == "1.21");
  CHECK(to_text(1 - total) == "-14.70");
  CHECK(to_text(abs(-total)) == "15.70");
  CHECK(to_text(Decimal<1>(-2) / Decimal<1>(3)) == "-0.666667");
  CHECK(to_text(total /= 4) == "3.93");
  CHECK(Money("1.50") == Decimal<30, 20>("1.5"));
  CHECK(Money("-0.01") < 0U);
  CHECK(Decimal<38, 38>("0.9") < Decimal<38>("1e37"));
}

TEST_CASE("results whose steps need more than 128 bits are exact") {
  using Fine = Decimal<38, 18>;
  const Fine large("1234567890.123456789012345678");
  CHECK(to_text(large * large) == "1524157875323883675.049535154031397677");
  CHECK(to_text(Fine("99999999999999999999.999999999999999999") / large) == "81000000729.000006633900060428");
  CHECK(decimal_outcome(divide_decimals({-149, 2}, {1, 0}, {3, 0}), {3, 0}) == "-1");
  CHECK(decimal_outcome(divide_decimals({450, 2}, {3, 0}, {3, 0}), {3, 0}) == "2");
  CHECK(decimal_outcome(divide_decimals({449, 2}, {3, 0}, {3, 0}), {3, 0}) == "1");
}

TEST_CASE("a product divided by one factor is the other, and a sum less one term the other") {
  std::mt19937_64 random(testing::Seeds(1).first);
  const auto draw = [&] { return Scaled{static_cast<std::int64_t>(random()) >> random() % 63, static_cast<int>(random() % 19)}; };
  for (int i = 0; i < 5000; ++i) {
    const Scaled a = draw();
    const Scaled b = draw();
    const DecimalType of_sum{38, std::max(a.scale, b.scale)};
    const Scaled sum{*add_decimals(a, b, of_sum), of_sum.scale};
    REQUIRE(compare_decimals({*add_decimals(sum, {-b.units, b.scale}, of_sum), of_sum.scale}, a) == 0);
    if (b.units == 0) continue;
    const Scaled product{*multiply_decimals(a, b, {38, a.scale + b.scale}), a.scale + b.scale};
    REQUIRE(compare_decimals({*divide_decimals(product, b, {38, 18}), 18}, a) == 0);
    REQUIRE((*from_big_endian(to_big_endian(product.units)) == product.units));
  }
}

TEST_CASE("a decimal that overflows, and a division by zero, fail with the numbers") {
  Decimal<5, 2> small("999.99");
  CHECK_THROWS_WITH_AS(small += 1, "a number does not fit decimal(5,2): 999.99 + 1 has more than 3 digits before the point",
                       PermanentFailure);
  CHECK_THROWS_WITH_AS(small = small + small, "a number does not fit decimal(5,2): 1999.98 has more than 3 digits before the point",
                       PermanentFailure);
  CHECK_THROWS_WITH_AS(small / 0, "a decimal is divided by zero: 999.99 / 0", PermanentFailure);
  const Decimal<38> most(std::string(38, '9'));
  CHECK_THROWS_AS(most + most, PermanentFailure);
  CHECK_THROWS_AS(most * most, PermanentFailure);
  CHECK_THROWS_AS(most / (Decimal<38, 38>("1e-38")), PermanentFailure);
  CHECK_THROWS_AS(static_cast<void>(Money(std::nan(""))), PermanentFailure);
}

TEST_CASE("a decimal becomes the nearest double, and a double the decimal that it is printed as") {
  CHECK(Money("249999.99").to_double() == 249999.99);
  CHECK(Decimal<38, 30>("0.1").to_double() == 0.1);
  CHECK(Decimal<38, 3>("9007199254740993.001").to_double() == 9007199254740994.0);
  CHECK(to_text(Money(2.675)) == "2.68");
  CHECK(to_text(Money(123.41999999999999)) == "123.42");
}

TEST_CASE("units are written as the shortest two's complement, and read from any that fits") {
  using namespace std::string_literals;
  CHECK(to_big_endian(0) == "\0"s);
  CHECK(to_big_endian(128) == "\0\x80"s);
  CHECK(to_big_endian(-128) == "\x80");
  CHECK(to_big_endian(-123456) == "\xfe\x1d\xc0");
  CHECK((*from_big_endian(std::string(30, '\xff') + "\x7f") == -129));
  CHECK_FALSE(from_big_endian("\0\x80"s + std::string(15, '\0')).ok());
  CHECK_FALSE(from_big_endian("").ok());
}

}  // namespace
}  // namespace weir
