// Operators that go on from the state of other code, or of a job whose input had ended.
#include <doctest/doctest.h>

#include <array>
#include <random>

#include <weir/connectors/collection.hpp>
#include <weir/coordination/lookup_tables.hpp>
#include <weir/operators/operators.hpp>
#include <weir/testing/harness.hpp>
#include <weir/testing/plan_runner.hpp>

#include "support/script.hpp"
#include "support/task_harness.hpp"

namespace weir::testing {
namespace changed_state_test {

using Sale = std::pair<std::string, std::int64_t>;  // a till, and when
using Counted = WindowResult<std::string, std::int64_t>;
using Texts = std::vector<std::string>;

enum class Windows : std::uint8_t { Tumbling, Sliding, Triggered, Sessions };
constexpr std::array kAllWindows{Windows::Tumbling, Windows::Sliding, Windows::Triggered, Windows::Sessions};

/// A sale at 0 is in a window that ends at 10 with each kind, and with Sliding also in one that ends at 20.
WindowStream<Counted, Sale> counted(const Stream<Sale>& sales, Windows kind, Duration lateness) {
  const auto tills = sales.key_by(&Sale::first);
  const WindowOptions options{.allowed_lateness = lateness};
  switch (kind) {
    case Windows::Tumbling: return tills.window(tumbling(10ms), options).count("count");
    case Windows::Sliding: return tills.window(sliding(20ms, 10ms), options).count("count");
    case Windows::Triggered: return tills.window(tumbling(10ms), options).trigger(early_after(1000)).count("count");
    case Windows::Sessions: break;
  }
  return tills.window(session(10ms), options).count("count");
}

struct CountingJob {
  CountingJob(Windows kind, Duration lateness) : windows(counted(sales, kind, lateness)) {}

  /// One of each till.
  void sell(std::int64_t at) const {
    for (char till = 'a'; till <= 'h'; ++till) sales.push({std::string(1, till), at}, EventTime{at});
  }

  Harness harness;
  Harness::Input<Sale> sales = harness.input<Sale>();
  WindowStream<Counted, Sale> windows;
  Harness::Output<Counted> results = harness.output(windows);
  Harness::Output<Sale> late = harness.output(windows.late);
};

TEST_CASE("with less allowed lateness no window fires again") {
  for (const Windows kind : kAllWindows) {
    for (const std::uint32_t parallelism : {1U, 3U}) {
      CAPTURE(kind);
      CountingJob before(kind, 100ms);
      before.sell(0);
      before.harness.advance_watermark(EventTime{30});
      CHECK(before.results.take().size() == (kind == Windows::Sliding ? 16 : 8));

      CountingJob after(kind, 0ms);
      after.harness.restore(before.harness.snapshot(), parallelism);
      after.sell(0);
      after.harness.end();
      CHECK(after.results.take().empty());
      CHECK(after.late.take().size() == 8);
    }
  }
}

TEST_CASE("with more allowed lateness a window that was dropped stays closed, also after the next restore") {
  for (const Windows kind : kAllWindows) {
    CAPTURE(kind);
    CountingJob before(kind, 0ms);
    before.sell(0);
    before.sell(40);
    before.harness.advance_watermark(EventTime{30});

    CountingJob after(kind, 100ms);
    after.harness.restore(before.harness.snapshot(), 3);
    after.harness.advance_watermark(EventTime{70});
    after.harness.restore(after.harness.snapshot(), 2);
    after.sell(0);
    CHECK(after.results.take().empty());
    CHECK(after.late.take().size() == 8);
    after.sell(40);
    const std::vector<Counted> again = after.results.take();
    CHECK(again.size() == (kind == Windows::Sliding ? 16 : 8));
    CHECK(std::ranges::all_of(again, [](const Counted& window) { return window.value == 2; }));
  }
}

TEST_CASE("a straggler fires only those of its sliding windows again that were not dropped") {
  CountingJob before(Windows::Sliding, 0ms);
  before.sell(0);
  before.sell(10);
  before.harness.advance_watermark(EventTime{19});
  CountingJob after(Windows::Sliding, 100ms);
  after.harness.restore(before.harness.snapshot());
  after.harness.advance_watermark(EventTime{29});
  (void)after.results.take();
  after.sales.push({"a", 10}, EventTime{10});
  CHECK(after.results.take() == std::vector<Counted>{{"a", {10}, {30}, 2}});
}

TEST_CASE("lateness may go between any two keys of a window that fires") {
  const auto counts = [](Duration lateness) {
    return operator_of<Sale>([=](const auto& sales) { return counted(sales, Windows::Tumbling, lateness); });
  };
  Rows<Sale> sales;
  for (int till = 0; till < 1000; ++till) sales.push_back({{std::to_string(till), 0}, 0});
  TaskHarness before(counts(100ms), {.credit = 2, .batch_records = 64});
  before.push(sales);
  before.watermark(9);
  const std::size_t fired = before.take<Counted>().size();
  REQUIRE(fired < sales.size());
  before.deliver(0, Barrier{1, 0, Barrier::Mode::Overtaking});
  const auto snapshot = before.take_stored(1);
  REQUIRE(snapshot);
  std::size_t in_flight = 0;
  for (const Snapshot::Part& part : snapshot->parts) in_flight += part.chunk.kind == ChunkKind::InFlight ? part.chunk.block.rows : 0;
  TaskHarness after(counts(0ms), {}, {&*snapshot});
  after.run();
  CHECK(fired + in_flight + after.take<Counted>().size() == sales.size());
}

struct JoiningJob {
  JoiningJob(Duration upper, JoinKind kind)
      : results(harness.output(
            left.key_by(&Sale::first)
                .interval_join("join", right.key_by(&Sale::first), {.upper = upper}, kind, [](const Sale* one, const Sale* other) {
                  return one->first + (other != nullptr ? " joined" : " alone");
                }))) {}

