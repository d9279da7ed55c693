#include <weir/record/logical_value.hpp>

#include <doctest/doctest.h>

#include <weir/state/state_key.hpp>

namespace weir {
namespace {

enum class Tariff : std::int8_t { Free = -1, Flat = 4, Metered };
WEIR_ENUM(Tariff, Free, Flat, Metered);

template <class Amount, class Time>
struct Fare {
  Amount amount{};
  std::optional<Time> at;
};
template <class Amount, class Time>
constexpr auto weir_fields(const Fare<Amount, Time>*) {
  return std::tuple(make_field("amount", &Fare<Amount, Time>::amount), make_field("at", &Fare<Amount, Time>::at));
}
template <class Amount, class Time>
constexpr std::string_view weir_record_name(const Fare<Amount, Time>*) {
  return "Fare";
}

/// What a reader of the type `To` makes of a stored value, whose schema has been text meanwhile.
template <class To, class From>
Result<To> stored_and_read(const From& value) {
  Columns block(Codec<From>::columns);
  Codec<From>::write(block, 0, value);
  auto bound = bind(Codec<To>::schema(), parse_schema(to_text(Codec<From>::schema())).or_throw());
  if (!bound) return bound.error();
  Cursors in(block, *bound);
  To read{};
  Codec<To>::read(in, 0, read);
  return read;
}

/// The text after it was read and written, or why it was refused.
template <class T>
std::string logical_again(std::string_view text) {
  T value;
  if (const auto read = parse_logical(text, value_type<T>(), &value); !read) return read.error().message;
  std::string written;
  append_logical(written, value_type<T>(), &value);
  CHECK(*stored_and_read<T>(value) == value);
  return written;
}

TEST_CASE("values of the logical types come back from their text and from their columns") {
  CHECK(logical_again<Decimal<18, 2>>("-4.9") == "-4.90");
  CHECK(logical_again<Decimal<38, 2>>("-1e30") == "-1000000000000000000000000000000.00");
  for (const std::string date : {"0001-01-01", "1969-12-31", "2024-02-29", "9999-12-31", "-4712-01-01", "+5874897-12-31"}) {
    CHECK(logical_again<Date>(date) == date);
  }
  for (const std::string time : {"00:00:00", "08:15:00.250", "08:15:00.000250", "23:59:59.999999999", "24:00:00"}) {
    CHECK(logical_again<TimeOfDay>(time) == time);
  }
  for (const std::string time : {"0001-01-01T00:00:00.000000001Z", "1969-12-31T23:59:59.999999Z", "9999-12-31T23:59:59.999999999Z",
                                 "+294276-12-31T23:59:59.999999Z", "-0001-02-28T00:00:00Z"}) {
    CHECK(logical_again<Timestamp>(time) == time);
  }
  CHECK(logical_again<Timestamp>("2024-03-05 01:15:00.1234+02") == "2024-03-04T23:15:00.123400Z");
  CHECK(logical_again<Timestamp>("2024-03-05") == "2024-03-05T00:00:00Z");
  CHECK(logical_again<TimeOfDay>("08:15:00.1000000000") == "08:15:00.100");
}

TEST_CASE("what is no date, time of day or timestamp is refused, and so are digits that would be lost") {
  for (const char* text : {"", "2023-02-29", "2024-13-01", "24-03-05", "2024-03-05T00:00", "+999999999-01-01"}) {
    CHECK(logical_again<Date>(text).starts_with("is not a date"));
  }
  for (const char* text : {"8:15", "24:00:01", "08:60", "08:15:00.", "08:15.5", "08:15:00+02", "08:15:00.0000000001"}) {
    CHECK(logical_again<TimeOfDay>(text).starts_with("is not a time of day"));
  }
  for (const char* text : {"1709626500", "2024", "2024-03-05T08:15:00.0000000001Z", "2024-03-05.5", "+999999999-01-01"}) {
    CHECK(logical_again<Timestamp>(text).starts_with("is not a timestamp"));
  }
}

TEST_CASE("a timestamp has a millisecond, a date and a time of day, also before 1970") {
  const Timestamp time = Timestamp::from_nanos(-1);
  CHECK(time.event_time() == EventTime{-1});
  CHECK(time.date() == Date::of(1969, 12, 31));
  CHECK(std::tuple(time.date().year(), time.date().month(), time.date().day()) == std::tuple(1969, 12, 31));
  CHECK(Timestamp(time.date(), time.time_of_day()) == time);
  CHECK(time + 1ns == EventTime{0});
  CHECK(time - (time - 3us) == 3us);
  CHECK(Timestamp(EventTime::max()) + 1h == EventTime::max());
  CHECK_THROWS_AS(Date::of(2023, 2, 29), PermanentFailure);
  CHECK_THROWS_AS(time - Date::of(1, 1, 1).event_time(), PermanentFailure);
}

TEST_CASE("a schema's text has the digits of its decimals") {
  const Schema schema = Codec<std::tuple<Decimal<10, 2>, Decimal<38>, Date, TimeOfDay, Timestamp>>::schema();
  CHECK(to_text(schema) == "tuple{decimal(10,2),decimal(38,0),date,time_of_day,timestamp}");
  CHECK(*parse_schema(to_text(schema)) == schema);
  for (const char* text : {"decimal", "decimal(", "decimal(10)", "decimal(0,0)", "decimal(39,0)", "decimal(2,3)", "decimal(2,-1)"}) {
    CHECK_FALSE(parse_schema(text).ok());
  }
}

TEST_CASE("stored integers and decimals are read as wider decimals, and event times as timestamps") {
  const auto wider =
      stored_and_read<Fare<Decimal<30, 4>, Timestamp>>(Fare<Decimal<5, 2>, EventTime>{Decimal<5, 2>("-4.90"), EventTime{-7}});
  CHECK(to_text(wider->amount) == "-4.9000");
  CHECK(wider->at == EventTime{-7});
  CHECK(to_text(*stored_and_read<Decimal<6, 3>>(Decimal<5, 2>("-999.99"))) == "-999.990");
  CHECK(to_text(*stored_and_read<Decimal<12, 2>>(std::numeric_limits<std::int32_t>::min())) == "-2147483648.00");
  CHECK(to_text(*stored_and_read<Decimal<20>>(~std::uint64_t{0})) == "18446744073709551615");
}

TEST_CASE("a decimal of 38 digits, as sums are, is read with a finer scale where its value has room") {
  CHECK(to_text(*stored_and_read<Decimal<38, 4>>(Decimal<38, 2>("-1.25"))) == "-1.2500");
  const auto read_large = [] { return stored_and_read<Decimal<38, 4>>(Decimal<38, 2>("1e34")).ok(); };
  CHECK_THROWS_WITH_AS(read_large(), doctest::Contains("too large for its new scale"), Failure);
}

TEST_CASE("a field that became narrower is refused by name") {
  const Fare<Decimal<12, 2>, Timestamp> stored;
  CHECK(stored_and_read<Fare<Decimal<12, 3>, Timestamp>>(stored).error().message ==
        "field 'Fare.amount' was stored as decimal(12,2) and cannot be read as decimal(12,3); it needs 10 digits before the point and 2 "
        "after it");
  CHECK(stored_and_read<Fare<Decimal<12, 2>, EventTime>>(stored).error().message ==
        "field 'Fare.at[0]' was stored as timestamp and cannot be read as time");
  CHECK_FALSE(stored_and_read<Decimal<38, 1>>(stored.amount).ok());
  CHECK_FALSE(stored_and_read<double>(stored.amount).ok());
  CHECK_FALSE(stored_and_read<Decimal<38, 10>>(0.5).ok());
  CHECK_FALSE(stored_and_read<Decimal<18>>(std::int64_t{1}).ok());
}

TEST_CASE("a decimal key keeps its hash and its bytes when its type becomes wider") {
  const auto key_of = [](const auto& value) {
    std::string bytes;
    append_key(bytes, value);
    return std::pair(hash_of(value), bytes);
  };
  CHECK(key_of(Decimal<5, 2>("-4.90")) == key_of(Decimal<38, 30>("-4.9")));
  CHECK(key_of(Decimal<5, 2>()) == key_of(Decimal<38, 30>()));
  CHECK(key_of(Decimal<5, 2>("4.9")).second != key_of(Decimal<5, 2>("49")).second);
  CHECK(key_of(Timestamp::from_nanos(1)).second != key_of(Timestamp::from_nanos(2)).second);
  CHECK_NOTHROW(require_same_key("sums", Codec<Decimal<5, 2>>::schema(), Codec<Decimal<38, 30>>::schema()));
  CHECK_THROWS_AS(require_same_key("sums", Codec<int>::schema(), Codec<Decimal<38>>::schema()), Failure);
  CHECK_THROWS_AS(require_same_key("sums", Codec<EventTime>::schema(), Codec<Timestamp>::schema()), Failure);
}

TEST_CASE("an enum has the symbols that WEIR_ENUM names, and is stored as its number") {
  const ValueType& type = value_type<Tariff>();
  Tariff tariff = Tariff::Metered;
  CHECK(type.enum_name == "Tariff");
  CHECK(symbol_of(type, &tariff) == "Metered");
  CHECK(parse_symbol("Free", type, &tariff));
  CHECK_FALSE(parse_symbol("Dear", type, &tariff));
  CHECK(symbol_of(type, &tariff) == "Free");
  CHECK(*stored_and_read<int>(tariff) == -1);
  tariff = Tariff{9};
  CHECK_FALSE(symbol_of(type, &tariff).has_value());
}

}  // namespace
}  // namespace weir
