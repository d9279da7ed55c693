// For overload_bench.py: a job with a step that sleeps for each record, and beside it a pipeline that shares nothing with it.
//
// Each key's rows in rows.csv count 1, 2, 3 and so on; waits.csv has how long each record of the other pipeline waited.
#include <thread>

#include <weir/weir.hpp>

struct Step {
  std::int64_t key = 0;
  std::int64_t count = 0;
};
WEIR_RECORD(Step, key, count);

struct Wait {
  std::int64_t due_us = 0;  // since 1970
  std::int64_t waited_us = 0;
};
WEIR_RECORD(Wait, due_us, waited_us);

namespace {

constexpr std::int64_t kKeys = 1200;
constexpr std::int64_t kItems = 20;  // of a record, by the flat_map

weir::Stream<Step> counted(const weir::Stream<std::int64_t>& numbers, const std::string& behind) {
  const auto key = [](std::int64_t n) { return n % kKeys; };
  if (behind == "window") {
    return numbers.event_time([](std::int64_t n) { return weir::EventTime{n}; }, {})
        .key_by(key)
        .window(weir::tumbling(weir::Duration(kKeys)))
        .count("count")
        .map([](const auto& window) { return Step{window.key, window.end.ms / kKeys}; });
  }
  auto counts = numbers.key_by(key).count("count").map([](const auto& row) { return Step{row.key, row.value}; });
  if (behind == "count") return counts;
  return counts.flat_map<Step>([](const Step& step, auto&& out) {
    for (std::int64_t item = 1; item <= kItems; ++item) out(Step{step.key, (step.count - 1) * kItems + item});
  });
}

Wait arrived(const Wait& wait) {
  return {wait.due_us, std::chrono::system_clock::now().time_since_epoch() / std::chrono::microseconds(1) - wait.due_us};
}

}  // namespace

WEIR_JOB(overloaded) {
  const std::string output = options.get("output");
  const auto cost = options.live<std::int64_t>("cost-us", {.help = "of a record in the slow step", .fallback = "10000"});
  const auto behind = options.get("behind", {.fallback = "count", .choices = {"count", "flat_map", "window"}});
  const auto joined =
      options.get("joined", {.help = "how the slow step gets its records", .fallback = "keyed", .choices = {"keyed", "fused"}});
  const weir::ProcessingTime start{options.number("start", {.help = "when the first record is due, in ms since 1970"})};

  weir::Generate<std::int64_t> numbers;
  numbers.record = [](std::int64_t n) { return n; };
  numbers.records_per_second = options.real("rate", {.fallback = "2000"});
  numbers.splits = 12;
  numbers.first_due = start;
  auto steps = counted(pipeline.source("numbers", numbers), behind);
  if (joined == "keyed") steps = steps.key_by(&Step::key).stream();
  const auto slow = [cost](Step step) {
    if (cost() > 0) std::this_thread::sleep_for(std::chrono::microseconds(cost()));
    return step;
  };
  steps.map(slow, {.name = "slow"}).global().sink("rows", weir::CsvFile{.path = output + "/rows.csv"});

  weir::Generate<Wait> beats;
  beats.scheduled_record = [](std::int64_t, std::chrono::nanoseconds due) { return Wait{due / std::chrono::microseconds(1)}; };
  beats.records_per_second = 100;
  beats.first_due = start;
  pipeline.source("beats", beats, {.parallelism = 1})
      .rebalance()
      .map(arrived, {.name = "wait", .parallelism = 2})
      .sink("waits", weir::CsvFile{.path = output + "/waits.csv"});
}
