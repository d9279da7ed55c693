// The bytes in hexadecimal, and the descriptor in base64, were made by the ProtobufSerializer of Confluent's Python client 2.16.
#include <doctest/doctest.h>

#include <weir/protobuf/plain_protobuf.hpp>
#include <weir/protobuf/proto_reading.hpp>
#include <weir/protobuf/proto_writing.hpp>

#include "registry/bodies.hpp"
#include "support/converted_record.hpp"
#include "support/seeds.hpp"

using namespace weir;
using namespace weir::testing;

namespace {

const Bodies kProto{proto_reader, proto_writer};

const RegisteredSchema kShop{R"(syntax = "proto3";
package shop;
import "geo.proto";
import "google/protobuf/duration.proto";
import "google/protobuf/struct.proto";
import "google/protobuf/timestamp.proto";
import "google/protobuf/wrappers.proto";
import "google/type/date.proto";
import "confluent/type/decimal.proto";
message Deposit { int64 cents = 1; }
message Withdrawal { int64 cents = 1; }
message Order {
  enum OrderStatus { ORDER_STATUS_OPEN = 0; ORDER_STATUS_HELD = 1; ORDER_STATUS_PAID = 5; }
  message Line { string item = 1; uint32 count = 2; }
  sint64 id = 1;
  OrderStatus status = 2;
  google.protobuf.Timestamp at = 3;
  google.protobuf.Duration wait = 4;
  google.type.Date day = 5;
  confluent.type.Decimal amount = 6;
  repeated Line lines = 7;
  map<string, double> rates = 8;
  repeated fixed64 codes = 9;
  geo.Address address = 10;
  google.protobuf.Int32Value floor = 11;
  optional string postCode = 12;
  oneof payment { string card = 13; bool cash = 14; }
  bytes digest = 15;
  google.protobuf.Struct extra = 16;
  string unused = 17;
})",
                             {{"geo.proto", R"(syntax = "proto3"; package geo; message Address { string city = 1; })"}}};

enum class Status : std::uint8_t { Open, Paid };
WEIR_ENUM(Status, Open, Paid);

struct Line {
  std::string item;
  std::uint8_t count = 0;
};
WEIR_RECORD(Line, item, count);

struct Address {
  std::string city;
};
WEIR_RECORD(Address, city);

struct Order {
  std::int64_t id = 0;
  Status status = Status::Open;
  Timestamp at;
  Duration wait{0};
  Date day;
  Decimal<12, 2> amount;
  std::vector<Line> lines;
  std::map<std::string, double> rates;
  std::vector<std::uint64_t> codes;
  Address address;
  std::optional<int> floor;
  std::optional<std::string> post_code;
  std::optional<std::string> card;
  std::optional<bool> cash;
  std::vector<std::uint8_t> digest;
  std::string extra;
};
WEIR_RECORD(Order, id, status, at, wait, day, amount, lines, rates, codes, address, floor, post_code, card, cash, digest, extra);

const Order kOrder{-7,
                   Status::Paid,
                   *parse_timestamp("1969-12-31T23:59:59.000000001Z"),
                   Duration(-1'500),
                   Date::of(2024, 6, 1),
                   Decimal<12, 2>("-19.99"),
                   {{"tea", 2}, {"", 0}},
                   {{"CHF", 0.5}},
                   {UINT64_MAX, 0},
                   {"Oslo"},
                   0,
                   "",
                   {},
                   false,
                   {0, 255},
                   R"({"a":[1,null]})"};
constexpr const char* kOrderBody =
    "0204080d10051a0d08ffffffffffffffffff011001221608ffffffffffffffffff011080b6ca91feffffffff012a0708e80f1006180132080a02f831100c1802"
    "3a070a0374656110023a00420e0a0343484611000000000000e03f4a10ffffffffffffffff000000000000000052060a044f736c6f5a00620070007a0200ff82"
    "01180a160a01611211320f0a0911000000000000f03f0a020800";

struct Move {
  std::int64_t cents = 0;
};
WEIR_RECORD(Move, cents);

struct Event {
  std::optional<Move> deposit;
  std::optional<Move> withdrawal;
};
WEIR_RECORD(Event, deposit, withdrawal);

struct NamedMove {
  std::string kind;
  std::int64_t cents = 0;
};
WEIR_RECORD(NamedMove, kind, cents);

struct Nested {
  std::optional<std::vector<int>> some = std::vector<int>();
  std::vector<std::vector<EventTime>> table{{EventTime{1}}, {}};
  std::map<Date, std::pair<TimeOfDay, float>> shifts{{Date{1}, {TimeOfDay{1}, 0.5}}};
};
WEIR_RECORD(Nested, some, table, shifts);

const std::string kFirst(1, '\0');

RegisteredSchema proto3(const std::string& text) { return {R"(syntax = "proto3"; )" + text}; }

}  // namespace

