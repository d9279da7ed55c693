// Jobs without a cluster, changed through weir::Admin: in the test's own process, and in a program with --admin.
#include <doctest/doctest.h>

#include <atomic>
#include <csignal>

#include <weir/admin/admin.hpp>
#include <weir/dataflow/late_publishing.hpp>
#include <weir/weir.hpp>

#include "support/build_paths.hpp"
#include "support/count_rows.hpp"
#include "support/loopback_port.hpp"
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
      const auto live = options.live<std::int64_t>("mark", {.fallback = "0", .choices = {"0", "7"}});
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

/// A sink that publishes nothing while its server is away.
struct ToServer {
  bool away = false;

  struct Writer final : SinkWriter<std::int64_t> {
    explicit Writer(bool away) : away(away) {}
    void open(OperatorContext& opened) override { context = &opened; }
    void write(Batch<std::int64_t>&) override {}
    void on_complete(CheckpointId) override {
      if (!away) return;
      context->metrics()->show_wait("the server is away");
      still_publishing(*context);
    }
    bool away;
    OperatorContext* context = nullptr;
  };
  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return std::make_unique<Writer>(away);
  }
};

}  // namespace

TEST_CASE("a job in this process is changed while a sink waits for its server, but drops no state") {
  const BuildPipeline code = [](Pipeline& pipeline, const Options& options) {
    const Generate<std::int64_t> numbers{.record = [](std::int64_t n) { return n; }, .records_per_second = 1000};
    pipeline.source("numbers", numbers).sink("out", ToServer{options.get("server") == "wrong"});
  };
  const testing::TemporaryDirectory directory;
  const std::string branch = directory / "branch.jsonl";
  const auto job = Admin::start("waits", code, {.options = {{"server", "wrong"}}});
  CHECK(job->change({.parallelism = 2}).status == "done");
  CHECK(job->change({.attach = {{branch, "numbers"}}}).status == "done");
  CHECK(job->change({.detach = {branch}}).message ==
        "state cannot be dropped while rows are unpublished, and 'out' waits: the server is away");
  CHECK(job->upgrade(code, {.options = {{"server", "right"}}}).status == "done");
  CHECK(job->change({.detach = {branch}}).status == "done");
  job->stop();
}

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
  CHECK_THROWS_WITH(job->change({.options = {{"mark", "8"}}}), "option --mark: '8' is not one of 0, 7");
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

TEST_CASE("new code that fails on probation gives way to the old in this process too, also after a rescale") {
  TwoCounts counts;
  std::atomic<bool> fails = false;
  const BuildPipeline buggy = [&](Pipeline& pipeline, const Options& options) {
    counts.code("second")(pipeline, options);
    pipeline.source("more", Generate<Tally>{.record = [](std::int64_t) { return Tally{}; }, .records_per_second = 1000})
        .filter([&](const Tally&) { return fails ? throw std::runtime_error("a bug") : true; })
        .key_by(&Tally::key)
        .count("new")
        .sink("nowhere", Blackhole{});
  };
  const auto job = Admin::start("counts", counts.code("second"), {.parallelism = 2, .threads = 1});
  const api::ChangeInfo upgraded = job->upgrade(buggy, {.probation_ms = 3'600'000});
  CHECK(upgraded.notes ==
        std::vector<std::string>{"operator 'new' is new and starts without state",
                                 "on probation for 1h: if the job fails within that time, it rolls back to the old code"});
  CHECK(job->change({.parallelism = 3}).status == "done");
  fails = true;
  while (job->changes().size() < 3 || !job->changes().front().ended_ms) counts.run_on();
  const api::ChangeInfo back = job->changes().front();
  CHECK_MESSAGE(back.status == "done", back.message);
  CHECK(back.what.find("a bug") != std::string::npos);
  CHECK(job->change({.parallelism = 1}).status == "done");
  counts.run_on();
  job->stop();
  testing::check_counts(counts.directory / "out.csv", testing::read_counts(counts.directory / "out.csv").rows);
}

