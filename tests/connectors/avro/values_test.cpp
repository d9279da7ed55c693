// Values of other writers, and writing by their schemas. The bytes in hexadecimal were written by fastavro 1.14.
#include <doctest/doctest.h>

#include <weir/avro/avro_reading.hpp>
#include <weir/avro/avro_writing.hpp>

#include "registry/bodies.hpp"
#include "support/converted_record.hpp"
#include "support/seeds.hpp"

using namespace weir;
using namespace weir::testing;

namespace {

const Bodies kAvro{avro_body_reader, avro_body_writer};

enum class Status : std::uint8_t { Open, Paid, Refunded };
WEIR_ENUM(Status, Open, Paid, Refunded);
enum class Unnamed : std::uint8_t { Open, Paid, Refunded };

struct Address {
  std::string city;
};
WEIR_RECORD(Address, city);

struct Order {
  std::int64_t id = 0;
  Status status = Status::Open;
  double amount = 0;
  Decimal<10, 2> tax;
  Timestamp at;
  Address address;
  std::string digest;
  std::string uuid;
  std::optional<std::string> post_code;
};
WEIR_RECORD(Order, id, status, amount, tax, at, address, digest, uuid, post_code);

const Order kOrder{7,
                   Status::Paid,
                   19.99,
                   Decimal<10, 2>("-1.50"),
                   *parse_timestamp("2024-06-01T00:00:00.000001Z"),
                   {"Oslo"},
                   "\xff\xfe",
                   "123e4567-e89b-12d3-a456-426614174000",
                   "0150"};

const RegisteredSchema kAgreed{R"({"type":"record","name":"Order","namespace":"shop","fields":[
  {"name":"status","type":{"type":"enum","name":"Status","symbols":["OPEN","HELD","PAID"]}},
  {"name":"number","aliases":["id"],"type":["null","int","long"]},
  {"name":"amount","type":{"type":"bytes","logicalType":"decimal","precision":12,"scale":2}},
  {"name":"tax","type":{"type":"fixed","name":"Tax","size":6,"logicalType":"decimal","precision":12,"scale":3}},
  {"name":"at","type":{"type":"long","logicalType":"timestamp-micros"}},
  {"name":"address","type":"geo.Address"},
  {"name":"digest","type":"bytes"},
  {"name":"uuid","type":{"type":"fixed","name":"Id","namespace":null,"size":16,"logicalType":"uuid"}},
  {"name":"postCode","type":["string","null"]},
  {"name":"channel","type":["string","null"],"default":"web"},
  {"name":"salt","type":"bytes","default":"\u00ff\u0001"},
  {"name":"rates","type":{"type":"map","values":{"type":"array","items":"double"}},"default":{"a":[0.5]}},
  {"name":"origin","type":"geo.Address","default":{"city":"Bern"}},
  {"name":"note","type":["long","null"]}]})",
                               {{"geo.Address", R"({"type":"record","name":"Address","namespace":"geo","fields":[
  {"name":"city","type":"string"},{"name":"floor","type":"int","default":-1}]})"}}};
constexpr const char* kAgreedOrder =
    "04040e0407cffffffffffa248280918099f28c06084f736c6f0104fffe123e4567e89b12d3a456426614174000000830313530000677656204ff010202610200000000"
    "0000e03f0000084265726e0102";

struct Move {
  std::int64_t cents = 0;
};
WEIR_RECORD(Move, cents);

struct Event {
  std::optional<Move> deposit;
  std::optional<Move> withdrawal;
  std::optional<std::int64_t> long_;  // NOLINT(readability-identifier-naming): long is a keyword
};
WEIR_RECORD(Event, deposit, withdrawal, long_);

struct NamedMove {
  std::string kind;
  std::int64_t cents = 0;
};
WEIR_RECORD(NamedMove, kind, cents);

const std::string kWithdrawal = R"({"type":"record","name":"bank.Withdrawal","fields":[{"name":"cents","type":"long"}]})";
const RegisteredSchema kEvents{R"([{"type":"record","name":"bank.Deposit","fields":[{"name":"cents","type":"long"}]},)" + kWithdrawal +
                               R"(,"long","string"])"};

struct Newer {
  std::int64_t cents = 0;
  std::string currency = "CHF";
};
WEIR_RECORD(Newer, cents, currency);