TEST_CASE("a message is written as Confluent's serializer writes it, and read back") {
  CHECK(kProto.write(kShop, kOrder, {.name = "shop.Order"}) == from_hex(kOrderBody));
  CHECK(kProto.read<Order>(kShop, from_hex(kOrderBody)) == as_json(kOrder));
}

TEST_CASE("the indexes in front of a message choose its type") {
  CHECK(kProto.write(kShop, Move{5}) == from_hex("000805"));
  CHECK(kProto.write(kShop, Line{"tea", 2}, {.name = "shop.Order.Line"}) == from_hex("0404000a037465611002"));
  CHECK(kProto.read<Line>(kShop, from_hex("0404000a037465611002")) == R"({"item":"tea","count":2})");
  CHECK(kProto.read<Move>(kShop, from_hex("02000805")) == R"({"cents":5})");
  CHECK(kProto.read<Move>(kShop, from_hex("0206")) == "the message's indexes name no message of its schema");
  CHECK(kProto.write(kShop, Move{5}, {.name = "Fee"}) == "schema: it has no message 'Fee', as .name says");

  const std::string withdrawal = from_hex("02020805");
  CHECK(kProto.read<Event>(kShop, withdrawal) == R"({"deposit":null,"withdrawal":{"cents":5}})");
  CHECK(kProto.write(kShop, Event{{}, Move{5}}) == withdrawal);
  CHECK(kProto.read<NamedMove>(kShop, withdrawal, {.name_field = "kind"}) == R"({"kind":"shop.Withdrawal","cents":5})");
  CHECK(kProto.write(kShop, NamedMove{"shop.Withdrawal", 5}, {.name_field = "kind"}) == withdrawal);
}

TEST_CASE("the entries of a map count among the indexes only where the schema spells them out") {
  CHECK(kProto.read<Move>(proto3("message A { map<string, int32> m = 1; message B { int64 cents = 1; } }"), from_hex("0400000805")) ==
        R"({"cents":5})");
  const RegisteredSchema descriptor{
      "Cgtpbm5lci5wcm90byJXCgFBEhQKAW0YASADKAsyCS5BLk1FbnRyeRooCgZNRW50cnkSCwoDa2V5GAEgASgJEg0KBXZhbHVlGAIgASgFOgI4ARoSCgFCEg0KBWNlbnRz"
      "GAEgASgDYgZwcm90bzM="};
  CHECK(kProto.read<Move>(descriptor, from_hex("0400020805")) == R"({"cents":5})");
}

TEST_CASE("a schema follows from a record's type") {
  CHECK(proto_schema_text(value_type<Line>(), {.name = "shop.Line"}) ==
        "syntax = \"proto3\";\npackage shop;\n\nmessage Line {\n  string item = 1;\n  uint32 count = 2;\n}\n");
  const auto round_trip = []<class T>(const T& value) {
    const RegisteredSchema own{proto_schema_text(value_type<T>(), {})};
    CHECK_MESSAGE(kProto.read<T>(own, kProto.write(own, value)) == as_json(value), own.text);
  };
  round_trip(kOrder);
  round_trip(Nested{});
  round_trip(std::string("a key"));
}

TEST_CASE("without a registry a message has no indexes") {
  const auto round_trip = []<class T>(const T& value) {
    const FixedSchema derived = plain_protobuf_schema({});
    std::string bytes;
    derived.writer(value_type<T>())(bytes, &value);
    CHECK('\0' + bytes == kProto.write({proto_schema_text(value_type<T>(), {})}, value));
    T read{};
    CHECK_FALSE(derived.reader(value_type<T>(), {})->read(bytes, &read));
    CHECK(as_json(read) == as_json(value));
  };
  round_trip(kOrder);
  round_trip(Nested{});
}

