// Avro's encoding, compared with Apache's own library.
#include <doctest/doctest.h>

#include <random>

#include <weir/avro/avro_reading.hpp>
#include <weir/avro/avro_writing.hpp>
#include <weir/avro/plain_avro.hpp>
#include <weir/avro/schema_registry.hpp>
#include <weir/connectors/json_writing.hpp>

#include "registry/bodies.hpp"
#include "registry/stand_in.hpp"
#include "support/build_paths.hpp"
#include "support/process.hpp"
#include "support/seeds.hpp"
#include "support/temporary_directory.hpp"

using namespace weir;

namespace {

struct Own {
  bool flag = true;
  std::int8_t small = -128;
  std::int64_t large = INT64_MIN;
  float real = 0.5;
  EventTime at{1'000};
  std::vector<std::optional<std::string>> list{"ü", std::nullopt};
  std::map<std::string, double> map{{"a", 0.1}};
  std::map<std::uint32_t, std::vector<int>> pairs{{4'000'000'000, {}}};
};
WEIR_RECORD(Own, flag, small, large, real, at, list, map, pairs);

struct Sale {
  EventTime day;
  EventTime at;
  double price = 0;
  std::string color;
  int shade = 0;
  std::optional<int> absent;
};
WEIR_RECORD(Sale, day, at, price, color, shade, absent);

constexpr const char* kSale = R"({"type":"record","name":"Sale","namespace":"shop","fields":[
  {"name":"chain","type":{"type":"record","name":"Link","fields":[{"name":"next","type":["null","Link"]}]}},
  {"name":"tags","type":{"type":"map","values":{"type":"fixed","name":"Tag","size":2}}},
  {"name":"at","type":[{"type":"long","logicalType":"timestamp-micros"},"null"]},
  {"name":"day","type":{"type":"int","logicalType":"date"}},
  {"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}},
  {"name":"color","type":{"type":"enum","name":"Color","symbols":["RED","BLUE"]}},
  {"name":"shade","type":"shop.Color"}]})";

std::string reference(const std::string& schema, const std::string& value) {
  const testing::TemporaryDirectory directory;
  testing::Process python("/usr/bin/python3", {testing::source_dir() + "/tests/connectors/avro/reference.py", schema, value},
                          directory / "out");
  REQUIRE_MESSAGE(python.wait_for(std::chrono::minutes(2)) == 0, testing::content_of(directory / "out"));
  return testing::content_of(directory / "out");
}

std::string sale_bytes() {
  return reference(kSale,
                   "dict(chain={'next': {'next': None}}, tags={'a': b'xy'}, at=time('2024-01-02T03:04:05.678901+00:00'), "
                   "day=date(2024, 1, 2), price=Decimal('-1234.56'), color='BLUE', shade='BLUE')");
}

std::string own_bytes() {
  const Own own;
  std::string bytes;
  append_avro(bytes, value_type<Own>(), &own);
  return bytes;
}

/// The value as JSON, or what is wrong.
template <class T>
std::string read(std::string_view schema_text, std::string_view bytes, T value = {}) {
  const auto schema = parse_avro_schema(schema_text);
  if (!schema) return schema.error().message;
  const std::vector<char> exact(bytes.begin(), bytes.end());  // so that a sanitizer sees a read beyond them
  if (const auto fault = read_avro({exact.data(), exact.size()}, *schema, value_type<T>(), &value)) return fault->text;
  std::string json;
  detail::append_json(json, value, TimeStyle::Iso);
  return json;
}

}  // namespace

TEST_CASE("a record is written as Apache's library writes it, and read back") {
  const std::string schema = avro_schema_text(value_type<Own>(), "Own");
  CHECK(own_bytes() == reference(schema,
                                 "dict(flag=True, small=-128, large=-2**63, real=0.5, at=time('1970-01-01T00:00:01+00:00'), "
                                 "list=['\\xfc', None], map={'a': 0.1}, pairs=[{'_0': 4000000000, '_1': []}])"));
  std::string json;
  detail::append_json(json, Own{}, TimeStyle::Iso);
  CHECK(read(schema, own_bytes(), Own{false, 0, 0, 0, {}, {"old"}, {}, {}}) == json);
}

TEST_CASE("another writer's fields are found by name, and its logical types are understood") {
  CHECK(read<Sale>(kSale, sale_bytes()) ==
        R"({"day":"2024-01-02T00:00:00Z","at":"2024-01-02T03:04:05.678Z","price":-1234.56,"color":"BLUE","shade":1,"absent":null})");
  CHECK(read<std::vector<int>>(R"({"type":"array","items":"int"})", std::string_view("\3\4\2\4\2\6\0", 7)) == "[1,2,3]");  // in blocks
}

TEST_CASE("a program registers and fetches schemas by itself, looks into them and makes its own") {
  testing::RegistryStandIn server;
  std::string answer = R"({"schema":)";
  append_json_text(answer, kSale);
  server.on("/schemas/ids/7", answer + "}");
  server.on("/subjects/sales/versions", R"({"id":7})");
  const StopSignal stop;
  const std::vector<SchemaRegistry> copies(2, SchemaRegistry(AvroOptions{.registry = server.url()}));
  const SchemaRegistry& registry = copies.back();
  CHECK(registry.add("sales", kSale, stop) == 7);
  server.refuse_once(409, 409);
  CHECK_THROWS_AS(registry.add("sales", kSale, stop), PermanentFailure);
  CHECK_FALSE(registry.fetch(8, stop));

  const AvroSchema schema = registry.fetch(7, stop).value();
  const auto field = [&](std::size_t index) { return schema[schema[0].parts[index]]; };
  CHECK(schema[0].names == std::vector<std::string>{"chain", "tags", "at", "day", "price", "color", "shade"});
  CHECK(schema[field(2).parts[0]].per_ms == 1'000);
  CHECK(field(3).days);
  CHECK(field(4).scale == 2);
  CHECK(field(5).names == std::vector<std::string>{"RED", "BLUE"});

  using Is = AvroType::Kind;
  AvroSchema made(6);
  for (std::size_t i = 0; const AvroType::Kind kind : {Is::Record, Is::Int, Is::Long, Is::Bytes, Is::Enum, Is::Int}) made[i++].kind = kind;
  made[0].parts = {1, 2, 3, 4, 5};
  made[0].names = {"day", "at", "price", "color", "shade"};
  made[1].days = true;
  made[2].per_ms = 1'000;
  made[3].scale = 1;
  made[4].names = {"RED", "BLUE"};
  Sale sale;
  REQUIRE_FALSE(read_avro("\2\xd0\x0f\2\5\2\2", made, value_type<Sale>(), &sale));
  CHECK(testing::as_json(sale) ==
        R"({"day":"1970-01-02T00:00:00Z","at":"1970-01-01T00:00:00.001Z","price":0.5,"color":"BLUE","shade":1,"absent":null})");
  CHECK(read<std::string>(R"("bytes")", "\4ab") == R"("ab")");
}

TEST_CASE("what does not fit or would never end is refused") {
  CHECK(read<Sale>(R"({"type":"record","name":"A","fields":[]})", "") ==
        "field 'day': the message's schema lacks it; make it a std::optional");
  CHECK(read<std::uint8_t>(R"("int")", "\1") == "-1 does not fit uint8");
  CHECK(read<int>(R"("int")", "\2\2") == "extra bytes follow the value");
  CHECK(read<std::string>(R"("string")", "\1") == "the message ends too early");
  CHECK(read<int>(R"("Other")", "").ends_with("does not define: \"Other\""));
  CHECK(read<int>(std::string(100'000, '[') + std::string(100'000, ']'), "").ends_with("nested too deeply"));
  CHECK(read<Sale>(R"({"type":"record","name":"A","fields":[{"name":"a","type":"A"}]})", "").ends_with("nested too deeply"));
  CHECK(read<std::vector<std::optional<int>>>(R"({"type":"array","items":"null"})", "\xfe\xff\xff\xff\xff\x7f")
            .starts_with("the value has too many"));
}

TEST_CASE("the JSON encoding is read back, and damaged texts of it are read or refused") {
  const FixedSchema derived = plain_avro_schema({.encoding = AvroEncoding::Json});
  const Own own;
  std::string json;
  derived.writer(value_type<Own>())(json, &own);
  CHECK(json == R"({"flag":true,"small":-128,"large":-9223372036854775808,"real":0.5,"at":1000,"list":[{"string":"ü"},null],)"
                R"("map":{"a":0.1},"pairs":[{"_0":4000000000,"_1":[]}]})");
  const auto reader = derived.reader(value_type<Own>(), {});
  Own value{false, 0, 0, 0, {}, {}, {}, {}};
  CHECK_FALSE(reader->read(json, &value));
  CHECK(testing::as_json(value) == testing::as_json(own));

  std::mt19937_64 random(testing::Seeds(1).first);
  int refused = 0;
  for (int round = 0; round < 15'000; ++round) refused += reader->read(testing::damaged(json, 1 + random() % 2, random), &value) ? 1 : 0;
  CHECK(refused > 3'000);
  CHECK(refused < 15'000);
}

TEST_CASE("damaged schemas and messages are read or refused") {
  std::mt19937_64 random(testing::Seeds(1).first);
  const auto damaged = [&](const std::string& bytes, std::uint64_t hits) { return testing::damaged(bytes, hits, random); };
  const std::string own = avro_schema_text(value_type<Own>(), "Own");
  const std::string sale = sale_bytes();
  const std::string own_value = own_bytes();
  int good = 0;
  for (int round = 0; round < 15'000; ++round) {
    good += read<Sale>(damaged(kSale, random() % 2), damaged(sale, random() % 3)).starts_with('{') ? 1 : 0;
    good += read<Own>(damaged(own, random() % 2), damaged(own_value, random() % 3)).starts_with('{') ? 1 : 0;
  }
  CHECK(good > 3'000);
  CHECK(good < 27'000);
}
