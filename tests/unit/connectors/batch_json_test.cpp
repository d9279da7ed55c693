#include <doctest/doctest.h>

#include <weir/connectors/batch_json.hpp>
#include <weir/connectors/json_writing.hpp>

using namespace weir;

namespace {

struct Mixed {
  std::string text;
  std::optional<std::pair<std::int8_t, float>> maybe;
  std::vector<std::vector<std::uint64_t>> lists;
  std::map<std::string, bool> by_text;
  std::map<std::int32_t, std::string> by_number;
  EventTime at;
  Duration took{0};
};
WEIR_RECORD(Mixed, text, maybe, lists, by_text, by_number, at, took);

}  // namespace

TEST_CASE("records whose type is not known become the JSON that a sink writes of them") {
  const Mixed full{"a \"b\"\n\xff",      {{-3, 0.5F}}, {{}, {1, ~0ULL}}, {{"x", true}, {"y", false}},
                   {{-1, "z"}, {2, ""}}, {86'400'000}, Duration(-5)};
  Batch<Mixed> batch;
  std::vector<std::string> expected;
  for (const Mixed& record : {full, Mixed{}, full}) {
    batch.push(record, {});
    detail::append_json(expected.emplace_back(), record, TimeStyle::Iso);
  }
  CHECK(json_of_batch(batch, 10) == expected);
  CHECK(json_of_batch(batch, 1) == std::vector{expected.front()});
}
