#include <weir/connectors/skipped_rows.hpp>

#include <algorithm>
#include <utility>

#include <weir/connectors/warning.hpp>

namespace weir {
namespace {

constexpr Duration kFirstSkipWarning{1'000};    // after the first bad row: most files are read by then
constexpr Duration kShortestSkipPause{10'000};  // between two warnings
constexpr Duration kLongestSkipPause{300'000};  // a steady trickle costs a dozen lines an hour

}  // namespace

SkippedRows::SkippedRows(std::string place, OperatorContext& context)
    : place_(std::move(place)), context_(context), operator_(context.name()) {}

SkippedRows::~SkippedRows() {
  if (unreported_ > 0) report();
}

void SkippedRows::show_metric() {
  OperatorMetrics* metrics = context_.metrics();
  if (!metric_ && metrics != nullptr) metric_ = metrics->metric({"bad_rows", MetricKind::Counter, 0, 0, {}, {}, {}});
}

void SkippedRows::skip(const std::string& why) {
  count();
  if (unreported_++ == 0) first_ = why;
}

void SkippedRows::count() {
  show_metric();
  if (metric_) metric_->add(metric_->count, std::uint64_t{1});
}

void SkippedRows::tell_if_due() {
  if (unreported_ == 0) return;
  const ProcessingTime now = context_.now();
  if (!deadline_) deadline_ = now + kFirstSkipWarning;
  if (now < *deadline_) return context_.wake_at(*deadline_);
  report();
  pause_ = std::clamp(2 * pause_, kShortestSkipPause, kLongestSkipPause);
  deadline_ = now + pause_;
}

void SkippedRows::report() {
  const std::uint64_t rows = std::exchange(unreported_, 0);
  warn(operator_, std::to_string(rows) + (pause_ > Duration(0) ? " more" : "") + (rows == 1 ? " bad row" : " bad rows") + " of " + place_ +
                      " skipped; the first: " + first_);
}

}  // namespace weir
