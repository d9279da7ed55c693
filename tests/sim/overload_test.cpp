// Jobs with a step that takes 10 ms a record, behind every kind of step, in virtual time. Beside each runs a pipeline that shares nothing
// with it and notes how long its records wait.
#include <doctest/doctest.h>

#include <algorithm>
#include <map>

#include "sim/steps.hpp"
#include "sim/timed_job.hpp"

using namespace weir;
using namespace weir::sim;
using namespace std::chrono_literals;

namespace {

using Orders = Stream<Event>;

/// Without its side outputs.
Orders results(const Orders& processed) { return processed; }

/// What the functions of a job share with its test.
struct Load {
  VirtualTime time;
  std::chrono::nanoseconds cost{0};  // of a record in the slow step
  Duration longest_wait{0};          // in the pipeline beside
  bool beats = true;                 // that pipeline goes on
  std::size_t requests = 0;          // of a RemoteSink
  std::size_t written = 0;           // records, by those

  Orders slow(const Orders& orders, Fuse fuse = Fuse::Yes) {
    return orders.map([this](const Event& order) { return time.spend(cost), order; }, {.name = "slow", .fuse = fuse});
  }
};

/// One record every 20 ms, with the time when it was due.
struct Beats {
  using Record = Event;
  Load* load;

  struct Reader final : SplitReader<Event> {
    Reader(Load& load, std::int64_t next) : load(load), next(next) {}
    ReadResult read(Batch<Event>& batch, std::size_t) override {
      if (!load.beats) return ReadResult::end();
      const Duration early = next * 20ms - load.time.elapsed();
      if (early > 0ms) return ReadResult::wait_for(early);
      batch.records.push_back(Event{0, 20 * next++, 0, {}, {}, {}});
      return ReadResult::more();
    }
    SplitPosition position() const override { return {next, next}; }
    Load& load;
    std::int64_t next;
  };
  struct Reading final : Source<Event> {
    explicit Reading(Load& load) : load(load) {}
    std::vector<std::string> discover() override { return {"beats"}; }
    std::unique_ptr<SplitReader<Event>> open(const std::string&, const SplitPosition& from, OperatorContext&) override {
      return std::make_unique<Reader>(load, from.offset);
    }
    Load& load;
  };
  std::unique_ptr<Source<Event>> make() const { return std::make_unique<Reading>(*load); }
};

/// Takes its time for each timer.
struct SlowReminder {
  using Out = Event;
  Load* load;
  void process(const Event& order, auto& context) { context.timers().at(order.at + 1ms); }
  void on_timer(const Timer& timer, auto& context) {
    load->time.spend(load->cost);
    context.emit(Event{context.key(), 0, timer.ms, {}, {}, timer.event_time()});
  }
};

/// Takes its time for each window.
struct SlowReport {
  using Out = Event;
  Load* load;
  void process(auto& window, auto& out) {
    load->time.spend(load->cost);
    out(Event{window.key, static_cast<std::int64_t>(window.elements.size()), window.window.start.ms, {}, {}, window.window.start});
  }
};

/// Makes one request for a batch of any size.
struct RemoteSink {
  Load* load;

  struct Writer final : SinkWriter<Event> {
    explicit Writer(Load& load) : load(load) {}
    void write(Batch<Event>& batch) override {
      load.time.spend(load.cost);
      ++load.requests;
      load.written += batch.size();
    }
    Load& load;
  };
  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return std::make_unique<Writer>(*load);
  }
};

Orders keyed(const Orders& orders) { return orders.key_by(&Event::key).stream(); }

/// Its results tell in which order the records of a key came.
Orders folded(const Orders& orders) {
  return orders.key_by(&Event::key).reduce("fold", [](const Event& before, Event order) {
    order.value = (before.value * 31 + order.number) % 1'000'003;
    return order;
  });
}

Orders items(const Orders& orders, std::int64_t count) {
  return orders.flat_map<Event>([count](Event order, auto&& out) {
    order.number *= count;
    for (std::int64_t item = 0; item < count; ++item, ++order.number) out(order);
  });
}

Orders windows(const Orders& orders, std::int64_t size_ms, std::int64_t slide_ms) {
  return orders.key_by(&Event::key)
      .window(sliding(Duration(size_ms), Duration(slide_ms)))
      .sum("windows", &Event::value)
      .map([](const auto& window) { return Event{window.key, window.value, window.start.ms, {}, {}, window.start}; });
}

struct Shape {
  std::string name;
  std::int64_t orders;  // so many that the slow step has a minute's work or more
  std::function<Orders(const Orders&, Load&)> build;
  bool ordered = true;  // whether the results of a key have an order
};

