// JSON by a schema.
#include <doctest/doctest.h>

#include <weir/registry/json_bodies.hpp>

#include "registry/bodies.hpp"
#include "support/seeds.hpp"

using namespace weir;
using namespace weir::testing;

namespace {

const Bodies kJson{json_body_reader, json_body_writer};

enum class Status : std::uint8_t { Open, Paid };
WEIR_ENUM(Status, Open, Paid);

struct Address {
  std::string city;
};
WEIR_RECORD(Address, city);

struct Order {
  std::int64_t id = 7;
  Status status = Status::Paid;
  Decimal<12, 2> amount{"19.90"};
  EventTime at{1'000};
  Date day{2};
  Address address{"Oslo"};
  std::optional<std::string> post_code;
  std::optional<double> tip;
  std::map<std::string, std::vector<bool>> flags{{"a", {true, false}}};
  std::pair<int, std::string> pair{1, "b"};
};
WEIR_RECORD(Order, id, status, amount, at, day, address, post_code, tip, flags, pair);

const RegisteredSchema kAgreed{R"({"title":"Order","type":"object","additionalProperties":false,"required":["id","channel"],"properties":{
  "id":{"type":"integer","minimum":1},
  "status":{"$ref":"#/definitions/status"},
  "amount":{"type":"string"},
  "at":{"type":"integer"},
  "day":{"type":"integer","title":"org.apache.kafka.connect.data.Date"},
  "address":{"allOf":[{"$ref":"address.json"},{"required":["city"]}]},
  "postCode":{"type":"string"},
  "tip":{"oneOf":[{"type":"null"},{"type":"number"}]},
  "flags":{"type":"object","additionalProperties":{"type":"array","items":{"type":["boolean","null"]}}},
  "pair":{"type":"array","prefixItems":[{"type":"number"},{"const":"b"}]},
  "channel":{"type":"string","default":"web"}},
  "definitions":{"status":{"enum":["OPEN","PAID"]}}})",
                               {{"address.json", R"({"type":"object","properties":{"city":{"type":"string","maxLength":4}}})"}}};

struct Place {
  std::string kind;
  std::string city;
};
WEIR_RECORD(Place, kind, city);

}  // namespace

TEST_CASE("a record is written with the names, types and defaults of an agreed schema") {
  CHECK(kJson.write(kAgreed, Order{}) ==
        R"({"id":7,"status":"PAID","amount":"19.90","at":1000,"day":2,"address":{"city":"Oslo"},"tip":null,)"
        R"("flags":{"a":[true,false]},"pair":[1,"b"],"channel":"web"})");
}

TEST_CASE("what a schema does not allow is refused") {
  const auto with = [](auto change) {
    Order order;
    change(order);
    return kJson.write(kAgreed, order);
  };
  CHECK(with([](Order& order) { order.id = 0; }) == "field 'id': the schema's minimum does not allow '0'");
  CHECK(with([](Order& order) { order.address.city = "Genf"; }).starts_with('{'));
  CHECK(with([](Order& order) { order.address.city = "Köln"; }).starts_with('{'));
  CHECK(with([](Order& order) { order.address.city = "Basel"; }).starts_with("field 'address.city': the schema's maxLength"));
  CHECK(with([](Order& order) { order.pair.second = "c"; }).starts_with("field 'pair': the schema's enum"));
  CHECK(with([](Order& order) { order.tip = std::numeric_limits<double>::infinity(); }) == "field 'tip': JSON has no NaN and no infinity");
  CHECK(kJson.write(kAgreed, Address{}).starts_with("schema: field 'city': the schema lacks it"));
  CHECK(kJson.write({R"({"required":["id"]})"}, Address{}) ==
        "schema: field 'id': the record lacks it, and the schema has no default for it");
  CHECK(kJson.write({R"({"properties":{"city":{"type":"integer"}}})"}, Address{}) ==
        "schema: field 'city': the schema has no type that holds text");
  CHECK(kJson.write({R"({"$ref":"#"})"}, Address{}) == "schema: the schema's references are circular, or too many");
  CHECK(kJson.write({kAgreed.text}, Order{}) == "schema: field 'address': the schema's references lack 'address.json'");
}

TEST_CASE("a schema follows from a record's type, and has room for its JSON") {
  CHECK(json_schema_text(value_type<Place>(), {.name = "Place", .name_field = "kind"}) ==
        R"({"$schema":"http://json-schema.org/draft-07/schema#","title":"Place","type":"object","properties":{"city":{"type":"string"}},)"
        R"("required":["city"],"additionalProperties":false})");
  const RegisteredSchema own{json_schema_text(value_type<Order>(), {})};
  CHECK(kJson.write(own, Order{}) == as_json(Order{}));
  CHECK(kJson.read<Order>(own, as_json(Order{})) == as_json(Order{}));
}

TEST_CASE("a source reads the title of a schema as the record's name, and says what is wrong with a message") {
  CHECK(kJson.read<Place>({R"({"title":"Town"})"}, R"({"city":"Oslo"})", {.name_field = "kind"}) == R"({"kind":"Town","city":"Oslo"})");
  CHECK(kJson.read<Address>({"{}"}, R"({"town":1})").find("'city'") != std::string::npos);
  CHECK(kJson.read<Address>({"message A {}"}, "{}") == "the schema cannot be read as JSON Schema");
}

TEST_CASE("the times of Kafka Connect and Debezium are read in the units that the schema names") {
  const RegisteredSchema schema{
      R"({"properties":{"At":{"oneOf":[{"type":"null"},{"$ref":"#/definitions/micros"}]},"day":{"$ref":"day.json"},
    "id":{"$ref":"#/definitions/micros"}},"definitions":{"micros":{"type":"integer","title":"io.debezium.time.MicroTimestamp"}}})",
      {{"day.json", R"({"title":"io.debezium.time.Date"})"}}};
  std::string message = as_json(Order{});
  const std::string times = R"("at":"1970-01-01T00:00:01Z","day":"1970-01-03")";
  message.replace(message.find(times), times.size(), R"("other":[{"At":1}], "At": 1000999 ,"day":2)");
  CHECK(kJson.read<Order>(schema, message) == as_json(Order{}));
  const auto list_of = [](const std::string& name) { return RegisteredSchema{R"({"items":{"title":"io.debezium.time.)" + name + "\"}}"}; };
  CHECK(kJson.read<std::vector<std::optional<Timestamp>>>(list_of("NanoTimestamp"), "[-1,null]") ==
        R"(["1969-12-31T23:59:59.999999999Z",null])");
  CHECK(kJson.read<std::vector<Duration>>(list_of("MicroTime"), "[3600000000]") == "[3600000]");
  CHECK(kJson.read<std::vector<Date>>(list_of("Timestamp"), "[1]").ends_with("is not a whole date"));
  CHECK(kJson.read<Date>({R"({"$ref":"#","title":"io.debezium.time.Date"})"}, "2") == R"("1970-01-03")");
}

TEST_CASE("damaged schemas are written by or refused") {
  std::mt19937_64 random(Seeds(1).first);
  int good = 0;
  for (int round = 0; round < 3'000; ++round)
    good += kJson.write({damaged(kAgreed.text, random() % 3, random), kAgreed.imports}, Order{}).starts_with('{') ? 1 : 0;
  CHECK(good > 600);
  CHECK(good < 2'700);
}
