#include <weir/dataflow/operator_metrics.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/clock.hpp>
#include <weir/base/result.hpp>
#include <weir/dataflow/operator_profile.hpp>

namespace weir {
namespace {

constinit thread_local OperatorMetrics* innermost = nullptr;

bool same(const MetricFigures& a, const MetricFigures& b) { return a.name == b.name && a.kind == b.kind && a.bounds == b.bounds; }

void add(MetricFigures& sum, const MetricFigures& more) {
  sum.count += more.count;
  sum.value += more.value;
  for (std::size_t i = 0; i < std::min(sum.buckets.size(), more.buckets.size()); ++i) sum.buckets[i] += more.buckets[i];
}

CallFigures& calls_of(OperatorProfile& profile) { return profile.calls ? *profile.calls : profile.calls.emplace(); }

}  // namespace

const char* name_of(MetricKind kind) {
  switch (kind) {
    case MetricKind::Counter: return "counter";
    case MetricKind::Gauge: return "gauge";
    case MetricKind::Histogram: return "histogram";
  }
  return "counter";
}

std::string waits_text(const std::vector<OperatorFigures>& operators) {
  std::string text;
  for (const OperatorFigures& one : operators) {
    if (!one.waits.empty()) text += (text.empty() ? "'" : "; '") + one.name + "' waits: " + one.waits;
  }
  return text;
}

void add_task(std::vector<OperatorFigures>& job, const std::vector<OperatorFigures>& task, std::uint32_t index) {
  for (const OperatorFigures& one : task) {
    auto sum = std::ranges::find(job, one.name, &OperatorFigures::name);
    if (sum == job.end()) sum = job.insert(sum, {one.name, {}, {}});
    if (sum->waits.empty()) sum->waits = one.waits;
    if (one.late) sum->late = sum->late.value_or(0) + *one.late;
    for (const MetricFigures& metric : one.metrics) {
      const auto found = std::ranges::find_if(sum->metrics, [&](const MetricFigures& known) { return same(known, metric); });
      if (metric.kind != MetricKind::Gauge && found != sum->metrics.end()) {
        add(*found, metric);
        continue;
      }
      sum->metrics.push_back(metric);
      if (metric.kind == MetricKind::Gauge) sum->metrics.back().task = index;
    }
  }
}

MetricCell::MetricCell(MetricFigures shape)
    : shape(std::move(shape)), buckets(std::make_unique<std::atomic<std::uint64_t>[]>(this->shape.bounds.size() + 1)) {}

MetricFigures MetricCell::figures() const {
  MetricFigures now = shape;
  now.count = count.load(std::memory_order_relaxed);
  now.value = value.load(std::memory_order_relaxed);
  if (shape.kind != MetricKind::Histogram) return now;
  for (std::size_t i = 0; i <= shape.bounds.size(); ++i) {
    now.buckets.push_back(buckets[i].load(std::memory_order_relaxed));
    now.count += now.buckets.back();
  }
  return now;
}

OperatorMetrics::OperatorMetrics(std::string name) : name_(std::move(name)), profile_(std::make_unique<OperatorProfile>()) {}
OperatorMetrics::~OperatorMetrics() = default;

std::shared_ptr<MetricCell> OperatorMetrics::metric(const MetricFigures& wanted) {
  const std::lock_guard lock(mutex_);
  const auto found = std::ranges::find_if(metrics_, [&](const auto& known) { return known->shape.name == wanted.name; });
  if (found != metrics_.end() && same((*found)->shape, wanted)) return *found;
  auto made = std::make_shared<MetricCell>(wanted);
  made->shared = shared_;
  if (found != metrics_.end()) {
    problem_ = "there are two metrics '" + wanted.name + "': a " + name_of((*found)->shape.kind) + " and a " + name_of(wanted.kind) +
               (wanted.kind == (*found)->shape.kind ? " with other bounds" : "") + "; give one of them another name";
  } else if (metrics_.size() == kMostMetrics) {
    problem_ = "an operator may have " + std::to_string(kMostMetrics) + " metrics, and '" + wanted.name +
               "' exceeds that limit; do not build metric names from values in the records";
  } else {
    metrics_.push_back(made);
  }
  return made;
}

void OperatorMetrics::share() {
  const std::lock_guard lock(mutex_);
  shared_ = true;
  for (const auto& metric : metrics_) metric->shared = true;
}

void OperatorMetrics::check() const {
  const std::lock_guard lock(mutex_);
  if (!problem_.empty()) throw PermanentFailure(problem_);
}

void OperatorMetrics::mark_late(std::uint32_t port) {
  const std::lock_guard lock(mutex_);
  late_ports_.push_back(port);
}

bool OperatorMetrics::drop_late(std::uint32_t port, std::size_t records) {
  if (std::ranges::find(late_ports_, port) == late_ports_.end()) return false;  // no lock: only this thread marks ports
  late_.fetch_add(records, std::memory_order_relaxed);
  return true;
}

void OperatorMetrics::show_wait(std::string why) {
  const std::lock_guard lock(mutex_);
  waits_ = std::move(why);
}

void OperatorMetrics::show_peer(std::string peer) {
  const std::lock_guard lock(mutex_);
  profile_->peer = std::move(peer);
}

void OperatorMetrics::show_need_of_watermark() {
  const std::lock_guard lock(mutex_);
  profile_->needs_watermark = true;
}

void OperatorMetrics::count_lateness(EventTime record, EventTime watermark) {
  constexpr double kCenturyNs = 3e18;
  if (record > watermark || record == EventTime::min() || watermark == EventTime::max()) return;
  const double behind_ns = (static_cast<double>(watermark.ms) - static_cast<double>(record.ms)) * 1e6;
  const std::lock_guard lock(mutex_);
  profile_->lateness.add(static_cast<std::int64_t>(std::min(behind_ns, kCenturyNs)));
}

void OperatorMetrics::count_call(std::int64_t took_ns) {
  const std::lock_guard lock(mutex_);
  calls_of(*profile_).times.add(took_ns);
}

void OperatorMetrics::count_failed_call(std::int64_t took_ns) {
  const std::lock_guard lock(mutex_);
  calls_of(*profile_).times.add(took_ns);
  ++calls_of(*profile_).failed;
}

void OperatorMetrics::show_calls(std::size_t under_way, std::size_t capacity, std::int64_t oldest_ns) {
  const std::lock_guard lock(mutex_);
  CallFigures& calls = calls_of(*profile_);
  calls.under_way = under_way;
  calls.capacity = capacity;
  calls.oldest_ns = static_cast<std::uint64_t>(std::max<std::int64_t>(oldest_ns, 0));
}

void OperatorMetrics::show(const std::function<void(OperatorProfile&)>& change) {
  const std::lock_guard lock(mutex_);
  change(*profile_);
}

OperatorProfile OperatorMetrics::profile() const {
  const std::lock_guard lock(mutex_);
  OperatorProfile now = *profile_;
  now.name = name_;
  if (now.unwritten && now.unwritten->since_ms)
    now.unwritten->seconds = static_cast<double>(steady_now().ms - *now.unwritten->since_ms) / 1000;
  now.needs_watermark = now.needs_watermark || !late_ports_.empty();
  if (!late_ports_.empty()) now.late = late_.load(std::memory_order_relaxed);
  for (const auto& metric : metrics_) {
    if (metric->shape.name == "bad_rows" && metric->shape.kind == MetricKind::Counter) now.bad_rows = metric->figures().count;
  }
  return now;
}

OperatorFigures OperatorMetrics::figures() const {
  const std::lock_guard lock(mutex_);
  OperatorFigures now{name_, {}, {}, waits_};
  if (!late_ports_.empty()) now.late = late_.load(std::memory_order_relaxed);
  for (const auto& metric : metrics_) now.metrics.push_back(metric->figures());
  return now;
}

MetricScope::MetricScope(OperatorMetrics* metrics) : before_(std::exchange(innermost, metrics)) {}
MetricScope::~MetricScope() { innermost = before_; }
OperatorMetrics* MetricScope::current() { return innermost; }

}  // namespace weir
