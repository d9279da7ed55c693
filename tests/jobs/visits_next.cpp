// What comes after visits.cpp: of the state "visits" a field is wider, one is gone and one is new; an operator is gone and another is new.
// With --wrong it reads the state as something that it cannot be.
#include <weir/weir.hpp>

#include "poll_interval.hpp"

namespace {

struct CountRow {
  std::int64_t key = 0;
  std::int64_t count = 0;
};
WEIR_RECORD(CountRow, key, count);

struct Visits {
  std::int64_t count = 0;
  std::string last;
};
WEIR_RECORD(Visits, count, last);

struct Counting {
  using Out = CountRow;
  weir::Value<Visits> visits;

  void open(weir::KeyedState& state) { visits = state.value<Visits>("visits"); }
  void process(std::int64_t number, auto& context) {
    const std::int64_t count = visits.value_or(Visits{}).count + 1;
    visits.set({count, std::to_string(number)});
    context.emit({context.key(), count});
  }
};

struct WrongVisits {
  std::vector<std::string> count;
};
WEIR_RECORD(WrongVisits, count);

struct WrongCounting {
  using Out = CountRow;
  weir::Value<WrongVisits> visits;

  void open(weir::KeyedState& state) { visits = state.value<WrongVisits>("visits"); }
  void process(std::int64_t, auto& context) { context.emit({context.key(), 0}); }
};

}  // namespace

WEIR_JOB(visits_next) {
  weir::Generate<std::int64_t> numbers{.record = [](std::int64_t n) { return n; },
                                       .count = options.number("count"),
                                       .records_per_second = 20'000,
                                       .poll_interval = weir::testing::poll_interval()};
  const auto by_key = pipeline.source("numbers", numbers).key_by([](std::int64_t n) { return n % 100; });
  const auto write = [&](const weir::Stream<CountRow>& rows) {
    const auto one_row = [](const CountRow& row) { return row.key * 1'000'000'000 + row.count; };
    rows.key_by(one_row).distinct("once").global().sink("file", weir::CsvFile{.path = options.get("output")});
  };
  if (options.flag("wrong")) write(by_key.process("visits", WrongCounting{}));
  else write(by_key.process("visits", Counting{}));
}
