// Counts visits by key, 1, 2, 3 …, one row each: the code that visits_next.cpp takes the place of while it runs.
#include <weir/weir.hpp>

#include "poll_interval.hpp"

namespace {

struct CountRow {
  std::int64_t key = 0;
  std::int64_t count = 0;
};
WEIR_RECORD(CountRow, key, count);

struct Visits {
  std::int32_t count = 0;
  std::int32_t noise = 0;
};
WEIR_RECORD(Visits, count, noise);

struct Counting {
  using Out = CountRow;
  weir::Value<Visits> visits;

  void open(weir::KeyedState& state) { visits = state.value<Visits>("visits"); }
  void process(std::int64_t, auto& context) {
    const std::int32_t count = visits.value_or(Visits{}).count + 1;
    visits.set({count, count * 7});
    context.emit({context.key(), count});
  }
};

}  // namespace

WEIR_JOB(visits) {
  weir::Generate<std::int64_t> numbers{.record = [](std::int64_t n) { return n; },
                                       .count = options.number("count"),
                                       .records_per_second = 20'000,
                                       .poll_interval = weir::testing::poll_interval()};
  const auto rows = pipeline.source("numbers", numbers).key_by([](std::int64_t n) { return n % 100; }).process("visits", Counting{});
  rows.key_by(&CountRow::key).count("rows").sink("nowhere", weir::Blackhole{});
  rows.global().sink("file", weir::CsvFile{.path = options.get("output")});
}
