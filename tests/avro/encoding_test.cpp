// Avro's encoding, compared with Apache's own library.
#include <doctest/doctest.h>

#include <random>

#include <weir/avro/avro_reading.hpp>
#include <weir/avro/avro_writing.hpp>
#include <weir/connectors/json_writing.hpp>

#include "registry/bodies.hpp"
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
  testing::Process python("/usr/bin/python3", {testing::source_dir() + "/tests/avro/reference.py", schema, value}, directory / "out");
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

TEST_CASE("what does not fit or would never end is refused") {
  CHECK(read<Sale>(R"({"type":"record","name":"A","fields":[]})", "") ==
        "field 'day': the message's schema lacks it; make it a std::optional");
  CHECK(read<std::uint8_t>(R"("int")", "\1") == "-1 does not fit uint8");
  CHECK(read<int>(R"("int")", "\2\2") == "bytes follow behind the value");
  CHECK(read<std::string>(R"("string")", "\1") == "the message ends too early");
  CHECK(read<int>(R"("Other")", "").ends_with("does not define: \"Other\""));
  CHECK(read<int>(std::string(100'000, '[') + std::string(100'000, ']'), "").ends_with("nested too deeply"));
  CHECK(read<Sale>(R"({"type":"record","name":"A","fields":[{"name":"a","type":"A"}]})", "").ends_with("nested too deeply"));
  CHECK(read<std::vector<std::optional<int>>>(R"({"type":"array","items":"null"})", "\xfe\xff\xff\xff\xff\x7f")
            .starts_with("the value has too many"));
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