struct Exact {
  Decimal<38, 18> wide;
  Date day;
  TimeOfDay time;
  Timestamp at;
  Status status = Status::Open;
};
WEIR_RECORD(Exact, wide, day, time, at, status);

std::string encoded(std::int64_t number) {
  std::string bytes;
  append_avro_long(bytes, number);
  return bytes;
}

RegisteredSchema debezium(const std::string& name) { return {R"({"type":"long","connect.name":"io.debezium.time.)" + name + "\"}"}; }

/// A value of a union, since one of plain bytes has no size.
RegisteredSchema decimal(int precision, int scale) {
  return {R"([{"type":"bytes","logicalType":"decimal","precision":)" + std::to_string(precision) + R"(,"scale":)" + std::to_string(scale) +
          "}]"};
}

}  // namespace

TEST_CASE("the times of Debezium and Kafka Connect are read in their units") {
  const std::int64_t ms = 1'717'200'000'000;
  CHECK(kAvro.read<EventTime>(debezium("MicroTimestamp"), encoded(ms * 1'000)) == R"("2024-06-01T00:00:00Z")");
  CHECK(kAvro.read<Timestamp>(debezium("NanoTimestamp"), encoded(ms * 1'000'000 + 1)) == R"("2024-06-01T00:00:00.000000001Z")");
  CHECK(kAvro.read<EventTime>(debezium("Date"), encoded(19'875)) == R"("2024-06-01T00:00:00Z")");
  CHECK(kAvro.read<Date>({R"({"type":"int","connect.name":"org.apache.kafka.connect.data.Date"})"}, encoded(19'875)) == R"("2024-06-01")");
  CHECK(kAvro.read<Duration>(debezium("MicroTime"), encoded(3'600'000'000)) == "3600000");
  CHECK(kAvro.read<TimeOfDay>(debezium("NanoTime"), encoded(3'600'000'000'001)) == R"("01:00:00.000000001")");
  CHECK(kAvro.read<EventTime>(debezium("MicroTimestamp"), encoded(-1)) == R"("1969-12-31T23:59:59.999Z")");
  CHECK(kAvro.read<std::int64_t>(debezium("MicroTime"), encoded(5)) == "5");
  CHECK(kAvro.write(debezium("MicroTimestamp"), EventTime{ms}) == encoded(ms * 1'000));
}

TEST_CASE("a plain long counts the source's time unit, and one that seems not to is warned of") {
  const std::string micros = encoded(1'717'200'000'000'001);
  CHECK(kAvro.read<EventTime>({R"("long")"}, micros, {TimeUnit::Microseconds}) == R"("2024-06-01T00:00:00Z")");
  CHECK(kAvro.read<Timestamp>({R"("long")"}, micros, {TimeUnit::Microseconds}) == R"("2024-06-01T00:00:00.000001Z")");
  CHECK(kAvro.read<EventTime>({R"("long")"}, micros).ends_with("set .time_unit = TimeUnit::Microseconds"));
  CHECK(kAvro.read<EventTime>(debezium("MicroTimestamp"), micros, {TimeUnit::Seconds}) == R"("2024-06-01T00:00:00Z")");
}

TEST_CASE("symbols are matched by name, and an enum without names is refused") {
  const RegisteredSchema schema{R"({"type":"enum","name":"Status","symbols":["OPEN","HELD","PAID","REFUNDED"]})"};
  CHECK(kAvro.read<Status>(schema, encoded(2)) == R"("Paid")");
  CHECK(kAvro.read<Status>(schema, encoded(1)) == "Status has no symbol 'HELD'");
  CHECK(kAvro.read<Unnamed>(schema, encoded(2)).find("WEIR_ENUM") != std::string::npos);
  CHECK(kAvro.write(schema, Status::Refunded) == encoded(3));
  CHECK(kAvro.write(schema, Unnamed::Paid).ends_with("WEIR_ENUM"));
  CHECK(kAvro.write(schema, std::string("LOST")) == "the schema's enum has no symbol 'LOST'");
}

TEST_CASE("decimals are exact as text, integers and decimals, and are rounded once as doubles") {
  const std::string id = from_hex("000e20000000000001");
  CHECK(kAvro.read<std::int64_t>(decimal(19, 0), id) == "9007199254740993");
  CHECK(kAvro.read<std::string>(decimal(19, 2), id) == R"("90071992547409.93")");
  CHECK(kAvro.read<Decimal<20, 3>>(decimal(19, 2), id) == "90071992547409.930");
  CHECK(kAvro.read<Decimal<20, 1>>(decimal(19, 2), id) == "'90071992547409.93' has more than 1 digit after the point");
  CHECK(kAvro.read<std::int32_t>(decimal(19, 0), id) == "9007199254740993 does not fit int32");
  CHECK(kAvro.read<double>(decimal(38, 18), from_hex("0012206dd4d98c2e6d0000")) == "598.21");
  const std::string huge = from_hex("0028ea600190c0aeadde966c82dfc226566000000000");
  CHECK(kAvro.read<std::string>(decimal(76, 38), huge) == R"("-1234567890.50000000000000000000000000000000000000")");
  CHECK(kAvro.read<Decimal<12, 2>>(decimal(76, 38), huge) == "-1234567890.50");
  CHECK(kAvro.read<double>(decimal(76, 38), huge) == "-1234567890.5");
  const RegisteredSchema variable{R"({"type":"record","name":"io.debezium.data.VariableScaleDecimal","fields":[
    {"name":"scale","type":"int"},{"name":"value","type":"bytes"}]})"};
  CHECK(kAvro.read<std::string>(variable, "\3\2\7") == R"("700")");
  CHECK(kAvro.read<std::string>(variable, kAvro.write(variable, Decimal<5, 2>("1.25"))) == R"("1.25")");
}

TEST_CASE("a number beyond a float's range does not become infinite") {
  CHECK(kAvro.write({R"("float")"}, -1e300) == "-1e+300 does not fit a float");
  CHECK(kAvro.read<float>({R"("double")"}, kAvro.write({R"("double")"}, 1e300)) == "1e+300 does not fit a float");
  CHECK(kAvro.write({R"("float")"}, 3.4028235e38) == from_hex("ffff7f7f"));
}

TEST_CASE("a logical type on a type that cannot have it is ignored") {
  const RegisteredSchema text{R"({"type":"string","logicalType":"decimal","precision":12,"scale":2})"};
  CHECK(kAvro.read<std::string>(text, "\n19.99") == R"("19.99")");
  CHECK(kAvro.read<double>(text, "\n19.99") == "Avro's string does not fit float64");
  CHECK(kAvro.read<std::int64_t>({R"({"type":"long","logicalType":"decimal","scale":2})"}, encoded(5)) == "5");
}

TEST_CASE("a record is written by an agreed schema, with its references and defaults, and read back") {
  CHECK(kAvro.write(kAgreed, kOrder) == from_hex(kAgreedOrder));
  CHECK(kAvro.read<Order>(kAgreed, from_hex(kAgreedOrder)) == as_json(kOrder));
}

TEST_CASE("records that do not fit a schema are refused before any is written, and values one by one") {
  const RegisteredSchema move{kWithdrawal};
  CHECK(kAvro.write(move, Newer{}).starts_with("schema: field 'currency': the schema lacks it"));
  CHECK(kAvro.write(move, Newer{5}, {.extra_fields = ExtraFields::Omit}) == encoded(5));
  CHECK(kAvro.write(move, Address{}, {.extra_fields = ExtraFields::Omit}) ==
        "schema: field 'cents': the record lacks it, and the schema has no default for it");
  CHECK(kAvro.write({R"("int")"}, 0.5) == "schema: float64 cannot be written as Avro's int");
  CHECK(kAvro.write({R"("int")"}, std::int64_t{1} << 31) == "Avro's int cannot hold 2147483648");
  Order order = kOrder;
  order.address.city = "\xff";
  CHECK(kAvro.write(kAgreed, order).starts_with("field 'address.city': a string must be UTF-8"));
  order = kOrder;
  order.amount = 1e10;
  CHECK(kAvro.write(kAgreed, order).ends_with("has more than 10 digits before the point"));
  order = kOrder;
  order.at = order.at + std::chrono::nanoseconds(1);
  CHECK(kAvro.write(kAgreed, order).starts_with("field 'at': the schema has no room for all digits of"));
}

TEST_CASE("decimals, dates, fine times and symbols have their logical types in a schema of Weir's") {
  const Exact exact{Decimal<38, 18>("598.21"), Date::of(2024, 6, 1), {3'600'000'001'000}, kOrder.at, Status::Refunded};
  const RegisteredSchema own{avro_schema_text(value_type<Exact>(), "Exact")};
  CHECK(kAvro.write(own, exact) == from_hex("12206dd4d98c2e6d0000c6b60282909de91a8280918099f28c0604"));
  CHECK(kAvro.read<Exact>(own, from_hex("12206dd4d98c2e6d0000c6b60282909de91a8280918099f28c0604")) == as_json(exact));
}

TEST_CASE("the branches of a union are told apart by a choice, or by the name of their record") {
  CHECK(kAvro.read<Event>(kEvents, "\2\12") == R"({"deposit":null,"withdrawal":{"cents":5},"long_":null})");
  CHECK(kAvro.read<Event>(kEvents, "\4\12") == R"({"deposit":null,"withdrawal":null,"long_":5})");
  CHECK(kAvro.read<Event>(kEvents, "\6\2a") == "Avro's string does not fit record");
  CHECK(kAvro.read<Event>({kWithdrawal}, "\12") == R"({"deposit":null,"withdrawal":{"cents":5},"long_":null})");
  CHECK(kAvro.write(kEvents, Event{{}, Move{5}, {}}) == "\2\12");
  CHECK(kAvro.write(kEvents, Event{{}, Move{5}, 1}) == "a union takes one of the fields, and the record has 2");

  CHECK(kAvro.read<NamedMove>(kEvents, "\2\12", {.name_field = "kind"}) == R"({"kind":"bank.Withdrawal","cents":5})");
  CHECK(kAvro.write(kEvents, NamedMove{"bank.Withdrawal", 5}, {.name_field = "kind"}) == "\2\12");
  CHECK(kAvro.write(kEvents, NamedMove{"bank.Fee", 5}, {.name_field = "kind"}) == "the union has no branch 'bank.Fee' that fits");
  CHECK(kAvro.write(kEvents, Move{5}).starts_with("schema: the record fits several branches"));
  CHECK(kAvro.write(kEvents, Move{5}, {.name = "bank.Withdrawal"}) == "\2\12");
}

TEST_CASE("a field that the writer lacks keeps its default if the source says so, and an empty record is warned of") {
  CHECK(kAvro.read<Newer>({kWithdrawal}, "\12", {.missing_fields = MissingFields::Default}) == R"({"cents":5,"currency":"CHF"})");
  CHECK(kAvro.read<Newer>({kWithdrawal}, "\12").starts_with("field 'currency': the message's schema lacks it"));
  CHECK(kAvro.read<Event>({R"({"type":"record","name":"Fee","fields":[{"name":"cents","type":"long"}]})"}, "\12")
            .ends_with("warning: the message's 'Fee' has none of the record's fields, such as 'deposit', so the record is empty"));
}

TEST_CASE("a whole value of bytes has no size, and a record of one field stands for its value") {
  CHECK(kAvro.read<std::string>({R"("bytes")"}, "abc") == R"("abc")");
  CHECK(kAvro.write({R"({"type":"bytes"})"}, std::vector<std::uint8_t>{1, 255}) == "\1\xff");
  CHECK(kAvro.read<std::int64_t>({kWithdrawal}, "\12") == "5");
  CHECK(kAvro.write({kWithdrawal}, 5) == "\12");
}

TEST_CASE("damaged schemas with defaults and logical types are written by, read by, or refused") {
  std::mt19937_64 random(Seeds(1).first);
  int good = 0;
  for (int round = 0; round < 3'000; ++round) {
    const RegisteredSchema schema{damaged(kAgreed.text, random() % 3, random), kAgreed.imports};
    good += kAvro.read<Order>(schema, damaged(kAvro.write(schema, kOrder), random() % 2, random)).starts_with('{') ? 1 : 0;
  }
  CHECK(good > 300);
  CHECK(good < 2'700);
}

TEST_CASE("converted fields have the Avro schema and values of their encodings") {
  const RegisteredSchema schema{avro_schema_text(value_type<Holding>(), "Holding")};
  CHECK(schema.text == avro_schema_text(value_type<EncodedHolding>(), "Holding"));
  const std::string body = kAvro.write(schema, holding("A"));
  CHECK(kAvro.read<Holding>(schema, body) == as_json(holding("A")));
  CHECK(kAvro.read<EncodedHolding>(schema, body) == as_json(holding("A")));
  const RegisteredSchema map{R"({"type":"map","values":"int"})"};
  CHECK(kAvro.write(map, std::map<Isin, int>{{{"A"}, 1}}) == kAvro.write(map, std::map<std::string, int>{{"A", 1}}));
}