TEST_CASE("absent fields, symbols and times without a unit are read as the schema means them") {
  const RegisteredSchema time = proto3(R"(import "google/protobuf/timestamp.proto"; message A { google.protobuf.Timestamp at = 1; })");
  CHECK(kProto.read<EventTime>(time, kFirst) == "the message has no value for it; make it a std::optional");
  CHECK(kProto.read<std::optional<int>>(proto3("message A { int32 n = 1; }"), kFirst) == "0");
  CHECK(kProto.read<Move>({"message A { optional int64 cents = 1 [default = 9]; }"}, kFirst) == R"({"cents":9})");
  const RegisteredSchema symbol = proto3("message A { enum E { OPEN = 0; HELD = 1; PAID = 2; } E e = 1; }");
  CHECK(kProto.read<Status>(symbol, kFirst + "\10\2") == R"("Paid")");
  CHECK(kProto.read<std::string>(symbol, kFirst + "\10\1") == R"("HELD")");
  CHECK(kProto.read<Status>(symbol, kFirst + "\10\1") == "Status has no symbol 'HELD'");
  CHECK(kProto.read<Status>(symbol, kFirst + "\10\7") == "the schema's enum has no symbol for 7");
  const RegisteredSchema debezium = proto3(R"(import "confluent/meta.proto"; message A { int32 day = 1 [(confluent.field_meta) = {
    params: [{key: "connect.name", value: "io.debezium.time.Date"}]}]; })");
  CHECK(kProto.read<EventTime>(debezium, kFirst + "\10\2") == R"("1970-01-03T00:00:00Z")");
  CHECK(kProto.read<EventTime>(proto3("message A { int64 at = 1; }"), kFirst + "\10\2", {TimeUnit::Seconds}) ==
        R"("1970-01-01T00:00:02Z")");
}

TEST_CASE("what does not fit a schema, and what is no schema or no message, is refused") {
  Order order = kOrder;
  order.card = "visa";
  CHECK(kProto.write(kShop, order, {.name = "Order"}) == "field 'cash': another field of oneof payment has a value too");
  CHECK(kProto.write(kShop, Line{}).starts_with("schema: field 'item': the schema lacks it"));
  CHECK(kProto.write(proto3("message A { uint32 cents = 1; }"), Move{-1}) == "field 'cents': Protobuf's uint32 cannot hold -1");
  const RegisteredSchema required{"message A { required int64 cents = 1; required int64 fee = 2; }"};
  CHECK(kProto.write(required, Move{}) == "schema: field 'fee': the record lacks it, and the schema requires it");
  CHECK(kProto.read<Move>(required, kFirst + "\10\2") == "the message lacks required fields: fee");
  CHECK(kProto.read<Move>(kShop, kFirst + "\10").starts_with("the bytes are not a valid shop.Deposit"));
  CHECK(kProto.read<Order>({kShop.text}, from_hex(kOrderBody)) ==
        "field 'address': the schema neither defines its type nor refers to it: geo.Address");
  CHECK(kProto.read<int>(proto3("message A { A a = 1; }"), kFirst).ends_with("make it a std::optional"));
  CHECK(kProto.read<std::vector<int>>(proto3("message A { A a = 1; }"), kFirst) == "the value is nested too deeply");
  CHECK(kProto.read<Move>({R"({"type":"record"})"}, kFirst).starts_with("the schema cannot be read as Protobuf's: '1:1: "));
  std::string deep;
  for (int level = 0; level < 100'000; ++level) deep += "message A {";
  CHECK(kProto.read<Move>(proto3(deep), kFirst).ends_with("nested too deeply"));
}

TEST_CASE("damaged schemas and messages are read, written by, or refused") {
  std::mt19937_64 random(Seeds(1).first);
  int good = 0;
  for (int round = 0; round < 1'500; ++round) {
    const RegisteredSchema schema{damaged(kShop.text, random() % 2, random), kShop.imports};
    kProto.write(schema, kOrder, {.name = "Order"});
    good += kProto.read<Order>(schema, damaged(from_hex(kOrderBody), random() % 3, random)).starts_with('{') ? 1 : 0;
  }
  CHECK(good > 150);
  CHECK(good < 1'350);
}

TEST_CASE("converted fields have the Protobuf schema and values of their encodings") {
  const RegisteredSchema schema{proto_schema_text(value_type<Holding>(), {})};
  CHECK(schema.text == proto_schema_text(value_type<EncodedHolding>(), {}));
  const std::string body = kProto.write(schema, holding("A"));
  CHECK(kProto.read<Holding>(schema, body) == as_json(holding("A")));
  CHECK(kProto.read<EncodedHolding>(schema, body) == as_json(holding("A")));
}
