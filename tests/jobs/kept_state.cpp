// State of several kinds, of which rows come only at the end of the input: so they are the same wherever the job was stopped and continued.
//
// tests/compat/make runs it to keep the state of a release. Stored state of 0.1.0 is of the job without --joins.
#include <weir/weir.hpp>

namespace {

constexpr std::int64_t kSales = 20'000;  // one each millisecond

struct Sale {
  std::int64_t shop = 0;
  std::int64_t cents = 0;
  std::string article;
  weir::EventTime at;
};
WEIR_RECORD(Sale, shop, cents, article, at);

struct Line {
  std::string what;
  std::int64_t shop = 0;
  std::int64_t number = 0;
};
WEIR_RECORD(Line, what, shop, number);

Sale sale(std::int64_t n) { return {n * 7 % 50, n * n % 1009, "article " + std::to_string(n % 13) + " of the spring catalogue", {n}}; }

/// A shop's book, closed when the last sale is over.
struct Book {
  using Out = Line;
  weir::Value<std::int64_t> total;
  weir::List<std::int64_t> large;
  weir::Map<std::string, std::int64_t> articles;

  void open(weir::KeyedState& state) {
    total = state.value<std::int64_t>("total");
    large = state.list<std::int64_t>("large");
    articles = state.map<std::string, std::int64_t>("articles");
  }
  void process(const Sale& sale, auto& context) {
    if (!total) context.timers().at(weir::EventTime{kSales});
    total.set(total.value_or(0) + sale.cents);
    if (sale.cents > 1000) large.add(sale.cents);
    articles.edit(sale.article) += 1;
  }
  void on_timer(const weir::Timer&, auto& context) {
    context.emit({"total", context.key(), *total});
    large.for_each([&](std::int64_t cents) { context.emit({"large", context.key(), cents}); });
    articles.for_each([&](const std::string& article, std::int64_t count) { context.emit({article, context.key(), count}); });
  }
};

/// For each shop, the sales of its one session, and how many pairs of a cheap sale and a large one lie within two seconds.
weir::Stream<Line> pairs_and_sessions(const weir::Stream<Sale>& sales) {
  using namespace std::chrono_literals;
  const auto cheap = sales.filter([](const Sale& one) { return one.cents < 30; }).key_by(&Sale::shop);
  const auto large = sales.filter([](const Sale& one) { return one.cents > 950; }).key_by(&Sale::shop);
  const auto shop_of_pair = [](const Sale& one, const Sale&) { return Line{"pair", one.shop, 1}; };
  const auto pairs = cheap.interval_join("near", large, {.lower = -2s, .upper = 2s}, weir::JoinKind::Inner, shop_of_pair);
  const auto pair_counts = pairs.key_by(&Line::shop).window(weir::tumbling(1h)).count("pairs").map([](const auto& row) {
    return Line{"pairs", row.key, row.value};
  });
  return pair_counts.merge(sales.key_by(&Sale::shop).window(weir::session(1min)).count("sessions").map([](const auto& row) {
    return Line{"session", row.key, row.value};
  }));
}

}  // namespace

WEIR_JOB(kept_state) {
  weir::Generate<Sale> sales{.record = sale, .count = kSales, .records_per_second = options.real("rate", {.fallback = "0"})};
  const auto timed = pipeline.source("sales", sales).event_time(&Sale::at, {.out_of_orderness = 5s});
  const auto by_shop = timed.key_by(&Sale::shop);
  const auto counts = by_shop.window(weir::sliding(1h, 30min)).count("count").map([](const auto& row) {
    return Line{"count", row.key, row.value};
  });
  weir::Stream<Line> lines = by_shop.process("book", Book{}).merge(counts);
  if (options.flag("joins", "also join the sales with each other, and count sessions")) lines = lines.merge(pairs_and_sessions(timed));
  lines.sink("rows", weir::CsvFile{.path = options.get("output")});
}
