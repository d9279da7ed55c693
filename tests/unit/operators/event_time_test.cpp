// Event times, watermarks and what holds them, per split and per task.
#include <weir/operators/event_time.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <numeric>

#include <weir/dataflow/checkpoint_request.hpp>
#include <weir/operators/operators.hpp>
#include <weir/testing/plan_runner.hpp>
#include "support/script.hpp"
#include "support/task_harness.hpp"

namespace weir::testing {
namespace {

using namespace std::chrono_literals;

/// Splits of records that are their own event times, as far as the test lets them through. Shared by the test and all tasks.
struct Shelves {
  struct Split {
    std::vector<std::int64_t> times;
    std::size_t available = 0;
    bool ends = true;
    bool away = false;        // it cannot be read
    bool starts_now = false;  // its reader wants its position stored first
  };
  std::map<std::string, Split> splits;
  bool watched = false;            // new splits may turn up
  std::size_t side_by_side = 100;  // that may be open in a task
  bool can_pause = false;
  std::size_t open = 0;
  std::size_t most_open = 0;
  std::vector<std::int64_t> read;  // in order

  void add(const std::string& name, std::vector<std::int64_t> times) {
    Split& split = splits[name];
    split.times.insert(split.times.end(), times.begin(), times.end());
    split.available = split.times.size();
  }
  std::int64_t greatest_read() const { return *std::max_element(read.begin(), read.end()); }
};

/// Reads one record at a time, all splits side by side.
struct FromShelves {
  using Record = std::int64_t;
  std::shared_ptr<Shelves> shelves;
  std::unique_ptr<Source<std::int64_t>> make() const;
};

class ShelfReader final : public SplitReader<std::int64_t> {
 public:
  ShelfReader(Shelves& shelves, Shelves::Split& split, std::int64_t next) : shelves_(shelves), split_(split), next_(next) {
    shelves.most_open = std::max(shelves.most_open, ++shelves.open);
  }
  ~ShelfReader() override { --shelves_.open; }
  ReadResult read(Batch<std::int64_t>& batch, std::size_t) override {
    if (split_.away) return ReadResult::cannot_read();
    if (std::exchange(split_.starts_now, false)) return ReadResult::store_position();
    if (next_ == static_cast<std::int64_t>(split_.available)) {
      return split_.ends && split_.available == split_.times.size() ? ReadResult::end() : ReadResult{ReadResult::State::Wait, {}};
    }
    batch.records.push_back(split_.times[static_cast<std::size_t>(next_++)]);
    shelves_.read.push_back(batch.records.back());
    return ReadResult::more();
  }
  SplitPosition position() const override { return {next_, next_}; }

 private:
  Shelves& shelves_;
  Shelves::Split& split_;
  std::int64_t next_;
};

class ShelfSource final : public Source<std::int64_t> {
 public:
  explicit ShelfSource(std::shared_ptr<Shelves> shelves) : shelves_(std::move(shelves)) {}
  std::vector<std::string> discover() override {
    std::vector<std::string> names;
    for (const auto& [name, split] : shelves_->splits) names.push_back(name);
    return names;
  }
  std::unique_ptr<SplitReader<std::int64_t>> open(const std::string& split, const SplitPosition& from, OperatorContext&) override {
    return std::make_unique<ShelfReader>(*shelves_, shelves_->splits.at(split), from.offset);
  }
  std::optional<Duration> rediscover() const override { return shelves_->watched ? std::optional<Duration>(Duration(1h)) : std::nullopt; }
  std::size_t concurrent_splits() const override { return shelves_->side_by_side; }
  bool can_pause() const override { return shelves_->can_pause; }

