#include <doctest/doctest.h>

#include "unit/coordination/queued_job.hpp"

#include <weir/base/error_codes.hpp>

using namespace weir;
using namespace weir::testing;

namespace {

using Causes = std::vector<std::string>;
constexpr auto kByKey = Routing::Kind::Key;

/// 1,000 records a second: orders -> parse => enrich -> score => archive, two tasks each.
struct ThreeStages : QueuedJob {
  ThreeStages()
      : QueuedJob({{{queued_source("orders"), {"parse"}}, 2, 1000}, {{{"enrich"}, {"score"}}, 2}, {{queued_sink("archive")}, 2}},
                  {{0, 1, kByKey}, {1, 2, Routing::Kind::Rebalance}}) {}

  void slow(const std::string& name, double cost_s, std::uint64_t StateTimes::* spends = &StateTimes::busy_ns) {
    op(name).cost_s = cost_s;
    op(name).spends = spends;
  }
};

/// The same, where 'enrich' has windows and each task of the source reads four partitions.
struct Windowed : ThreeStages {
  std::optional<std::int64_t> silent_since_ms;  // partition 7
  std::optional<std::int64_t> idle_after_ms;
  std::int64_t late_per_s = 0;

  Windowed() {
    op("enrich").fan_out = 0;
    each_second = [this] {
      const std::int64_t heard_ms = silent_since_ms.value_or(seen.now_ms);
      figures[0].chain[1].event_time = {"orders/2", 0, seen.now_ms, seen.now_ms, 5000, idle_after_ms, 4};
      figures[1].chain[1].event_time = {"orders/7", seen.now_ms - heard_ms, heard_ms, seen.now_ms, 5000, idle_after_ms, 4};
      for (const std::uint32_t task : {2, 3}) {
        OperatorProfile& windows = figures[task].chain[0];
        figures[task].watermark_ms = heard_ms - 5000;
        figures[task].watermark_holder = 1;
        windows.needs_watermark = true;
        windows.late = windows.late.value_or(0) + late_per_s / 2;
        if (late_per_s > 0) windows.lateness.add(35'000'000'000);
      }
    };
  }
};

/// orders and payments, 100 records a second each => match => archive.
struct Joined : QueuedJob {
  Joined()
      : QueuedJob(
            {{{queued_source("orders")}, 1, 100}, {{queued_source("payments")}, 1, 100}, {{{"match"}}, 1}, {{queued_sink("archive")}, 1}},
            {{0, 2, kByKey}, {1, 2, kByKey}, {2, 3, Routing::Kind::Rebalance}}) {
    op("archive").cost_s = 1e-4;
  }
};

bool has_fact(const api::HealthInfo& health, const std::string& fact) { return std::ranges::count(health.facts, fact) > 0; }

}  // namespace

TEST_CASE("a bottleneck is named with what it spends its time on") {
  struct Row {
    std::string name;
    std::uint64_t StateTimes::* spends;
    std::string cause;
    std::string sentence;
  };
  const std::vector<Row> rows{
      {"score", &StateTimes::busy_ns, "heavy_code",
       "'score' is the bottleneck: it computes 100 % of the time (10 ms a record), and sources wait 100 % of the time"},
      {"enrich", &StateTimes::blocking_ns, "blocking_code",
       "'enrich' is the bottleneck: its code blocks 100 % of the time (10 ms a record), and sources wait 100 % of the time"},
      {"archive", &StateTimes::server_ns, "slow_sink",
       "sink 'archive' is the bottleneck: it takes 200 records a second and waits 100 % of the time for its writes, and sources wait 100 % "
       "of the time"},
      {"archive", &StateTimes::disk_ns, "slow_disk",
       "sink 'archive' is the bottleneck: it waits 100 % of the time for the disk of node 'a', and sources wait 100 % of the time"},
      {"parse", &StateTimes::blocking_ns, "blocking_code",
       "'parse' is the bottleneck: its code blocks 100 % of the time (10 ms a record), and the lag is 46 s"},
      {"orders", &StateTimes::server_ns, "slow_source",
       "source 'orders' is the bottleneck: it waits 100 % of the time for its reads, and the lag is 46 s"},
  };
  for (const Row& row : rows) {
    CAPTURE(row.sentence);
    ThreeStages job;
    job.slow(row.name, 0.01, row.spends);
    const api::HealthInfo& health = job.run(60);
    CHECK(health.sentence == row.sentence);
    CHECK(health.level == "slow");
    CHECK(health.operator_name == row.name);
    CHECK(job.causes == Causes{row.cause});
  }
}

TEST_CASE("slow calls are named with their time and their server") {
  ThreeStages job;
  job.slow("enrich", 0.01, &StateTimes::server_ns);
  job.each_second = [&] {
    for (const std::uint32_t task : {2, 3}) {
      OperatorProfile& enrich = job.figures[task].chain[0];
      if (!enrich.calls) enrich.calls = {.under_way = 8, .capacity = 8};
      enrich.calls->times.add(85'000'000, 100);
      enrich.peer = "10.0.0.7";
    }
  };
  const api::HealthInfo& health = job.run(15);
  CHECK(health.sentence == "'enrich' is the bottleneck: its calls to 10.0.0.7 take 85 ms, and sources wait 100 % of the time");
  CHECK(has_fact(health, "16 of 16 calls are in flight"));
  CHECK(health.vertex == 1);
  CHECK_FALSE(health.task);
  CHECK(job.monitor.flow().vertices[1].operators[0].calls->mean_ms == doctest::Approx(85));
  job.each_second = [&, usual = job.each_second] {
    usual();
    job.figures[2].chain[0].calls->times.add(2'900'000'000);
  };
  CHECK(job.run(15).sentence.starts_with("'enrich' is the bottleneck: its calls to 10.0.0.7 take 99 ms on average but up to 2.9 s,"));
}

TEST_CASE("calls that queue up are slow before they cause backpressure") {
  ThreeStages job;
  std::uint64_t answered_per_s = 500;
  job.each_second = [&] {
    for (const std::uint32_t task : {2, 3}) {
      std::optional<CallFigures>& calls = job.figures[task].chain[0].calls;
      if (!calls) calls = {.under_way = 4, .capacity = 4};
      calls->times.add(static_cast<std::int64_t>(4'000'000'000 / answered_per_s), answered_per_s);
      job.figures[task].capacity_used_ns += 1'000'000'000;
    }
  };
  CHECK_FALSE(job.run(30).cause);
  answered_per_s = 100;
  CHECK(job.run(20).sentence == "'enrich' is the bottleneck: its calls take 40 ms, so it completes 200 of 1,000 records a second");
}

TEST_CASE("the culprit is found where source, culprit and sink are one task") {
  QueuedJob job({{{queued_source("visits"), {"locate"}, queued_sink("out")}, 1, 100}}, {});
  job.op("locate") = {.name = "locate", .cost_s = 0.04, .spends = &StateTimes::blocking_ns};
  SUBCASE("with lag") {}
  SUBCASE("from a source that cannot tell its lag") { job.vertices[0].input = QueuedVertex::Input::Untold; }
  SUBCASE("from a file") { job.vertices[0] = {job.vertices[0].chain, 1, 0, 1e6, QueuedVertex::Input::Bounded}; }
  CHECK(job.run(10).sentence.starts_with("'locate' is the bottleneck: its code blocks 100 % of the time (40 ms a record)"));
}

TEST_CASE("a task that one call holds for ever is stuck") {
  ThreeStages job;
  job.run(10);
  job.slow("score", 1e9, &StateTimes::blocking_ns);
  CHECK(job.run(13).level == "slow");  // a long call is no standstill yet
  const api::HealthInfo& health = job.run(7);
  CHECK(health.level == "stuck");
  CHECK(health.sentence == "'score' is the bottleneck: its code has been blocked for 16 s, and sources wait 100 % of the time");
  CHECK(job.monitor.against_scaling() == "'score' makes no progress");
  job.seen.status = "failed";
  job.seen.message = "a worker ended: enrich -> score (1/2) has not returned for 30000 ms: it is looping or blocked";
  job.seen.details = error_codes::kHang;
  CHECK(job.run(1).sentence == "failed: 'score' blocks for longer than the hang timeout");
}

TEST_CASE("one task that is slower than the others is told from all being slow") {
  ThreeStages job;
  job.vertices[1].parallelism = 4;
  job.begin_attempt();
  SUBCASE("a hot key") {
    job.vertices[1].hot_share = 0.41;
    job.slow("enrich", 0.003);
    const api::HealthInfo& health = job.run(20);
    CHECK(health.sentence ==
          "hot key 'guest' is the bottleneck: it has 41 % of the records, so task 1/4 of 'enrich' is busy 100 % of the time, the others 26 "
          "%");
    CHECK(health.task == 2);
    CHECK(job.monitor.flow().vertices[1].worst->task == 2);
  }
  SUBCASE("keys that fall to one task") {
    job.vertices[1].hot_share = 0.41;
    job.each_second = [&] { job.figures[0].hot_keys = job.figures[1].hot_keys = {}; };
    job.slow("enrich", 0.003);
    CHECK(job.run(20).sentence ==
          "task 1/4 of 'enrich' is the bottleneck: it gets 56 % of the records and is busy 100 % of the time, the others 26 %");
  }
  SUBCASE("keys that fall to one task, where all would be too slow with even shares") {
    job.vertices[1].hot_share = 0.41;
    job.each_second = [&] { job.figures[0].hot_keys = job.figures[1].hot_keys = {}; };
    job.slow("enrich", 0.01, &StateTimes::blocking_ns);
    CHECK(job.run(20).task == 2);
    CHECK(job.causes == Causes{"blocking_code"});
  }
  SUBCASE("so few records that chance makes them uneven") {
    job.vertices[0].arrivals_per_s = 4;
    job.vertices[1].hot_share = 0.41;
    job.each_second = [&] { job.figures[0].hot_keys = job.figures[1].hot_keys = {}; };
    job.slow("enrich", 0.7, &StateTimes::blocking_ns);
    job.run(40);
    CHECK(job.causes == Causes{"blocking_code"});
  }
  SUBCASE("one of three keys that are all as common") {
    job.vertices[1].hot_share = 0.34;
    job.figures[0].key_loads[1] = {34, 0, 33, 33};
    job.slow("enrich", 0.003);
    CHECK(job.run(20).cause == "skew");
    CHECK_FALSE(job.monitor.flow().vertices[1].hot_key);
  }
  SUBCASE("a hot key that the job keeps up with") {
    job.vertices[1].hot_share = 0.9;
    job.run(60);
    CHECK(job.causes.empty());
  }
  SUBCASE("a slow node") {
    job.slow("enrich", 0.001);
    job.op("enrich").costs[1] = 0.01;
    const api::HealthInfo& health = job.run(20);
    CHECK(health.cause == "heavy_code");
    CHECK(has_fact(health, "task 2/4 of 'enrich' on node 'b' is busy 100 % of the time, the others 10 %"));
    CHECK(health.node == "b");
  }
}

TEST_CASE("tasks that wait for a core name their node") {
  ThreeStages job;
  job.slow("score", 0.01);
  job.op("score").without_core = 0.55;
  std::uint32_t cores = 8;
  job.each_second = [&] { job.nodes.observe(job.seen.now_ms, "a", {.cores = cores, .cpu = 1}); };
  CHECK(job.run(15).sentence ==
        "'score' is the bottleneck: node 'a' has no free core, so it waits 55 % of the time for one, and sources wait 100 % of the time");
  CHECK(job.monitor.against_scaling().empty());  // other programs have the cores
  cores = 1;
  job.run(1);
  CHECK(job.monitor.against_scaling() == "the job already uses all cores");
}

TEST_CASE("a sink that sleeps on a crowded machine is to blame if a free core would not help") {
  ThreeStages job;
  job.op("archive").without_core = 0.75;
  job.slow("archive", 0.02, &StateTimes::blocking_ns);
  std::string cause = "slow_sink";
  SUBCASE("it would not") { CHECK(has_fact(job.run(20), "it also waits 75 % of the time for a core of node 'a'")); }
  SUBCASE("its input is bounded") { job.vertices[0] = {job.vertices[0].chain, 2, 0, 1e6, QueuedVertex::Input::Bounded}; }
  SUBCASE("it would") {
    job.op("archive").cost_s = 0.004;
    cause = "no_free_cores";
  }
  job.run(20);
  CHECK(job.causes == Causes{cause});
}

TEST_CASE("tasks that take turns at being full are to blame, though each has little to do") {
  QueuedJob job({{{queued_source("visits")}, 1, 100}, {{{"locate"}, queued_sink("out")}, 7}}, {{0, 1, kByKey}});
  job.op("locate") = {.name = "locate", .cost_s = 0.02, .spends = &StateTimes::blocking_ns};
  job.each_second = [&] {
    wire::TaskFigures& source = job.figures[0];
    source.time.backpressured_ns += std::exchange(source.time.idle_ns, 0);
    for (std::uint32_t task = 1; task <= 7; ++task) source.outputs[0].backpressured_ns[task] = source.time.backpressured_ns / 7;
  };
  SUBCASE("together they fill the time") { CHECK(job.run(30).cause == "blocking_code"); }
  SUBCASE("they do not") {
    job.op("locate").cost_s = 0.001;
    CHECK(job.run(30).cause == "backpressure");
  }
}

TEST_CASE("a join that explodes is named, and not the sink that its results flood") {
  Joined job;
  job.run(60);
  SUBCASE("it explodes") {
    job.op("match").fan_out = 140;
    job.vertices[2].hot_share = 0.9;
    const api::HealthInfo& health = job.run(30);
    CHECK(health.sentence.starts_with("join 'match' explodes: each record finds 140 matches, 90 % have the key 'guest', and sources wait"));
    CHECK(has_fact(health, "earlier, the number of matches per record was 1"));
    CHECK(job.causes == Causes{"exploding_join"});
  }
  SUBCASE("it has always had twenty matches, and the sink gets slow") {
    job.op("match").fan_out = 20;
    job.run(60);
    job.op("archive") = {"archive", GraphNode::Kind::Sink, 0.01, &StateTimes::server_ns};
    job.run(60);
    CHECK(job.causes == Causes{"slow_sink"});
  }
  SUBCASE("it has many matches for good while the job keeps up") {
    job.op("archive").cost_s = 1e-6;
    job.op("match").fan_out = 150;
    CHECK_FALSE(job.run(400).cause);
    job.vertices[2].hot_share = 0.9;
    CHECK(job.run(20).sentence == "join 'match' explodes: each record finds 150 matches, 90 % have the key 'guest'");
  }
  SUBCASE("its matches keep growing while the job keeps up") {
    job.op("archive").cost_s = 1e-7;
    job.each_second = [&] { job.op("match").fan_out += 10; };
    CHECK(job.run(40).level == "warning");
    CHECK(job.run(360).sentence.ends_with(", and the matches keep growing"));
    CHECK(job.causes == Causes{"exploding_join"});
  }
}

TEST_CASE("a silent partition is named where windows wait for it") {
  Windowed job;
  job.run(20);
  job.silent_since_ms = job.seen.now_ms;
  SUBCASE("others go on") {
    CHECK(job.run(10).cause == "silent_partition");
    const api::HealthInfo& health = job.run(170);
    CHECK(health.sentence == "no window has closed for 3 min: partition 7 of 'orders' is silent");
    CHECK(health.level == "stuck");
    CHECK(health.since_ms == job.silent_since_ms);
    CHECK(health.task == 1);
    job.silent_since_ms.reset();
    CHECK(job.run(5).level == "ok");
  }
  SUBCASE("its task has no split open") {
    job.vertices[0].input = QueuedVertex::Input::Untold;
    job.each_second = [&, windows = job.each_second, read = job.figures[1].records_read] {
      windows();
      job.figures[1].chain[1].event_time.emplace();
      job.figures[1].records_read = read;
    };
    CHECK(job.run(10).sentence == "no window has closed for 10 s: task 2/2 of 'orders' is silent");
  }
  SUBCASE("all are silent") {
    job.vertices[0].arrivals_per_s = 0;
    job.run(600);
    CHECK(job.causes.empty());
  }
  SUBCASE("it will be passed over") {
    job.idle_after_ms = 30'000;
    job.run(29);
    CHECK(job.causes.empty());
  }
  SUBCASE("its source is paused") {
    job.seen.limits["orders"] = 0;
    job.run(600);
    CHECK(job.causes.empty());
  }
  SUBCASE("it is silent time and again") {
    for (int round = 0; round < 5; ++round) {
      job.run(20);
      job.silent_since_ms = job.seen.now_ms;
    }
    CHECK(job.causes == Causes{"silent_partition", ""});
  }
}

TEST_CASE("a partition that never had a record is named, also when the others had all theirs at the start") {
  Windowed job;
  job.vertices[0].arrivals_per_s = 0;
  job.vertices[0].backlog = 500;
  job.silent_since_ms = job.seen.now_ms;
  job.each_second = [&, windows = job.each_second] {
    windows();
    job.figures[2].watermark_ms = job.figures[3].watermark_ms = EventTime::min().ms;
  };
  CHECK(job.run(1).cause == std::nullopt);
  CHECK(job.monitor.rates().read_per_s == doctest::Approx(500).epsilon(0.01));
  CHECK(job.run(15).cause == "silent_partition");
}

TEST_CASE("event time that hardly advances is named with the watermark") {
  Windowed job;
  job.each_second = [&, windows = job.each_second] {
    windows();
    const std::int64_t event_ms = job.seen.now_ms / 1000;
    for (const std::uint32_t task : {0, 1}) job.figures[task].chain[1].event_time = {"orders/2", 0, event_ms, event_ms, 0, {}, 4};
    for (const std::uint32_t task : {2, 3}) job.figures[task].watermark_ms = event_ms;
  };
  job.run(10);
  CHECK(job.causes.empty());
  const api::HealthInfo& health = job.run(20);
  CHECK(health.cause == "slow_event_time");
  CHECK(health.sentence.find("the watermark is at 1970-01-") != std::string::npos);
}

TEST_CASE("late records are named with how late they are, but not a stray one") {
  Windowed job;
  job.run(20);
  job.late_per_s = 2;
  job.run(1);
  job.late_per_s = 0;
  job.run(20);
  CHECK(job.causes.empty());
  job.late_per_s = 30;
  const api::HealthInfo& health = job.run(20);
  CHECK(health.sentence.starts_with("'enrich' drops 3 % of its records as late: they arrive up to 4"));
  CHECK(health.sentence.ends_with(" s out of order, and the watermark allows 5 s"));
  CHECK(health.level == "warning");
}

TEST_CASE("late records are a share of the rows before their pre-aggregation") {
  Windowed job;
  job.op("parse") = {.name = "totals/merge-2", .fan_out = 0.05};
  job.begin_attempt();
  job.late_per_s = 30;
  CHECK(job.run(20).sentence.starts_with("'enrich' drops 3 % of its records as late"));
  job.vertices[0].arrivals_per_s = 100'000;
  CHECK_FALSE(job.run(90).cause);
}

TEST_CASE("the out-of-orderness is told although the first task does not know it") {
  Windowed job;
  job.late_per_s = 30;
  job.each_second = [&, usual = job.each_second] {
    usual();
    job.figures[0].chain[1].event_time.emplace();
  };
  CHECK(job.run(20).sentence.ends_with("the watermark allows 5 s"));
}

TEST_CASE("an event time in the future is named when it makes the other records late") {
  Windowed job;
  job.late_per_s = 1000;
  std::int64_t lateness_s = 35;
  job.each_second = [&, usual = job.each_second] {
    usual();
    job.figures[2].watermark_ms = QueuedJob::kStartMs + 7'200'000;
    job.figures[2].chain[0].lateness.add(lateness_s * 1'000'000'000);
  };
  CHECK(job.run(20).sentence.ends_with("the watermark allows 5 s"));  // all times are ahead, as in another time zone
  lateness_s = 7200;
  CHECK(job.run(20).sentence.starts_with(
      "'enrich' drops 100 % of its records as late: an event time in the future has moved the watermark to 2027-01-15"));
}

TEST_CASE("a source that skips nearly all rows is not idle") {
  ThreeStages job;
  std::uint64_t& bad = job.figures[0].chain[0].bad_rows.emplace();
  job.vertices[0].arrivals_per_s = 0;
  job.run(10);
  ++bad;
  job.run(30);
  job.vertices[0].arrivals_per_s = 1000;
  job.each_second = [&] { bad += 100; };
  job.run(30);
  CHECK(job.causes.empty());
  job.vertices[0].arrivals_per_s = 0;
  CHECK(job.run(30).sentence == "source 'orders' skips 100 % of its rows: it cannot parse them");
  CHECK(job.causes == Causes{"bad_rows"});
}

TEST_CASE("state on disk is a fact, and a full disk under it the cause") {
  ThreeStages job;
  OperatorProfile& score = job.figures[3].chain[1];
  score.state_bytes = score.disk_bytes = 3ULL << 30;
  CHECK(job.run(20).facts == std::vector<std::string>{"'score' exceeds its memory budget, and keeps 3 GiB of state on disk"});
  score.full_disk = "the disk of /data is full";
  CHECK(job.run(2).sentence == "'score' waits for disk space for its state: the disk of node 'b' is full");
  CHECK(job.run(1).facts.back() == "'score' exceeds its memory budget, and keeps 3 GiB of state on disk");
  score.full_disk.clear();
  job.run(20);
  CHECK(job.causes == Causes{"full_disk", ""});
}

TEST_CASE("memory is named while there is time") {
  constexpr std::uint64_t kMiB = 1 << 20;
  ThreeStages job;
  std::uint64_t growth = 3 * kMiB / 2;
  job.seen.workers = {{"a", 7000 * kMiB, 8192 * kMiB}};
  job.each_second = [&] { job.figures[2].chain[1].state_bytes = (job.seen.workers[0].memory_bytes += growth) / 2; };
  SUBCASE("it grows to the limit") {
    CHECK(job.run(60).sentence ==
          "'score' will reach the memory limit of 8 GiB in about 12 min: with its state, the worker on node 'a' grows by 90 MiB a minute");
  }
  SUBCASE("it is near the limit") {
    growth = 0;
    CHECK(job.run(60).sentence == "'score' is near the memory limit of 8 GiB: with its state, the worker on node 'a' uses 85 %");
  }
  SUBCASE("its sources wait") {
    growth = 0;
    MetricFigures waits;
    waits.name = "memory_waits";
    job.each_second = [&] {
      ++waits.count;
      job.figures[0].operators = {{"read", {}, {waits}}};
    };
    CHECK(job.run(30).sentence == "the worker on node 'a' is near the memory limit of 8 GiB: it uses 85 %; sources slow down");
    job.each_second = [] {};
    CHECK(job.run(60).sentence == "the worker on node 'a' is near the memory limit of 8 GiB: it uses 85 %");
  }
  SUBCASE("its state will go to disk in time") {
    job.seen.state = {.uses_disk = true, .operators = {"score"}};
    job.seen.workers[0].memory_bytes = 6000 * kMiB;
    job.run(120);
    CHECK(job.causes.empty());
  }
  SUBCASE("only the state of another operator will") {
    job.seen.state = {.uses_disk = true, .operators = {"enrich"}};
    CHECK(job.run(60).sentence.starts_with("'score' will reach the memory limit"));
  }
  SUBCASE("it grows far from the limit") {
    job.seen.workers[0].memory_bytes = 100 * kMiB;
    job.run(600);
    CHECK(job.causes.empty());
  }
  SUBCASE("it grows at the start, and then stays") {
    job.seen.workers = {{"a", 30 * kMiB, 256 * kMiB}};
    growth = kMiB / 2;
    job.run(40);
    growth = 0;
    job.run(120);
    CHECK(job.causes.empty());
  }
  SUBCASE("it goes on as it began") {
    job.seen.workers = {{"a", 30 * kMiB, 256 * kMiB}};
    growth = kMiB / 2;
    CHECK(job.run(75).cause == "memory_limit");
  }
  SUBCASE("its state has few bytes itself, and the worker ends without a word") {
    job.seen.workers[0].memory_bytes = 8100 * kMiB;
    job.each_second = [&] { job.figures[2].chain[1].state_bytes = (job.seen.workers[0].memory_bytes += growth) / 1000; };
    CHECK(job.run(30).operator_name == "score");
    job.monitor.note({job.seen.now_ms, "restart", "its worker was killed"});
    CHECK(job.run(1).sentence == "restarted 1 s ago: a worker has reached the memory limit");
    CHECK(has_fact(job.monitor.health(), "its worker was killed (memory was nearly used up)"));
  }
  SUBCASE("a function leaks, and the only state is a source's position") {
    job.each_second = [&] {
      job.seen.workers[0].memory_bytes += growth;
      ++job.figures[0].chain[0].state_bytes;
    };
    CHECK(job.run(60).sentence.starts_with("the worker on node 'a' will reach the memory limit"));
  }
  SUBCASE("it was too fast for a warning") {
    const ErrorDetails details{.code = error_codes::kOutOfMemory, .operator_name = "score"};
    job.monitor.note({job.seen.now_ms, "restart", "operator 'score' failed: std::bad_alloc", {}, details});
    const api::HealthInfo& health = job.run(1);
    CHECK(health.sentence == "restarted 1 s ago: 'score' has reached the memory limit");
    CHECK(health.vertex == 1);
    job.seen.status = "failed";
    job.seen.message = "operator 'score' failed: std::bad_alloc";
    job.seen.details = details;
    CHECK(job.run(1).level == "failed");
    CHECK(job.causes == Causes{"memory_limit"});
  }
}

TEST_CASE("checkpoints that do not complete are named with what they wait for") {
  ThreeStages job;
  CheckpointSight& checkpoints = job.seen.checkpoints;
  checkpoints = {.interval = 10s, .completed_ms = job.seen.now_ms};
  SUBCASE("a full disk") {
    checkpoints.failure = "cannot write parts.mdb: the disk is full; free some space";
    checkpoints.failure_details = error_codes::kDiskFull;
    checkpoints.failure_node = "c";
    job.nodes.store_failed(job.seen.now_ms, "c", checkpoints.failure, checkpoints.failure_details);
    CHECK(job.run(840).sentence == "no checkpoint for 14 min: the disk of node 'c' is full");
    checkpoints = {.interval = 10s, .completed_ms = job.seen.now_ms};  // without that node
    CHECK(job.run(10).sentence == "the disk of node 'c' is full");
    CHECK(job.monitor.health().level == "warning");
    job.nodes.observe(job.seen.now_ms, "c", {});
    CHECK(job.run(10).level == "ok");
  }
  SUBCASE("the limit of another job's store") {
    job.nodes.store_failed(job.seen.now_ms, "a", "parts.mdb is full: it may hold 1 MiB", error_codes::kStoreFull);
    CHECK(job.run(10).level == "ok");
  }
  SUBCASE("another failure") {
    checkpoints.failure = "it timed out";
    CHECK_FALSE(job.run(10).cause);
    CHECK(job.run(170).sentence == "no checkpoint for 3 min: it timed out");
  }
  SUBCASE("a task that writes") {
    checkpoints = {.interval = 10s, .under_way = 41, .under_way_since_ms = job.seen.now_ms, .waits_for = {4, 3}};
    job.figures[3].checkpoints = {{.checkpoint = 41, .phase = wire::CheckpointPhase::Writing, .bytes = 800 << 20}};
    job.figures[4].checkpoints = {{.checkpoint = 41}};
    CHECK_FALSE(job.run(12).cause);
    CHECK(job.monitor.checkpoint_wait() ==
          "checkpoint 41 has waited 12 s for task 2/2 of 'enrich', which has written 800 MiB, and for 1 more task");
    CHECK(job.run(20).cause == "slow_checkpoint");
  }
}

TEST_CASE("a lost node is the cause until the job has caught up") {
  ThreeStages job;
  job.slow("score", 0.001, &StateTimes::blocking_ns);
  job.run(60);
  job.seen.status = "restarting";
  job.run(1);
  job.nodes.miss(job.seen.now_ms, "f");
  job.monitor.note({job.seen.now_ms, "node", "it does not answer", "f"});
  CHECK(job.run(1).sentence == "node 'f' was lost 1 s ago: the job restarts from its last checkpoint");
  job.seen.status = "running";
  job.vertices[0].backlog = 100'000;
  job.begin_attempt();
  CHECK(job.run(21).sentence == "node 'f' was lost 22 s ago: the lag is 79 s, and will be gone in about 79 s");
  CHECK(job.monitor.rates().lag->catch_up_s == doctest::Approx(79).epsilon(0.02));
  CHECK(job.run(140).sentence == "node 'f' was lost 3 min ago: the job runs again and has caught up");
  job.run(150);
  CHECK(job.causes == Causes{"lost_node", ""});
}

TEST_CASE("a new fault precedes a lost node from which the job has not caught up") {
  ThreeStages job;
  job.slow("score", 0.001, &StateTimes::blocking_ns);
  job.run(60);
  job.seen.status = "restarting";
  job.run(1);
  job.monitor.note({job.seen.now_ms, "node", "it does not answer", "f"});
  job.run(1);
  job.seen.status = "running";
  job.vertices[0].backlog = 100'000;
  job.begin_attempt();
  REQUIRE(job.run(21).cause == "lost_node");
  job.seen.faults = {{.cause = diagnosis::Cause::Quarantine, .level = diagnosis::Level::Warning, .began_ms = job.seen.now_ms, .hold = 0s}};
  CHECK(job.run(1).cause == "quarantine");
}

TEST_CASE("a node that has returned is not blamed for a later outage") {
  ThreeStages job;
  job.run(15);
  job.monitor.note({job.seen.now_ms, "node", "it does not answer", "f"});
  job.run(10);
  job.nodes.observe(job.seen.now_ms, "f", {});
  job.seen.checkpoints.completed_ms = job.seen.now_ms;
  job.seen.status = "restarting";
  CHECK(job.run(1).cause != "lost_node");
}

TEST_CASE("a node's trouble does not hide a job's own") {
  Windowed job;
  std::string cause = "late_data";
  SUBCASE("late records") { job.late_per_s = 30; }
  SUBCASE("a bottleneck from just before") {
    job.slow("enrich", 0.01);
    cause = "heavy_code";
  }
  job.run(15);
  job.nodes.observe(job.seen.now_ms, "a", {.disk_free_bytes = 0, .disk_bytes = 1 << 30});
  job.seen.checkpoints.interval = 10s;
  job.monitor.note({job.seen.now_ms, "node", "it does not answer", "f"});
  const api::HealthInfo& health = job.run(21);
  CHECK(health.cause == cause);
  CHECK(health.facts[0].starts_with("the disk of node 'a' is full"));
  CHECK(health.facts[1].starts_with("node 'f' was lost"));
}

TEST_CASE("a job that does not run says why") {
  ThreeStages job;
  job.run(10);
  SUBCASE("restarts") {
    const std::string why = "operator 'parse' failed at visits.csv:88412: signal 11";
    job.monitor.note({job.seen.now_ms, "restart", why});
    CHECK_FALSE(job.run(1190).cause);
    job.monitor.note({job.seen.now_ms, "restart", why});
    CHECK(job.run(10).sentence == "restarted 2 times in 20 min: " + why);
    job.monitor.note({job.seen.now_ms, "deploy", "upgraded"});
    CHECK(job.run(1).level == "ok");
  }
  SUBCASE("a sink's disk") {
    job.seen.status = "failed";
    job.seen.message = "operator 'archive' failed at 0:58: cannot write /data/out/.part-1.inprogress: No space left on device (3 times)";
    job.seen.details = ErrorDetails{.code = error_codes::kDiskFull, .operator_name = "archive", .path = "/data/out/.part-1.inprogress"};
    CHECK(job.run(1).sentence == "failed: the disk of '/data/out' is full");
    CHECK(job.monitor.health().operator_name == "archive");
  }
  SUBCASE("a value that reads like another failure") {
    job.seen.status = "failed";
    job.seen.message = "operator 'score' failed: cannot cast File too large, std::bad_alloc, or operator 'parse' failed";
    job.seen.details = ErrorDetails{.operator_name = "score"};
    CHECK(job.run(1).cause == "failed");
    CHECK(job.monitor.health().operator_name == "score");
  }
  SUBCASE("a call that hangs") {
    job.seen.status = "failed";
    job.seen.message = "a worker ended: orders -> parse (1/2) has not returned for 30000 ms: it is looping or blocked";
    job.seen.details = error_codes::kHang;
    CHECK(job.run(1).cause == "blocking_code");
    CHECK(has_fact(job.monitor.health(), job.seen.message));
  }
  SUBCASE("slots") {
    job.seen.status = "waiting";
    job.seen.message = "it needs 4 slots, and 2 are free: start another node, or run with less parallelism: a 2 of 16";
    job.seen.details = ErrorDetails{.code = error_codes::kNoSlots, .subject = "it needs 4 slots, and 2 are free"};
    CHECK(job.run(3).sentence == "waiting for slots: it needs 4 slots, and 2 are free");
    CHECK(job.monitor.flow().vertices.size() == 3);
    CHECK_FALSE(job.monitor.rates().read_per_s);
  }
  SUBCASE("a server") {
    job.figures[4].operators = {{.name = "archive", .late = {}, .metrics = {}, .waits = "cannot reach db:5432"}};
    CHECK(job.run(5).sentence == "sink 'archive' waits for its server: cannot reach db:5432");
  }
  SUBCASE("a worker that sends nothing") {
    const wire::TaskFigures last = job.figures[3];
    job.each_second = [&] { job.figures[3] = last; };
    CHECK(job.run(9).level == "ok");
    CHECK_FALSE(job.monitor.task(3).time);
    CHECK_FALSE(job.monitor.flow().vertices[1].in_per_s);
    CHECK(job.run(1).sentence == "no metrics for 10 s from 1 task on node 'b'");
  }
  SUBCASE("its end") {
    job.slow("score", 0.01);
    job.run(20);
    job.seen.status = "cancelled";
    CHECK(job.run(1) == api::HealthInfo{.level = "ended", .sentence = "cancelled"});
  }
}

TEST_CASE("a healthy job has no cause") {
  ThreeStages job;
  QueuedVertex& source = job.vertices[0];
  job.slow("score", 0.0005);
  std::string sentence = "keeping up: 1,000 records a second, with room for 4 times as many";
  SUBCASE("at ease") {}
  SUBCASE("nearly full") {
    job.slow("score", 0.0018, &StateTimes::blocking_ns);
    sentence = "keeping up: 1,000 records a second, with little room for more";
  }
  SUBCASE("idle") {
    source.arrivals_per_s = 0;
    sentence = "idle: no record for ";
  }
  SUBCASE("paused") {
    job.seen.limits["orders"] = 0;
    sentence = "paused: no source reads until it is resumed";
  }
  SUBCASE("limited") {
    job.seen.limits["orders"] = 100;
    sentence = "keeping up with its rate limit: 100 records a second, with room for over 10 times as many";
  }
  SUBCASE("on a crowded machine") {
    job.slow("parse", 0.0019);
    job.op("parse").without_core = 0.9;
  }
  SUBCASE("with a source that sleeps until its next record") {
    source.input = QueuedVertex::Input::Untold;
    source.arrivals_per_s = 1e6;
    job.slow("orders", 0.002, &StateTimes::blocking_ns);
    sentence = "keeping up: ";
  }
  SUBCASE("with a bounded input") {
    source = {source.chain, 2, 0, 4000 * 600, QueuedVertex::Input::Bounded};
    sentence = "running at full speed, 3,990 records a second, with input for about 9 min; 'score' sets the pace";
  }
  SUBCASE("with a source that gives as much as is taken") {
    source = {source.chain, 2, 1e9, 0, QueuedVertex::Input::Untold};
    job.slow("score", 9e-6);
    sentence = "running at full speed, 200,000 records a second; 'score' sets the pace";
  }
  SUBCASE("with bursts that take twenty seconds") {
    source.arrivals_per_s = 0;
    job.slow("score", 0.01, &StateTimes::blocking_ns);
    job.each_second = [&] { source.backlog += (job.seen.now_ms - QueuedJob::kStartMs) % 35'000 == 20'000 ? 4000 : 0; };
    job.run(100);
    sentence = "";
  }
  SUBCASE("with a backlog") {
    source.backlog = 3000 * 600;
    sentence = "catching up at 3,990 records a second, for about 9 min more; 'score' sets the pace";
  }
  const api::HealthInfo& health = job.run(60);
  CHECK(health.sentence.substr(0, sentence.size()) == sentence);
  CHECK(health.level == "ok");
  CHECK(job.causes.empty());
}

TEST_CASE("of several causes the worst is the sentence, and the others are facts") {
  Windowed job;
  job.late_per_s = 30;
  job.slow("enrich", 0.01);
  job.seen.checkpoints = {
      .interval = 10s, .failure = "No space left on device", .failure_node = "a", .failure_details = error_codes::kDiskFull};
  const api::HealthInfo& health = job.run(30);
  CHECK(health.cause == "full_disk");
  REQUIRE(health.facts.size() >= 2);
  CHECK(health.facts[0].starts_with("'enrich' is the bottleneck"));
  CHECK(health.facts[1].starts_with("'enrich' drops"));
}

TEST_CASE("two sources may each have a bottleneck") {
  QueuedJob job({{{queued_source("left"), {"a"}, queued_sink("x")}, 1, 500}, {{queued_source("right"), {"b"}, queued_sink("y")}, 1, 500}},
                {});
  job.op("a").cost_s = job.op("b").cost_s = 0.01;
  const api::HealthInfo& health = job.run(30);
  CHECK(health.operator_name == "a");
  CHECK(health.facts.front().starts_with("'b' is the bottleneck"));
}

TEST_CASE("a cause comes within seconds, does not flicker, and goes") {
  ThreeStages job;
  job.vertices[0].input = QueuedVertex::Input::Untold;
  job.run(30);
  job.slow("score", 0.01, &StateTimes::blocking_ns);
  job.run(2);
  job.slow("score", 1e-6);
  CHECK_FALSE(job.run(30).cause);  // a hiccup
  job.slow("score", 0.01, &StateTimes::blocking_ns);
  const std::optional<std::int64_t> since_ms = job.run(9).since_ms;
  CHECK(since_ms);
  for (int round = 0; round < 10; ++round) {
    job.slow("score", 1e-6);
    job.run(6);
    job.slow("score", 0.01, &StateTimes::blocking_ns);
    job.run(10);
  }
  CHECK(job.monitor.health().since_ms == since_ms);
  job.slow("score", 1e-6);
  job.run(20);
  CHECK(job.causes == Causes{"blocking_code", ""});
}

TEST_CASE("a cause outlasts a time in which the leader stood still") {
  ThreeStages job;
  job.slow("score", 0.01);
  const std::optional<std::int64_t> since_ms = job.run(30).since_ms;
  job.seen.now_ms += 200'000;
  CHECK(job.run(20).since_ms == since_ms);
  CHECK(job.causes == Causes{"heavy_code"});
}

TEST_CASE("a rescale ends a cause at once, or keeps its beginning") {
  ThreeStages job;
  job.slow("score", 0.01, &StateTimes::blocking_ns);
  const std::optional<std::int64_t> since_ms = job.run(30).since_ms;
  job.vertices[1].parallelism = 3;
  job.begin_attempt();
  CHECK_FALSE(job.run(1).cause);
  CHECK(job.run(5).since_ms == since_ms);
  job.vertices[1].parallelism = 40;
  job.begin_attempt();
  job.run(60);
  CHECK(job.causes == Causes{"blocking_code", "", "blocking_code", ""});
}

TEST_CASE("rates and shares are those of the last seconds") {
  ThreeStages job;
  job.slow("score", 0.001);
  job.op("parse").fan_out = 0.5;
  job.each_second = [&] { job.figures[4].chain[0].latency.add(20'000'000, 100); };
  job.run(30);
  const api::FlowInfo flow = job.monitor.flow();
  const auto near = [](double value) { return doctest::Approx(value).epsilon(0.01); };
  CHECK(*job.monitor.rates().read_per_s == near(1000));
  CHECK(*job.monitor.rates().written_per_s == near(500));
  CHECK(job.monitor.rates().latency_ms->p99 == doctest::Approx(20).epsilon(0.13));
  CHECK(*flow.edges[0].records_per_s == near(500));
  CHECK(flow.edges[0].stream == "parse");
  CHECK(flow.vertices[1].time->busy == near(0.25));
  CHECK(flow.vertices[1].time->idle == near(0.75));
  CHECK(*flow.vertices[1].operators[1].time == near(0.25));
  CHECK_FALSE(flow.vertices[1].worst);
  CHECK_FALSE(flow.edges[0].bytes_per_s);
  job.vertices[0].arrivals_per_s = 0;
  job.run(9);
  CHECK(job.monitor.rates().read_per_s == 0);
}

TEST_CASE("the graph shows the backpressure of the sender that waits most") {
  ThreeStages job;
  job.each_second = [&] {
    wire::TaskFigures& sender = job.figures[1];
    sender.outputs[0].backpressured_ns[2] = sender.time.backpressured_ns += std::exchange(sender.time.idle_ns, 0);
  };
  job.run(10);
  const api::FlowInfo flow = job.monitor.flow();
  CHECK(*flow.edges[0].backpressure == doctest::Approx(1).epsilon(0.01));
  REQUIRE(flow.vertices[0].worst);
  CHECK(flow.vertices[0].worst->task == 1);
}

TEST_CASE("an edge of a chain that branches has the stream of the operator and port that feed it") {
  QueuedJob job({{{queued_source("orders"), {"refunds"}, {"valid"}}, 1, 100}, {{queued_sink("out")}, 1}}, {{0, 1, kByKey}});
  job.figures[0].outputs[0].node = 1;
  job.run(10);
  CHECK(job.monitor.flow().edges[0].stream == "refunds");
  job.figures[0].outputs[0].port = 2;
  job.run(2);
  CHECK(job.monitor.flow().edges[0].stream == "refunds:2");
}

TEST_CASE("a sink whose rows wait in its buffer is slow before it causes backpressure") {
  ThreeStages job;
  job.figures[4].chain[0].unwritten = SinkBacklog{.bytes = 3 << 20, .seconds = 40};
  CHECK(job.run(10).sentence == "sink 'archive' is the bottleneck: its rows have waited 40 s for its server");
  CHECK(job.monitor.rates().lag->seconds < 1);
}

TEST_CASE("figures that are missing or make no sense give no cause") {
  ThreeStages job;
  job.each_second = [&] {
    job.figures[0].outputs[0].backpressured_ns[999] += 1000;
    job.figures[1].watermark_holder = 999;
    job.figures[999].time.busy_ns += 1000;
  };
  CHECK(job.run(20).level == "ok");
  JobMonitor fresh;
  fresh.observe({.now_ms = job.seen.now_ms, .shape = &job.shape});
  CHECK(fresh.health().level == "unknown");
  CHECK_FALSE(fresh.rates().read_per_s);
  CHECK_FALSE(fresh.task(999).time);
}

TEST_CASE("a user's text stays on one line, between quotes, and is cut") {
  const std::string name = "<b>\x1b[2J\n" + std::string(71, 'x') + "ééé";
  QueuedJob job({{{queued_source("in"), {.name = name, .cost_s = 0.1}, queued_sink("out")}, 1, 100}}, {});
  CHECK(job.run(20).sentence.starts_with("'<b>\uFFFD[2J " + std::string(71, 'x') + "é…' is the bottleneck"));
}

TEST_CASE("a node's problem is a sentence") {
  constexpr std::uint64_t kGiB = 1 << 30;
  NodeMonitor nodes;
  MachineLoad load{16, 0.5, 8 * kGiB, 64 * kGiB, 400 * kGiB, 480 * kGiB};
  const auto sentence_after = [&](int seconds, std::uint64_t written_per_s = 0) {
    for (int second = 1; second <= seconds; ++second) {
      *load.disk_free_bytes -= written_per_s;
      nodes.observe(1000 * second, "c", load);
    }
    return nodes.problem(1000 * seconds, "c").value_or(api::HealthInfo()).sentence;
  };
  SUBCASE("none, though its disk is written fast") { CHECK(sentence_after(60, kGiB).empty()); }
  SUBCASE("a disk that fills") {
    load.disk_free_bytes = 11 * kGiB;
    CHECK(sentence_after(64, kGiB / 64) == "the disk of node 'c' will be full in about 11 min: 10 GiB of 480 GiB are free");
  }
  SUBCASE("a full disk") {
    load.disk_free_bytes = kGiB / 8;
    CHECK(sentence_after(1) == "the disk of node 'c' is full: 128 MiB of 480 GiB are free");
    nodes.store_failed(1000, "c", "No space left on device", error_codes::kDiskFull);
    load.disk_free_bytes = 400 * kGiB;
    CHECK(sentence_after(2).empty());
  }
  SUBCASE("a store at its limit") {
    nodes.store_failed(0, "c", "parts.mdb is full: it may hold 1 MiB", error_codes::kStoreFull);
    CHECK(sentence_after(60) == "the checkpoint store on the disk of node 'c' is full");
    CHECK(sentence_after(100).empty());
  }
  SUBCASE("memory") {
    load.memory_used_bytes = 62 * kGiB;
    CHECK(sentence_after(1) == "97 % of the memory of node 'c' is in use");
  }
  SUBCASE("cores") {
    load.cpu = 1;
    CHECK(sentence_after(30).empty());
    CHECK(sentence_after(181) == "all cores of node 'c' have been busy for 3 min");
  }
  SUBCASE("silence") {
    sentence_after(1);
    nodes.miss(5000, "c");
    CHECK(nodes.problem(31'000, "c")->sentence == "node 'c' has not answered for 30 s");
    CHECK(sentence_after(1).empty());
  }
}
