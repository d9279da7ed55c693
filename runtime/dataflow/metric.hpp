// Metrics of one's own: what a function counts or measures, to be seen beside the engine's figures while the job runs. A metric is a
// member of the function that updates it, or captured by its lambda, by value; it is made with its name and needs nothing else:
//
//   struct Fraud {
//     weir::metric::Counter alarms{"alarms"};
//     weir::metric::Histogram amounts{"amounts", {10, 100, 1000}};
//     void process(const Payment& payment, auto& context) { amounts.observe(payment.amount); … alarms.add(); }
//   };
//   lines.filter([bad = weir::metric::Counter("bad_lines")](const Line& line) { … bad.add(); … });
//
// That holds for all that an operation, a source or a sink is given, and for what these make until they are open, readers of splits too.
// Each task has its own values, which are reset when the job restarts. deploy/manual/operations/metrics.md says where they appear.
//
// An update is an addition in memory. It comes from the thread that calls the function, or, in async and async_blocking, from any.
// A metric that belongs to no operator, such as one in a test of the function, counts by itself, from any thread; see value().
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <weir/dataflow/operator_metrics.hpp>

namespace weir::metric {

/// What the kinds have in common: copies count as one, except that those of a task are the task's.
class Metric {
 public:
  Metric(const Metric& other) : cell_(here(other.cell_)) {}
  Metric& operator=(const Metric& other) {
    cell_ = here(other.cell_);
    return *this;
  }
  ~Metric() = default;

 protected:
  /// Throws Failure unless the name consists of letters, digits and _, and begins with no digit.
  explicit Metric(MetricFigures shape);

  MetricCell& cell() const { return *cell_; }

 private:
  static std::shared_ptr<MetricCell> here(const std::shared_ptr<MetricCell>& cell);

  std::shared_ptr<MetricCell> cell_;  // owned with all copies, and shown by the operator's metrics
};

/// How often something has happened.
class Counter : public Metric {
 public:
  explicit Counter(std::string name) : Metric({std::move(name), MetricKind::Counter, 0, 0, {}, {}, {}}) {}

  void add(std::uint64_t count = 1) const { cell().add(cell().count, count); }
  std::uint64_t value() const { return cell().count.load(std::memory_order_relaxed); }
};

/// How much of something there is at the moment.
class Gauge : public Metric {
 public:
  explicit Gauge(std::string name) : Metric({std::move(name), MetricKind::Gauge, 0, 0, {}, {}, {}}) {}

  void set(double value) const { cell().value.store(value, std::memory_order_relaxed); }
  void add(double difference) const { cell().add(cell().value, difference); }
  double value() const { return cell().value.load(std::memory_order_relaxed); }
};

/// How many values fell into which range: up to and with the first bound, from there up to the second, …, above the last.
class Histogram : public Metric {
 public:
  static constexpr std::size_t kMostBounds = 50;

  /// Throws Failure unless the bounds are numbers that ascend, from 1 to 50 of them.
  Histogram(std::string name, std::vector<double> bounds);

  /// What is no number is left out.
  void observe(double value) const {
    if (value != value) return;
    std::size_t bucket = 0;
    for (const double bound : cell().shape.bounds) bucket += value > bound ? 1 : 0;  // without a jump that depends on the value
    cell().add(cell().buckets[bucket], std::uint64_t{1});
    cell().add(cell().value, value);
  }
  /// How many values there were.
  std::uint64_t count() const { return cell().figures().count; }
  double sum() const { return cell().value.load(std::memory_order_relaxed); }
};

}  // namespace weir::metric