 private:
  std::shared_ptr<Shelves> shelves_;
};

std::unique_ptr<Source<std::int64_t>> FromShelves::make() const { return std::make_unique<ShelfSource>(shelves); }

EventTime its_time(std::int64_t record) { return EventTime{record}; }

/// shelves -> event_time, with `parallelism` tasks, then one task that receives everything.
JobGraph job_on(const std::shared_ptr<Shelves>& shelves, const EventTimeOptions& options, std::uint32_t parallelism = 1) {
  Pipeline pipeline("job");
  receive(pipeline.source("shelves", FromShelves{shelves}, {.parallelism = parallelism}).event_time(its_time, options).global(), "all");
  return pipeline.graph();
}

OperatorFactory assign(const EventTimeOptions& options) {
  return operator_of<std::int64_t>([&](auto numbers) { return numbers.event_time(its_time, options); });
}

TEST_CASE("the watermark is the greatest time less the bound and a millisecond, and cuts a batch before a late record") {
  TaskHarness task(assign({.out_of_orderness = 10ms}));
  task.push<std::int64_t>({{100}, {95}, {120}, {105}});
  CHECK(task.take_log<std::int64_t>() == std::vector<std::string>{"100@100", "95@95", "120@120", "watermark 109", "105@105"});
}

TEST_CASE("the least time there is, which stands for none, is refused as a record's, wherever it comes") {
  const std::int64_t least = EventTime::min().ms;
  for (const Rows<std::int64_t>& records : {rows<std::int64_t>({{least}}), rows<std::int64_t>({{100}, {least}}), rows<std::int64_t>({{least + 1}, {least}})}) {
    TaskHarness task(assign({.out_of_orderness = 10ms}));
    CHECK_THROWS_WITH_AS(task.push(records),
                         "a record's event time is out of range: the least is -9223372036854775807 ms, found -9223372036854775808", Failure);
  }
  TaskHarness task(assign({.out_of_orderness = 10ms}));
  task.push<std::int64_t>({{least + 1}, {100}});
  CHECK(task.take<std::int64_t>().size() == 2);
}

TEST_CASE("the slowest split holds the watermark, and is named") {
  const auto shelves = std::make_shared<Shelves>();
  shelves->add("fast", {10, 20, 30, 40, 50});
  shelves->add("slow", {5, 6, 40});
  shelves->splits["slow"].available = 2;
  shelves->splits["fast"].ends = false;
  PlanRunner job(job_on(shelves, {}), {.parallelism = 1}, 1);
  job.run();
  CHECK(job.task(0).watermark() == EventTime{5});
  CHECK(job.task(0).watermark_holder() == "split slow");
  shelves->splits["slow"].available = 3;
  job.wake_all();
  job.run();
  CHECK(job.task(0).watermark() == EventTime{49});  // slow has ended
  CHECK(job.task(0).watermark_holder() == "split fast");
}

TEST_CASE("a split further ahead than the drift allows waits for the slowest one") {
  const auto shelves = std::make_shared<Shelves>();
  shelves->add("fast", {10, 20, 30, 40, 50, 60, 70, 80, 90, 100});
  shelves->add("slow", {1, 2, 60, 61});
  shelves->splits["slow"].available = 2;
  PlanRunner job(job_on(shelves, {.max_drift = 25ms}), {.parallelism = 1}, 1);
  job.run();
  CHECK(shelves->greatest_read() == 30);  // the first one whose watermark is more than 25 ms ahead
  shelves->splits["slow"].available = 3;
  job.wake_all();
  job.run();
  CHECK(shelves->greatest_read() == 90);
  shelves->splits["slow"].available = 4;
  job.wake_all();
  job.run();
  CHECK(shelves->read.size() == 14);  // a split that has ended holds nobody
  CHECK(job.finished());
}

TEST_CASE("a split without a record holds the others, until it is idle") {
  const auto shelves = std::make_shared<Shelves>();
  shelves->add("fast", {10, 20, 30, 40});
  shelves->splits["silent"].ends = false;
  PlanRunner waits(job_on(shelves, {.max_drift = 25ms}), {.parallelism = 1}, 1);
  waits.run();
  CHECK(shelves->read == std::vector<std::int64_t>{10});
  CHECK(waits.task(0).watermark() == EventTime::min());

  shelves->read.clear();
  PlanRunner job(job_on(shelves, {.idle_after = 1s, .max_drift = 25ms}), {.parallelism = 1}, 1);
  job.run([&] { return shelves->read.size() == 4; });
  CHECK(shelves->read == std::vector<std::int64_t>{10, 20, 30, 40});
}

TEST_CASE("a split that waits for others is not idle") {
  const auto shelves = std::make_shared<Shelves>();
  shelves->add("fast", {1000, 2000, 3000});
  shelves->add("slow", {1});
  shelves->splits["slow"].ends = false;
  PlanRunner job(job_on(shelves, {.idle_after = 1s, .max_drift = 500ms}), {.parallelism = 1}, 1);
  bool idle = false;
  job.run([&] {
    idle |= !job.task(1).gate().holding();
    return shelves->read.size() == 4;
  });
  CHECK(!idle);  // or the watermark of others could pass the records that fast still has
}

/// Whether the task behind the source waits for the source's watermark.
bool is_waited_for(PlanRunner& job) { return job.task(1).gate().holding().has_value(); }

TEST_CASE("a split that cannot be read holds the watermark, also if it was idle, and its silence counts anew") {
  for (const Duration silent_before : {0ms, 5000ms}) {
    const auto shelves = std::make_shared<Shelves>();
    for (const std::string split : {"0", "2"}) {
      shelves->add(split, {100});
      shelves->splits[split].ends = false;
    }
    PlanRunner job(job_on(shelves, {.idle_after = 1s}), {.parallelism = 1}, 1);
    job.hold_clock({});
    job.advance(silent_before);
    CHECK(is_waited_for(job) == (silent_before == 0ms));
    shelves->splits["0"].away = shelves->splits["2"].away = true;
    job.advance(1min);
    CHECK(is_waited_for(job));
    shelves->add("0", {200, 300});
    shelves->splits["0"].away = false;
    job.advance(1min);
    CHECK(job.task(1).watermark() == EventTime{99});
    shelves->splits["2"].away = false;
    job.advance(900ms);
    CHECK(job.task(1).watermark() == EventTime{99});
    job.advance(500ms);
    CHECK(job.task(1).watermark() == EventTime{299});
  }
}

TEST_CASE("a paused source is not idle, with or without an open split, however long it was silent before") {
  for (const bool open : {true, false}) {
    for (const Duration silent_before : {-1ms, 0ms, 5000ms}) {  // the first: paused before it has looked
      CAPTURE(open);
      CAPTURE(silent_before.count());
      const auto shelves = std::make_shared<Shelves>();
      shelves->watched = true;
      shelves->add("0", {100});
      shelves->splits["0"].ends = !open;
      PlanRunner job(job_on(shelves, {.idle_after = 1s}), {.parallelism = 1}, 1);
      job.hold_clock({});
      if (silent_before >= 0ms) job.advance(silent_before);
      job.task(0).limit_source(0);
      job.advance(1min);
      CHECK(is_waited_for(job));
      job.task(0).limit_source({});
      job.advance(2s);
      CHECK(!is_waited_for(job));
    }
  }
}

/// Takes checkpoints when the test says so, and counts how often it is asked for one.
class AskedForCheckpoints final : public TaskEnvironment {
 public:
  void send(std::uint32_t, std::uint32_t, Element) override {}
  void grant(std::uint32_t, const Grant&) override {}
  void store(CheckpointId, std::uint32_t, StateChunk) override {}
  void snapshot_done(CheckpointId, SnapshotMode) override {}
  void finished() override {}
  ProcessingTime now() const override { return clock; }
  std::int64_t ticks_ns() const override { return 0; }
  void wake_at(ProcessingTime) override {}
  Waker waker() override {
    return [] {};
  }
  bool request_checkpoint() override { return ++requests > 0; }

