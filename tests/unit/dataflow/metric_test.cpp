// Metrics that functions make: to whom they belong, and what they refuse.
#include <weir/dataflow/metric.hpp>

#include <doctest/doctest.h>

#include <limits>
#include <thread>

#include <weir/base/result.hpp>

using namespace weir;
using metric::Counter;
using metric::Gauge;
using metric::Histogram;

TEST_CASE("a metric that belongs to no operator counts by itself, together with its copies") {
  const Counter counter("seen");
  const Counter copy = counter;
  counter.add();
  copy.add(4);
  CHECK(counter.value() == 5);
}

TEST_CASE("copies that are made while an operator is made are that operator's, one for each name") {
  const Counter prototype("seen");
  OperatorMetrics first("first");
  OperatorMetrics second("second");
  const auto made_for = [&](OperatorMetrics& metrics) {
    const MetricScope scope(&metrics);
    return std::pair(prototype, Counter("seen"));
  };
  const auto of_first = made_for(first);
  const auto of_second = made_for(second);
  of_first.first.add(1);
  of_first.second.add(2);
  of_second.first.add(10);
  const Counter later = of_first.first;  // as when a call takes its function along
  later.add(4);
  CHECK(prototype.value() == 0);
  REQUIRE(first.figures().metrics.size() == 1);
  CHECK(first.figures().metrics[0].count == 7);
  CHECK(second.figures().metrics[0].count == 10);
}

TEST_CASE("a metric is shown from the beginning") {
  OperatorMetrics metrics("parse");
  const MetricScope scope(&metrics);
  const Counter counter("bad_lines");
  const OperatorFigures figures = metrics.figures();
  CHECK(figures.name == "parse");
  CHECK_FALSE(figures.late);
  REQUIRE(figures.metrics.size() == 1);
  CHECK(figures.metrics[0].name == "bad_lines");
  CHECK(figures.metrics[0].count == 0);
}

TEST_CASE("a gauge is what it was set to last") {
  const Gauge gauge("waiting");
  gauge.set(5);
  gauge.add(-1.5);
  CHECK(gauge.value() == 3.5);
}

TEST_CASE("a value falls into the first bucket whose bound it does not exceed") {
  OperatorMetrics metrics("pay");
  const MetricScope scope(&metrics);
  const Histogram amounts("amounts", {-1, 10, 100});
  for (const double value : {-5.0, -1.0, 10.0, 10.1, 100.0, 101.0, std::numeric_limits<double>::quiet_NaN()}) amounts.observe(value);
  CHECK(metrics.figures().metrics[0].buckets == std::vector<std::uint64_t>{2, 1, 2, 1});
  CHECK(amounts.count() == 6);
  CHECK(amounts.sum() == doctest::Approx(215.1));
}

TEST_CASE("names that Prometheus would refuse are refused at once") {
  for (const char* name : {"", "bad lines", "7th", "a-b", "na\xc3\xafve", "x{y=\"z\"}", "a\nb"}) {
    CAPTURE(name);
    CHECK_THROWS_AS(Counter{name}, Failure);
  }
  CHECK_THROWS_WITH_AS(
      Counter("bad lines"),
      "a metric cannot be named 'bad lines': names consist of letters, digits and _, do not begin with a digit, and have at most 100 "
      "characters, as in 'bad_lines'",
      Failure);
  CHECK_NOTHROW(Counter(std::string(100, 'a')));
  CHECK_THROWS_AS(Counter(std::string(101, 'a')), Failure);
}

TEST_CASE("bounds ascend") {
  const double infinity = std::numeric_limits<double>::infinity();
  for (const std::vector<double>& bounds : {std::vector<double>{}, {1, 1}, {2, 1}, {1, infinity}, std::vector<double>(51, 0)}) {
    CHECK_THROWS_WITH_AS(Histogram("amounts", bounds),
                         "the histogram 'amounts' needs from 1 to 50 bounds in ascending order, as in {1, 10, 100}", Failure);
  }
}

TEST_CASE("an operator has a hundred metrics at most") {
  OperatorMetrics metrics("parse");
  const MetricScope scope(&metrics);
  for (int i = 0; i < 100; ++i) Counter("of_user_" + std::to_string(i)).add();
  CHECK_NOTHROW(metrics.check());
  const Counter one_more("of_user_100");
  one_more.add();
  CHECK(metrics.figures().metrics.size() == 100);
  CHECK_THROWS_WITH_AS(metrics.check(),
                       "an operator may have 100 metrics, and 'of_user_100' exceeds that limit; do not build metric names "
                       "from values in the records",
                       PermanentFailure);
}

TEST_CASE("one name is one metric of an operator") {
  OperatorMetrics metrics("parse");
  const MetricScope scope(&metrics);
  const Counter counter("lines");
  const Gauge gauge("lines");
  CHECK_THROWS_WITH_AS(metrics.check(), "there are two metrics 'lines': a counter and a gauge; give one of them another name",
                       PermanentFailure);
}

TEST_CASE("where functions call other threads, none of their updates is lost") {
  constexpr int kThreads = 4;
  constexpr std::uint64_t kUpdates = 20'000;
  OperatorMetrics metrics("ask");
  const MetricScope scope(&metrics);
  const Counter before("before");
  metrics.share();
  const Histogram after("after", {0.5});
  std::vector<std::thread> threads;
  for (int i = 0; i < kThreads; ++i) {
    threads.emplace_back([&] {
      for (std::uint64_t n = 0; n < kUpdates; ++n) {
        before.add();
        after.observe(1);
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  CHECK(before.value() == kThreads * kUpdates);
  CHECK(after.count() == kThreads * kUpdates);
  CHECK(after.sum() == static_cast<double>(kThreads * kUpdates));
}

TEST_CASE("a job's counts and histograms are the sums of its tasks', and its gauges are theirs") {
  const MetricFigures counter{"lines", MetricKind::Counter, 3, 0, {}, {}, {}};
  const MetricFigures gauge{"waiting", MetricKind::Gauge, 0, 2.5, {}, {}, {}};
  const MetricFigures histogram{"amounts", MetricKind::Histogram, 4, 10, {1, 5}, {1, 2, 1}, {}};
  std::vector<OperatorFigures> job;
  add_task(job, {{"parse", std::uint64_t{2}, {counter, gauge, histogram}}, {"count", {}, {counter}}}, 0);
  add_task(job, {{"parse", std::uint64_t{5}, {counter, gauge, histogram}}}, 1);
  REQUIRE(job.size() == 2);
  CHECK(job[0].late == 7U);
  REQUIRE(job[0].metrics.size() == 4);
  CHECK(job[0].metrics[0].count == 6);
  CHECK(job[0].metrics[1].task == 0U);
  CHECK(job[0].metrics[2].count == 8);
  CHECK(job[0].metrics[2].value == 20);
  CHECK(job[0].metrics[2].buckets == std::vector<std::uint64_t>{2, 4, 2});
  CHECK(job[0].metrics[3].task == 1U);
  CHECK(job[0].metrics[3].value == 2.5);
  CHECK(job[1].metrics[0].count == 3);
}
