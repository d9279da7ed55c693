// A job in the test's own process, changed through weir::Admin.
#include <doctest/doctest.h>

#include <atomic>

#include <weir/admin/admin.hpp>
#include <weir/weir.hpp>

#include "support/count_rows.hpp"
#include "support/temporary_directory.hpp"

using namespace weir;

namespace {

struct Tally {
  std::int64_t key = 0;
  std::int64_t count = 0;
};
WEIR_RECORD(Tally, key, count);

/// Counts by key, and how often it is opened.
struct Tallying {
  using Out = Tally;
  std::atomic<int>* opened;
  Value<std::int64_t> count = {};

  void open(KeyedState& state) {
    ++*opened;
    count = state.value<std::int64_t>("count");
  }
  void process(const Tally&, auto& context) {
    count.set(count.value_or(0) + 1);
    context.emit({context.key(), *count});
  }
};

struct TwoCounts {
  testing::TemporaryDirectory directory;
  std::atomic<int> first_opened = 0;
  std::atomic<int> second_opened = 0;
  std::atomic<std::int64_t> seen = 0;
  std::atomic<std::int64_t> mark = 0;

  BuildPipeline code(const std::string& second) {
    return [this, second](Pipeline& pipeline, const Options& options) {
      const auto live = options.live<std::int64_t>("mark", {.fallback = "0"});
      const Generate<Tally> numbers{.record = [](std::int64_t n) { return Tally{n % 100, 0}; }, .records_per_second = 20'000, .splits = 4};
      pipeline.source("numbers", numbers)
          .key_by(&Tally::key)
          .process("first", Tallying{&first_opened})
          .filter([this, live](const Tally&) { return mark = live(), ++seen, seen.notify_all(), true; })
          .key_by(&Tally::key)
          .process(second, Tallying{&second_opened})
          .global()
          .sink("file", CsvFile{.path = directory / "out.csv"});
    };
  }

  void run_on() {
    for (std::int64_t now = seen, until = now + 1000; now < until; now = seen) seen.wait(now);
  }
};

}  // namespace

TEST_CASE("a job in this process is rescaled and upgraded, and tasks that are not concerned stay what they are") {
  TwoCounts counts;
  const auto job = Admin::start("counts", counts.code("second"), {.parallelism = 2, .threads = 1});
  counts.run_on();
  const api::ChangeInfo more = job->change({.operators = {{"second", 5}}});
  CHECK_MESSAGE(more.status == "done", more.message);
  CHECK(more.moved_bytes > 0);
  CHECK(counts.first_opened == 2);
  CHECK(counts.second_opened == 2 + 5);

  job->change({.options = {{"mark", "7"}}});
  counts.run_on();
  CHECK(counts.mark == 7);
  CHECK(job->change({.parallelism = 3}).status == "done");
  CHECK_THROWS_WITH(job->change({.operators = {{"secnod", 1}}}), doctest::Contains("did you mean 'second'?"));

  const api::ChangeInfo renamed = job->upgrade(counts.code("other"), {});
  CHECK(renamed.status == "undone");
  CHECK(renamed.message.starts_with("the checkpoint has state of an operator 'second' that the job lacks"));
  counts.run_on();
  CHECK(job->upgrade(counts.code("second"), {}).status == "done");
  counts.run_on();
  CHECK(job->changes().size() == 5);

  job->change({.pause = {"numbers"}});
  CHECK(job->change({.parallelism = 1}).status == "done");
  job->stop();
  testing::check_counts(counts.directory / "out.csv", counts.seen);  // and no record was processed twice
  CHECK_THROWS_WITH(job->change({.parallelism = 2}), "job 'counts' has ended");
}