std::vector<Shape> shapes() {
  const auto answer = [](const Event& order, const AsyncReply<Event>& reply) { reply(order); };
  const auto pairs = [](const Orders& orders) {
    const auto pair = [](const Event& left, const Event& right) { return Event{left.key, right.number, left.number, {}, {}, left.at}; };
    return orders.key_by(&Event::key)
        .interval_join("pairs", orders.key_by(&Event::key), {.lower = -2s, .upper = 2s}, JoinKind::Inner, pair);
  };
  return {
      {"a source", 9600, [](const Orders& in, Load& load) { return load.slow(in); }},
      {"a keyed edge", 9600, [](const Orders& in, Load& load) { return folded(load.slow(keyed(in))); }},
      {"a keyed step, fused", 9600, [](const Orders& in, Load& load) { return load.slow(folded(in)); }},
      {"a keyed step and a keyed edge", 9600, [](const Orders& in, Load& load) { return load.slow(keyed(folded(in))); }},
      {"a keyed step and a forward edge", 9600, [](const Orders& in, Load& load) { return load.slow(folded(in), Fuse::No); }},
      {"a flat_map and a keyed edge", 480, [](const Orders& in, Load& load) { return load.slow(keyed(items(folded(in), 20))); }},
      {"a flat_map, fused", 480, [](const Orders& in, Load& load) { return load.slow(items(folded(in), 20)); }},
      {"a wide flat_map at the source", 24, [](const Orders& in, Load& load) { return load.slow(keyed(items(in, 500))); }},
      {"a wide flat_map, fused", 48, [](const Orders& in, Load& load) { return load.slow(items(folded(in), 250)); }},
      {"tumbling windows, fused", 9600, [](const Orders& in, Load& load) { return load.slow(windows(in, 600, 600)); }},
      {"tumbling windows and a keyed edge", 9600, [](const Orders& in, Load& load) { return load.slow(keyed(windows(in, 600, 600))); }},
      {"tumbling windows and a forward edge", 9600,
       [](const Orders& in, Load& load) { return load.slow(windows(in, 600, 600), Fuse::No); }},
      {"sliding windows", 2400, [](const Orders& in, Load& load) { return load.slow(windows(in, 2000, 250)); }},
      {"a window, as its function", 9600,
       [](const Orders& in, Load& load) {
         return results(in.key_by(&Event::key).window(tumbling(600ms)).process("report", SlowReport{&load}));
       }},
      {"sorted", 9600, [](const Orders& in, Load& load) { return load.slow(in.key_by(&Event::key).sorted("sorted").stream()); }},
      {"timers", 9600, [](const Orders& in, Load& load) { return results(in.key_by(&Event::key).process("timers", SlowReminder{&load})); }},
      {"a join", 3600, [=](const Orders& in, Load& load) { return load.slow(pairs(in)); }, false},
      {"an asynchronous step", 9600, [=](const Orders& in, Load& load) { return load.slow(in.rebalance().async<Event>("ask", answer)); },
       false},
  };
}

/// A job of a shape at parallelism 2, whose orders are of up to 1,200 keys in twelve splits.
struct Overloaded {
  Load load;
  Ledger ledger;
  TimedJob job;

  Overloaded(const Shape& shape, std::chrono::nanoseconds cost) : load{{}, cost}, job(graph(shape), 2, load.time, ledger) {}

  JobGraph graph(const Shape& shape) {
    auto splits = std::make_shared<Splits>(12);
    for (std::int64_t n = 0; n < shape.orders; ++n) (*splits)[n % 12].push_back({n % 1200, 1, n, {}, {}, EventTime{n / 2}});
    Pipeline pipeline("overloaded");
    const Orders orders = pipeline.source("orders", SplitSource{splits, std::make_shared<std::mt19937_64>(1)}).event_time(&Event::at, {});
    shape.build(orders, load).sink("results", CollectExactlyOnce{&ledger});
    const auto wait = [this](Event beat) {
      load.longest_wait = std::max(load.longest_wait, load.time.elapsed() - Duration(beat.value));
      return beat;
    };
    pipeline.source("beats", Beats{&load}, {.parallelism = 1})
        .rebalance()
        .map(wait, {.name = "wait"})
        .sink("waits", CollectExactlyOnce{&ledger});
    return pipeline.graph();
  }