  Harness harness;
  Harness::Input<Sale> left = harness.input<Sale>();
  Harness::Input<Sale> right = harness.input<Sale>();
  Harness::Output<std::string> results;
};

TEST_CASE("other bounds of an interval join yield no record twice and none behind the watermark") {
  using Row = std::pair<std::string, EventTime>;
  JoiningJob before(20ms, JoinKind::Left);
  before.left.push({"gone", 0}, EventTime{0});
  before.left.push({"kept", 15}, EventTime{15});
  before.harness.advance_watermark(EventTime{30});
  CHECK(before.results.take() == Texts{"gone alone"});
  SUBCASE("wider") {
    JoiningJob after(100ms, JoinKind::Left);
    after.harness.restore(before.harness.snapshot(), 3);
    after.harness.restore(after.harness.snapshot(), 2);
    for (const char* key : {"gone", "kept"}) after.right.push({key, 60}, EventTime{60});
    after.harness.end();
    CHECK(after.results.take() == Texts{"kept joined"});
  }
  SUBCASE("narrower") {
    JoiningJob after(5ms, JoinKind::Left);
    after.harness.restore(before.harness.snapshot(), 3);
    after.harness.end();
    CHECK(after.results.take_timed() == std::vector<Row>{{"kept alone", EventTime{31}}});
  }
}

TEST_CASE("an inner interval join does not become an outer one") {
  JoiningJob before(20ms, JoinKind::Inner);
  before.left.push({"a", 0}, EventTime{0});
  JoiningJob after(20ms, JoinKind::Left);
  CHECK_THROWS_WITH_AS(after.harness.restore(before.harness.snapshot()), doctest::Contains("'join' has become an outer join"), Failure);
}

/// Runs a job to its end, and returns its last checkpoint.
std::unique_ptr<StoredJob> run_from(StoredJob* stored, Pipeline& pipeline, const PlanOptions& options) {
  if (stored != nullptr) renew_tables(Plan::make(pipeline.graph(), options), *stored);
  PlanRunner job(pipeline.graph(), options, 1, stored);
  job.run();
  REQUIRE(job.finished());
  job.trigger(Barrier::Mode::Savepoint);
  job.run();
  return job.take_checkpoint();
}

Stream<Sale> sales_between(Pipeline& pipeline, const std::string& name, std::int64_t from, std::int64_t until) {
  std::vector<Sale> sales;
  for (std::int64_t at = from; at < until; ++at) {
    for (const char* till : {"a", "b", "c", "d"}) sales.emplace_back(till, at);
  }
  return pipeline.source(name, collection(sales))
      .event_time([](const Sale& sale) { return EventTime{sale.second}; }, {.out_of_orderness = 3ms});
}

TEST_CASE("event time goes on in a job that continues one whose input had ended") {
  for (const Windows kind : {Windows::Tumbling, Windows::Sliding, Windows::Triggered}) {
    for (const bool keeps_open : {false, true}) {
      CAPTURE(kind);
      CAPTURE(keeps_open);
      Pipeline whole("job");
      const auto expected = receive(counted(sales_between(whole, "all", 0, 100), kind, 0ms), "out");
      run_from(nullptr, whole, {});

      Pipeline history("job");
      if (keeps_open) history.keep_windows_open();
      receive(counted(sales_between(history, "history", 0, 45), kind, 0ms), "out");
      const auto saved = run_from(nullptr, history, {.parallelism = 2});
      Pipeline live("job");
      const auto windows = counted(sales_between(live, "live", 45, 100), kind, 0ms);
      const auto all = receive(windows, "out");
      const auto late = receive(windows.late, "late");
      run_from(saved.get(), live, {.parallelism = 3, .drop_state = {"history"}});

      // Otherwise the windows that were open at 45 have fired with what they had.
      for (Counted& window : expected->records) {
        if (!keeps_open && window.start.ms < 45 && window.end.ms > 45) window.value = 45 - window.start.ms;
      }
      std::ranges::sort(expected->records);
      std::ranges::sort(all->records);
      CHECK(all->records == expected->records);
      CHECK(late->records.size() == (keeps_open ? 0 : 4 * 5));
    }
  }
}

/// Sales of a source that is named for the run, priced by two lookups that share a list.
std::shared_ptr<Received<Sale>> priced(Pipeline& pipeline, const std::string& run, const std::vector<Sale>& prices, bool prints_list) {
  const auto list = pipeline.source("list", collection(prices));
  if (prints_list) receive(list, "printed");
  const auto add = [](const Sale& sale, const Sale* price) {
    return Sale{sale.first, sale.second + (price != nullptr ? price->second : 0)};
  };
  const auto sales = pipeline.source(run, collection(std::vector<Sale>{{"a", 0}}));
  const auto summed = list.key_by(&Sale::first).reduce("sum", [](const Sale& one, const Sale& other) {
    return Sale{one.first, one.second + other.second};
  });
  const auto by_list = sales.lookup_left("price", list, &Sale::first, &Sale::first, add);
  return receive(by_list.merge(sales.lookup_left("tax", summed, &Sale::first, &Sale::first, add)), run + " out");
}

TEST_CASE("a job that continues another one reads the tables of its lookups anew") {
  for (const std::uint32_t parallelism : {1U, 3U}) {
    for (const std::int64_t price : {11, 0}) {
      Pipeline may("job");
      priced(may, "may", {{"a", 10}}, false);
      const auto saved = run_from(nullptr, may, {.parallelism = 2});
      Pipeline june("job");
      const auto sales = priced(june, "june", price == 0 ? std::vector<Sale>() : std::vector<Sale>{{"a", price}}, false);
      run_from(saved.get(), june, {.parallelism = parallelism, .drop_state = {"may", "may out"}});
      CHECK(sales->records == std::vector<Sale>{{"a", price}, {"a", price}});
    }
  }
}

TEST_CASE("a table whose rows also go elsewhere is read anew only on request, and other rows for it are refused") {
  Pipeline may("job");
  priced(may, "may", {{"a", 10}}, true);
  const auto saved = run_from(nullptr, may, {});
  CHECK(lookup_tables(may.graph(), {}).kept.begin()->second.why == "'printed' would get the records of 'list' again");
  Pipeline june("job");
  const auto sales = priced(june, "june", {{"a", 11}}, true);
  SUBCASE("unasked") {
    june.graph().nodes.front().make = [] {
      return std::make_unique<ReadSplits>(collection(std::vector<Sale>{{"b", 1}, {"a", 11}}, 2).make());
    };
    CHECK_THROWS_WITH_AS(run_from(saved.get(), june, {.drop_state = {"may", "may out"}}), doctest::Contains("/rows'"), PermanentFailure);
  }
  SUBCASE("asked") {
    run_from(saved.get(), june, {.drop_state = {"may", "may out", "price/rows"}});
    CHECK(sales->records == std::vector<Sale>{{"a", 11}, {"a", 11}});
  }
}

/// Tells when a till has been silent for 10 ms.
struct Silence {
  using Out = Sale;
  Value<std::int64_t> due;
  void open(KeyedState& state) { due = state.value<std::int64_t>("due"); }
  void process(const Sale& sale, auto& context) {
    if (due) context.timers().cancel(EventTime{*due});
    due.set(sale.second + 10);
    context.timers().at(EventTime{*due});
  }
  void on_timer(const Timer& timer, auto& context) { context.emit(Sale{context.key(), timer.ms}); }
};

TEST_CASE("timers fire between the records of a sorted stream, whatever the watermarks and restores") {
  std::mt19937_64 random(1);  // NOLINT(bugprone-random-generator-seed): the test is to replay
  std::vector<Sale> sales, expected;
  for (const char* till : {"a", "b", "c", "d", "e"}) {
    for (std::int64_t at = 0; at < 2000;) {
      sales.emplace_back(till, at);
      const auto gap = static_cast<std::int64_t>(random() % 20);
      if (gap > 10 || at + gap >= 2000) expected.emplace_back(till, at + 10);
      at += gap;
    }
  }
  std::ranges::sort(expected);
  for (const std::uint32_t parallelism : {1U, 3U}) {
    std::ranges::shuffle(sales, random);
    Harness job(parallelism);
    const auto input = job.input<Sale>();
    const auto alarms = job.output(input.key_by(&Sale::first).sorted("order", {.parallelism = 2}).process("silence", Silence{}));
    for (const Sale& sale : sales) input.push(sale, EventTime{sale.second});
    job.advance_watermark(EventTime{700});
    std::vector<Sale> found = alarms.take();
    job.restore(job.snapshot(), 4 - parallelism);
    job.end();
    std::ranges::copy(alarms.take(), std::back_inserter(found));
    std::ranges::sort(found);
    CHECK(found == expected);
  }
}

}  // namespace changed_state_test
}  // namespace weir::testing