TEST_CASE("a job in this process reports its restarts and its failure") {
  std::atomic<int> warnings = 0;
  std::atomic<bool> fails = false;
  std::atomic<bool> has_thrown = false;
  const BuildPipeline code = [&](Pipeline& pipeline, const Options&) {
    pipeline.source("numbers", Generate<std::int64_t>{.record = [](std::int64_t n) { return n; }, .records_per_second = 1000})
        .filter([&](std::int64_t) {
          if (!has_thrown.exchange(true)) throw std::runtime_error("no rates for now");
          if (fails) throw PermanentFailure("no rates at all");
          return true;
        })
        .sink("nowhere", Blackhole{});
  };
  const auto on_warning = [&](const std::string& text) {
    if (text.find("no rates") != std::string::npos) ++warnings;
    warnings.notify_all();
  };
  const auto job = Admin::start("rates", code, {.on_warning = on_warning});
  warnings.wait(0);
  CHECK(job->status().state == Admin::Status::State::Running);
  fails = true;
  CHECK_THROWS_AS(job->wait(), Failure);
  CHECK(warnings >= 2);
  const Admin::Status status = job->status();
  CHECK(status.state == Admin::Status::State::Failed);
  CHECK(status.restarts >= 1);
  CHECK(status.failure.find("no rates at all") != std::string::npos);
}

TEST_CASE("destroying the handle of a job in this process takes a last checkpoint") {
  TwoCounts counts;
  for (int run = 0; run < 2; ++run) {
    const auto job = Admin::start("counts", counts.code("second"), {.state_dir = counts.directory / "state", .checkpoint_interval = 1h});
    counts.run_on();
  }
  const std::int64_t rows = testing::read_counts(counts.directory / "out.csv").rows;
  CHECK(rows >= 2000);  // those that run_on() has waited for
  testing::check_counts(counts.directory / "out.csv", rows);
}

TEST_CASE("a program with --admin takes the commands of weir") {
  const testing::TemporaryDirectory directory;
  const std::string address = "127.0.0.1:" + std::to_string(testing::free_port());
  testing::Process program(
      testing::bin_dir() + "/slow_count",
      {"--count", "1000000000", "--output", directory / "out.csv", "--state-dir", directory / "state", "--admin", address},
      directory / "said");
  while (testing::content_of(directory / "said").find("accepting commands") == std::string::npos) REQUIRE_FALSE(program.wait_for(10ms));
  const auto says = [&](std::vector<std::string> words, const std::string& expected) {
    words.insert(words.end(), {"--node", address});
    REQUIRE(testing::Process(testing::bin_dir() + "/weir", words, directory / "answer").wait_for(60s));
    const std::string answer = testing::content_of(directory / "answer");
    CHECK_MESSAGE(answer.find(expected) != std::string::npos, answer);
  };

  says({"rescale", "slow_count", "5"}, "done");
  says({"set", "slow_count", "say-each=10"}, "done");
  while (testing::content_of(directory / "said").find("saw ") == std::string::npos) REQUIRE_FALSE(program.wait_for(10ms));
  says({"pause", "slow_count"}, "done");
  says({"job", "1"}, "'numbers' is paused");
  says({"rescale", "slow_count", "cuont", "2"}, "did you mean 'count'?");
  says({"job", "1", "--tasks"}, "count");
  says({"job", "1", "--tasks"}, "BACKPRESSURED");
  says({"job", "1", "--json"}, R"("newest_checkpoint":{)");
  says({"nodes", "--json"}, R"("machine":{)");
  says({"job", "1", "--json"}, R"("health":{)");
  says({"stop", "1"}, "not a node");
  says({"upgrade", "1", testing::bundle_dir() + "/slow_count.so"}, "not a node");
  CHECK(Admin::connect("slow_count", {.node = address})->changes().size() == 3);

  program.signal(SIGINT);
  CHECK(program.wait_for(60s) == 0);
  const std::int64_t rows = testing::read_counts(directory / "out.csv").rows;
  CHECK(rows > 0);
  testing::check_counts(directory / "out.csv", rows);
}

TEST_CASE("--admin without a token is refused where other machines would reach it") {
  const testing::TemporaryDirectory directory;
  testing::Process program(
      testing::bin_dir() + "/slow_count",
      {"--count", "1", "--output", directory / "out.csv", "--state-dir", directory / "state", "--admin", "0.0.0.0:7071"},
      directory / "said");
  CHECK(program.wait_for(60s) == 2);
  CHECK(testing::content_of(directory / "said").find("needs a token") != std::string::npos);
}