  ProcessingTime clock;
  int requests = 0;
};

TEST_CASE("a split that starts now is read when a checkpoint that has its position is complete, and at once without checkpoints") {
  const auto shelves = std::make_shared<Shelves>();
  shelves->add("0", {100});
  shelves->splits["0"].starts_now = true;
  TaskOptions options;
  SUBCASE("with") { options.checkpointed = true; }
  SUBCASE("without") {}
  AskedForCheckpoints world;
  std::vector<TaskNode> nodes;
  nodes.push_back(make_node("shelves", [&] { return std::make_unique<ReadSplits>(FromShelves{shelves}.make()); }));
  Task task(options, std::move(nodes), {}, {}, world);
  const auto run = [&] {
    task.on_time();
    while (task.run(100)) {}
  };
  if (options.checkpointed) {
    task.on_trigger({1});  // before the reader has chosen its start
    run();
    CHECK(world.requests == 1);
    task.on_complete(1);
    run();
    CHECK(world.requests == 2);
    task.on_trigger({2});
    task.on_abandoned(2);
    world.clock = world.clock + 1s;
    run();
    CHECK(world.requests == 3);
    task.on_trigger({3});
    run();
    CHECK(shelves->read.empty());
    task.on_complete(3);
  }
  run();
  CHECK(shelves->read == std::vector<std::int64_t>{100});
  CHECK(world.requests == (options.checkpointed ? 3 : 0));
}

TEST_CASE("when no split is left the watermark is that of the one that got furthest, whichever was first, also after a restore") {
  for (const bool furthest_first : {false, true}) {
    CAPTURE(furthest_first);
    const auto shelves = std::make_shared<Shelves>();
    shelves->watched = true;
    shelves->add("0", {100, 200});
    shelves->add("2", {100, 150});
    const std::string last = furthest_first ? "2" : "0";
    shelves->splits[last].available = 1;
    std::unique_ptr<StoredJob> stored;
    {
      PlanRunner before(job_on(shelves, {}), {.parallelism = 1}, 1);
      before.run([&] { return shelves->read.size() == 3; });
      before.run_moves(50);
      CHECK(before.task(1).watermark() == EventTime{99});
      before.trigger();
      before.run([&] { return before.checkpoint() != nullptr; });
      stored = before.take_checkpoint();
      shelves->splits[last].available = 2;
      before.wake_all();
      before.run_moves(200);
      CHECK(before.task(1).watermark() == EventTime{199});
    }
    PlanRunner after(job_on(shelves, {}), {.parallelism = 1}, 1, stored.get());
    after.run_moves(200);
    CHECK(after.task(1).watermark() == EventTime{199});
  }
}

TEST_CASE("splits that fall idle leave the watermark of the one that got furthest") {
  for (const std::string furthest : {"0", "2"}) {
    const auto shelves = std::make_shared<Shelves>();
    for (const std::string split : {"0", "2"}) {
      shelves->add(split, {100, split == furthest ? 200 : 150});
      shelves->splits[split].ends = false;
    }
    PlanRunner job(job_on(shelves, {.idle_after = 1s}), {.parallelism = 1}, 1);
    job.run([&] { return job.task(1).watermark() == EventTime{199}; });
    CHECK(job.task(1).watermark() == EventTime{199});
  }
}

TEST_CASE("splits that follow each other are read one after the other, whatever their names") {
  const auto shelves = std::make_shared<Shelves>();
  shelves->add("0", {31, 32, 33});
  shelves->add("2", {21, 22, 23});
  shelves->add("4", {11, 12, 13});
  Pipeline pipeline("job");
  const auto received =
      receive(pipeline.source("shelves", FromShelves{shelves}).filter([](std::int64_t) { return true; }).event_time(its_time, {}), "all");
  PlanRunner job(pipeline.graph(), {.parallelism = 1}, 1);
  job.run();
  CHECK(received->records == std::vector<std::int64_t>{11, 12, 13, 21, 22, 23, 31, 32, 33});
}

TEST_CASE("a split that had nothing is asked again while others that are behind it are read, so that it is not taken for idle") {
  const auto shelves = std::make_shared<Shelves>();
  shelves->add("0", {500, 510});
  shelves->splits["0"].available = 1;
  std::vector<std::int64_t> behind(400);
  std::iota(behind.begin(), behind.end(), 1);
  shelves->add("2", behind);
  shelves->splits["2"].available = 0;
  PlanRunner job(job_on(shelves, {}), {.parallelism = 1}, 1);
  job.run();
  CHECK(shelves->read == std::vector<std::int64_t>{500});
  shelves->splits["2"].available = behind.size();
  job.wake_all();
  job.run([&] { return shelves->read.size() >= 100; });
  shelves->splits["0"].available = 2;
  job.run([&] { return shelves->read.size() >= 110; });
  CHECK(std::count(shelves->read.begin(), shelves->read.end(), 510) == 1);
}

TEST_CASE("more splits than may be open make no late records, whatever is between them and their event times") {
  constexpr std::int64_t kSplits = 20;
  constexpr std::int64_t kRecords = 50;
  for (const bool mapped : {false, true}) {
    for (const std::uint32_t parallelism : {1u, 2u, 8u}) {
      CAPTURE(mapped);
      CAPTURE(parallelism);
      const auto shelves = std::make_shared<Shelves>();
      shelves->side_by_side = 3;
      shelves->can_pause = true;
      for (std::int64_t split = 0; split < kSplits; ++split) {
        std::vector<std::int64_t> times;
        for (std::int64_t i = 0; i < kRecords; ++i) times.push_back(100 * i + split);
        shelves->add(std::to_string(split), times);
      }
      Pipeline pipeline("job");
      const auto source = pipeline.source("shelves", FromShelves{shelves});
      const auto counts = (mapped ? source.map(itself) : source)
                              .event_time(its_time, {})
                              .key_by([](std::int64_t time) { return time % 100; })
                              .window(tumbling(100ms))
                              .count("counts");
      const auto windows = receive(counts, "windows");
      const auto late = receive(counts.late, "late");
      PlanRunner job(pipeline.graph(), {.parallelism = parallelism}, 1);
      job.run();
      CHECK(job.finished());
      CHECK(late->records.empty());
      CHECK(windows->records.size() == kSplits * kRecords);
      CHECK(shelves->most_open <= 3 * parallelism);
    }
  }
}

TEST_CASE("splits that wait closed go on where they were after a restore, and none is late") {
  for (std::uint64_t first_seed = 1; first_seed <= 30; ++first_seed) {
    CAPTURE(first_seed);
    const auto shelves = std::make_shared<Shelves>();
    shelves->side_by_side = 1 + first_seed % 6;
    shelves->can_pause = first_seed % 6 < 4;
    for (std::int64_t split = 0; split < 5; ++split) shelves->add(std::to_string(split), {split, 10 + split, 20 + split, 30 + split});
    Pipeline pipeline("job");
    const auto counts = pipeline.source("shelves", FromShelves{shelves})
                            .event_time(its_time, {})
                            .key_by([](std::int64_t) { return 0; })
                            .window(tumbling(10ms))
                            .count("counts");
    const auto windows = receive(counts, "windows");
    const auto late = receive(counts.late, "late");
    std::unique_ptr<StoredJob> stored;
    bool finished = false;
    for (std::uint64_t run = 0; !finished; ++run) {
      REQUIRE(run < 100);
      PlanRunner job(pipeline.graph(), {.parallelism = 1 + static_cast<std::uint32_t>(run % 2)}, 100 * first_seed + run, stored.get());
      job.run_moves(60);
      job.trigger();
      job.run([&] { return job.checkpoint() != nullptr; });
      finished = job.finished();
      if (job.checkpoint()) stored = job.take_checkpoint();
    }
    CHECK(late->records.empty());
    CHECK(windows->records.size() == 4);
    for (const auto& window : windows->records) CHECK(window.value == 5);
  }
}

TEST_CASE("two event times that wait for different splits do not stop their source") {
  const auto shelves = std::make_shared<Shelves>();
  shelves->add("first", {100, 200, 300});
  shelves->add("second", {500, 600, 700});
  Pipeline pipeline("job");
  const auto source = pipeline.source("shelves", FromShelves{shelves}, {.parallelism = 1});
  receive(source.event_time(its_time, {.max_drift = 10ms}), "forwards");
  receive(source.event_time([](std::int64_t n) { return EventTime{1000 - n}; }, {.max_drift = 10ms}), "backwards");
  PlanRunner job(pipeline.graph(), {.parallelism = 1}, 1);
  job.run();
  CHECK(job.finished());
  CHECK(shelves->read.size() == 6);
}

TEST_CASE("a source task without a split does not hold the watermark") {
  const auto shelves = std::make_shared<Shelves>();
  shelves->watched = true;
  shelves->add("0", {10, 20});  // the first task's
  shelves->splits["0"].ends = false;
  PlanRunner job(job_on(shelves, {}, 2), {.parallelism = 1}, 1);
  job.run([&] { return job.task(2).watermark() == EventTime{19}; });
  CHECK(job.task(2).watermark() == EventTime{19});
  CHECK(job.task(2).watermark_holder() == "shelves -> event_time (1/2)");
}

struct Watched {
  using Out = std::int64_t;
  void process(const std::int64_t& record, auto& context) { context.emit(record); }
  void process_broadcast(const std::int64_t&, auto&) {}
};

TEST_CASE("history that ends beside a live stream leaves event time to the live one, however they meet") {
  using Numbers = Stream<std::int64_t>;
  const auto all = [](const std::int64_t&) { return 0; };
  const auto first = [](std::int64_t number, std::int64_t) { return number; };
  const std::map<std::string, std::function<Numbers(const Numbers&, const Numbers&)>> ways{
      {"merge", [](const Numbers& history, const Numbers& live) { return history.merge(live); }},
      {"event time behind a merge",
       [](const Numbers& history, const Numbers& live) { return history.merge(live).event_time(its_time, {}); }},
      {"connect", [](const Numbers& history, const Numbers& live) { return history.connect(live).map(itself, itself); }},
      {"broadcast",
       [](const Numbers& history, const Numbers& live) { return live.connect(history.broadcast()).process("rules", Watched{}); }},
      {"lookup", [&](const Numbers& history, const Numbers& live) { return live.lookup("table", history, all, all, first); }},
      {"interval join",
       [&](const Numbers& history, const Numbers& live) {
         return history.key_by(all).interval_join("join", live.key_by(all), Interval{-1s, 1s}, JoinKind::Inner, first);
       }},
      {"co-group", [&](const Numbers& history, const Numbers& live) {
         return history.key_by(all).co_group<std::int64_t>("group", live.key_by(all), tumbling(10ms),
                                                           [](const auto& group, auto&& out) { out(std::int64_t(group.right.size())); });
       }}};
  for (const auto& [name, meet] : ways) {
    for (const std::uint32_t parallelism : {1u, 2u}) {
      CAPTURE(name);
      CAPTURE(parallelism);
      const auto past = std::make_shared<Shelves>();
      past->add("0", {10, 20, 30});
      const auto now = std::make_shared<Shelves>();
      now->watched = true;
      Pipeline pipeline("job");
      const auto history = pipeline.source("past", FromShelves{past}).event_time(its_time, {});
      const auto live = pipeline.source("now", FromShelves{now}).event_time(its_time, {});
      receive(meet(history, live), "all");
      PlanRunner job(pipeline.graph(), {.parallelism = parallelism}, 1);
      const auto greatest = [&] {
        EventTime time = EventTime::min();
        for (std::uint32_t task = 0; task < job.plan().tasks.size(); ++task) {
          if (job.task(task).gate().channels() > 0) time = std::max(time, job.task(task).gate().watermark());
        }
        return time;
      };
      job.run_moves(1000);
      CHECK(greatest() == (name == "lookup" ? EventTime::min() : EventTime{29}));
      now->add("0", {40, 50, 60});
      job.run([&] { return greatest() == EventTime{59}; });
      job.run_moves(1000);
      CHECK(greatest() == EventTime{59});
    }
  }
}

TEST_CASE("a restored task tells its watermark again before any record comes") {
  const auto shelves = std::make_shared<Shelves>();
  shelves->add("0", {100});
  shelves->add("1", {50});
  for (auto& [name, split] : shelves->splits) split.ends = false;
  std::unique_ptr<StoredJob> stored;
  {
    PlanRunner before(job_on(shelves, {}, 2), {.parallelism = 1}, 1);
    before.run();
    before.trigger();
    before.run();
    stored = before.take_checkpoint();
    REQUIRE(stored);
  }
  PlanRunner after(job_on(shelves, {}, 2), {.parallelism = 1}, 2, stored.get());
  after.run();
  CHECK(after.task(0).watermark() == EventTime{99});
  CHECK(after.task(1).watermark() == EventTime{49});
  shelves->add("1", {200});
  after.wake_all();
  after.run();
  CHECK(after.task(2).watermark() == EventTime{99});  // and not held by the silent split's task
}

TEST_CASE("a restored task whose splits have all been read is idle") {
  const auto shelves = std::make_shared<Shelves>();
  shelves->watched = true;
  shelves->add("0", {100});
  shelves->splits["0"].ends = false;
  shelves->add("1", {50});
  std::unique_ptr<StoredJob> stored;
  {
    PlanRunner before(job_on(shelves, {}, 2), {.parallelism = 1}, 1);
    before.run([&] { return before.task(2).watermark() == EventTime{99}; });
    before.trigger();
    before.run([&] { return before.checkpoint() != nullptr; });
    stored = before.take_checkpoint();
  }
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    CAPTURE(seed);
    PlanRunner after(job_on(shelves, {}, 2), {.parallelism = 1}, seed, stored.get());
    after.run_moves(200);
    shelves->add("0", {100 + static_cast<std::int64_t>(seed)});
    after.wake_all();
    after.run_moves(2'000);
    CHECK(after.task(2).watermark() == EventTime{99 + static_cast<std::int64_t>(seed)});
    CHECK(after.task(2).watermark_holder() == "shelves -> event_time (1/2)");
  }
}

TEST_CASE("after the end of time no lower watermark follows") {
  TaskHarness before(assign({}));
  before.push<std::int64_t>({{100}});
  const Snapshot snapshot = before.snapshot();
  TaskHarness after(assign({}), {}, {&snapshot});
  after.end_of_input();
  after.advance(1s);
  CHECK(after.take_log<std::int64_t>() == std::vector<std::string>{"watermark 99", "watermark end", "end"});
}

TEST_CASE("idleness from upstream is passed on, and the next record ends it") {
  TaskHarness task(assign({}));
  task.push<std::int64_t>({{100}});
  task.idle();
  task.push<std::int64_t>({{101}});
  CHECK(task.take_log<std::int64_t>() == std::vector<std::string>{"100@100", "watermark 99", "idle", "active", "101@101", "watermark 100"});
}

TEST_CASE("a bound that is set while the job runs counts from the next batch, and the watermark never goes back") {
  const Live<Duration> bound(10ms);
  TaskHarness task(assign({.live_out_of_orderness = bound}));
  task.push<std::int64_t>({{100}});
  bound.set(50ms);
  task.push<std::int64_t>({{120}});
  bound.set(0ms);
  task.push<std::int64_t>({{130}});
  CHECK(task.take_log<std::int64_t>() == std::vector<std::string>{"100@100", "watermark 89", "120@120", "130@130", "watermark 129"});
}

TEST_CASE("a record that is too far ahead of the clock is passed on, and does not move the watermark") {
  constexpr std::int64_t kYear2999 = 32'472'144'000'000;
  const std::string wrong = std::to_string(kYear2999) + "@" + std::to_string(kYear2999);
  TaskHarness task(assign({.max_future = 1h}));
  task.push<std::int64_t>({{kYear2999}, {100}, {kYear2999}, {120}});
  CHECK(task.take_log<std::int64_t>() == std::vector<std::string>{wrong, "100@100", wrong, "120@120", "watermark 119"});
}

TEST_CASE("with per-split lateness, sliding windows give the same counts in any schedule, also after a restore at another parallelism") {
  using Counts = std::map<std::pair<std::int64_t, std::int64_t>, std::int64_t>;  // by key and the window's end
  const auto shelves = std::make_shared<Shelves>();
  Counts wanted;
  for (std::int64_t split = 0; split < 3; ++split) {
    std::int64_t greatest = 0;
    for (std::int64_t number = 0; number < 60; ++number) {
      const std::int64_t time = 100 + (number * (3 + split)) - (number % 4 == split ? number * 7 % 45 : 0);
      shelves->add(std::to_string(split), {time});
      for (std::int64_t end = (time / 10 * 10) + 10; end <= time + 30; end += 10) {
        if (end > greatest) ++wanted[{time % 3, end}];
      }
      greatest = std::max(greatest, time);
    }
  }
  for (std::uint32_t seed = 1; seed <= 30; ++seed) {
    CAPTURE(seed);
    const auto counts = std::make_shared<Counts>();
    Pipeline pipeline("job");
    receive(pipeline.source("shelves", FromShelves{shelves})
                .event_time(its_time, {.lateness = Lateness::PerSplit})
                .key_by([](std::int64_t time) { return time % 3; })
                .window(sliding(30ms, 10ms))
                .aggregate("count", count())
                .filter([counts](const WindowResult<std::int64_t, std::int64_t>& result) {
                  CHECK(counts->try_emplace({result.key, result.end.ms}, result.value).first->second == result.value);
                  return true;
                }),
            "all");
    PlanRunner before(pipeline.graph(), {.parallelism = 1 + (seed % 3)}, seed);
    before.run_moves(std::size_t{10} * seed);
    before.trigger();
    before.run([&] { return before.checkpoint() != nullptr; });
    PlanRunner after(pipeline.graph(), {.parallelism = 1 + (seed % 5)}, seed, before.checkpoint());
    after.run();
    CHECK(*counts == wanted);
  }
}

}  // namespace
}  // namespace weir::testing