  /// Lets the job finish without its load. By key, and in their order if they have one.
  std::map<std::int64_t, Events> results(const Shape& shape) {
    load.cost = {};
    load.beats = false;
    job.run_to_end();
    CHECK(ledger.faults == std::vector<std::string>{});
    Events all = ledger.events("results");
    if (!shape.ordered) std::ranges::sort(all);
    std::map<std::int64_t, Events> keys;
    for (const Event& event : all) keys[event.key].push_back(event);
    return keys;
  }

  void check_results(const Shape& shape) {
    REQUIRE(!ledger.events("results").empty());
    const std::size_t under_load = ledger.events("results").size();
    const bool same = results(shape) == Overloaded(shape, {}).results(shape);
    CHECK(same);
    CHECK(ledger.events("results").size() > under_load + 1000);  // it was behind all the time
  }
};

}  // namespace

TEST_CASE("an overloaded job is rescaled twice in a row, and what keeps up stands still only for a moment") {
  for (const Shape& shape : shapes()) {
    INFO("behind ", shape.name);
    Overloaded overloaded(shape, 10ms);
    overloaded.job.run_for(5s);
    CHECK(overloaded.job.rescale(4).count() < 15'000);
    CHECK(overloaded.job.rescale(6).count() < 15'000);
    overloaded.job.run_for(1s);
    CHECK(overloaded.load.longest_wait.count() < 200);
    overloaded.check_results(shape);
  }
}

TEST_CASE("an upgrade waits until an overloaded job has worked off what is in flight, and what keeps up goes on meanwhile") {
  for (const Shape& shape : shapes()) {
    INFO("behind ", shape.name);
    Overloaded overloaded(shape, 10ms);
    overloaded.job.run_for(5s);
    overloaded.job.upgrade();
    overloaded.job.run_for(1s);
    CHECK(overloaded.load.longest_wait.count() < 200);
    const bool same = overloaded.results(shape) == Overloaded(shape, {}).results(shape);
    CHECK(same);
  }
}

TEST_CASE("the checkpoints of an overloaded job keep to the alignment limit, its turns are short, and it stops within three seconds") {
  for (const Shape& shape : shapes()) {
    INFO("behind ", shape.name);
    Overloaded overloaded(shape, 10ms);
    overloaded.job.run_for(1s);
    CHECK(overloaded.job.take_longest_turn().count() <= 50);
    overloaded.job.run_for(5050ms);  // a checkpoint has just begun
    CHECK(overloaded.job.stop().count() < 3000);
    CHECK(overloaded.job.take_longest_checkpoint().count() < 1200);
    CHECK(overloaded.job.take_longest_turn().count() <= 50);
    overloaded.job.resume();
    overloaded.check_results(shape);
  }
}

TEST_CASE("a job whose step becomes slow while its channels are full is rescaled without emptying them") {
  const Shape shape{"", 48'000, [](const Orders& in, Load& load) { return load.slow(keyed(folded(in))); }};
  Overloaded overloaded(shape, 50us);
  overloaded.job.run_for(500ms);
  overloaded.load.cost = 10ms;
  overloaded.job.run_for(3s);
  CHECK(overloaded.job.rescale(4).count() < 15'000);
  CHECK(overloaded.job.rescale(3).count() < 15'000);
  overloaded.job.run_for(1s);
  CHECK(overloaded.load.longest_wait.count() < 200);
  overloaded.check_results(shape);
}

TEST_CASE("a sink whose requests have a fixed cost gets large batches") {
  const std::map<std::string, std::function<Orders(const Orders&)>> steps = {
      {"a source", [](const Orders& in) { return in; }},
      {"a keyed edge", keyed},
      {"a keyed step", folded},
      {"a keyed step and a keyed edge", [](const Orders& in) { return keyed(folded(in)); }},
      {"a flat_map", [](const Orders& in) { return items(folded(in), 3); }},
  };
  for (const auto& [name, step] : steps) {
    for (const Duration cost : {4ms, 20ms, 200ms}) {
      Load load{{}, cost};
      auto splits = std::make_shared<Splits>(2);
      for (std::int64_t n = 0; n < 20'000; ++n) (*splits)[n % 2].push_back({n % 1200, 1, n, {}, {}, EventTime{n}});
      Pipeline pipeline("remote");
      step(pipeline.source("orders", SplitSource{splits, std::make_shared<std::mt19937_64>(1)})).sink("remote", RemoteSink{&load});
      Ledger ledger;
      TimedJob(pipeline.graph(), 2, load.time, ledger).run_to_end();
      INFO("behind ", name, ", at ", cost.count(), " ms: ", load.requests, " requests for ", load.written);
      CHECK(load.written / load.requests > 20);
    }
  }
}
