// Variants as the keys and the state of a job.
#include <doctest/doctest.h>

#include <algorithm>
#include <limits>
#include <string>
#include <variant>
#include <vector>

#include <weir/record/variant.hpp>
#include <weir/weir.hpp>

using namespace weir;

namespace variant_keys_test {

struct Label : std::variant<std::monostate, Text, double> {
  using variant::variant;
};
WEIR_VARIANT(Label, word, number);

/// How often a label came, if it is the same as that before it.
struct Repeats {
  using Out = std::int64_t;
  Value<Label> last;
  Value<std::int64_t> count;

  void open(KeyedState& state) {
    last = state.value<Label>("last");
    count = state.value<std::int64_t>("count");
  }
  void process(const Label& label, auto& context) {
    count.set(last && keys_equal(*last, label) ? *count + 1 : 1);
    last.set(label);
    context.emit(*count);
  }
};

}  // namespace variant_keys_test

TEST_CASE("variants are keys by their alternative and its value, and all NaNs are one") {
  using namespace variant_keys_test;
  const double nan = std::numeric_limits<double>::quiet_NaN();
  const Text word = "a word of some length";
  Pipeline pipeline("labels");
  const auto labels = pipeline.source("labels", collection<Label>({word, 0.0, {}, nan, word, -nan, Text(), word}));
  const auto repeats = collect(labels.key_by([](const Label& label) { return label; }).process("repeats", Repeats{}));
  pipeline.run({.parallelism = 3});
  std::vector<std::int64_t> counts = repeats.records();
  std::ranges::sort(counts);
  CHECK(counts == std::vector<std::int64_t>{1, 1, 1, 1, 1, 2, 2, 3});
}

TEST_CASE("a variant that holds nothing joins nothing") {
  using namespace variant_keys_test;
  CHECK(joins_nothing(Label{}));
  CHECK(joins_nothing(Label{std::numeric_limits<double>::quiet_NaN()}));
  CHECK_FALSE(joins_nothing(Label{0.0}));
}
