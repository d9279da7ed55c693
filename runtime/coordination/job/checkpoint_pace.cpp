#include <weir/coordination/checkpoint_pace.hpp>

#include <algorithm>
#include <utility>

namespace weir {
namespace {

constexpr double kCheapMs = 50;  // a checkpoint of this cost fits twice into the shortest period

}  // namespace

void CheckpointPace::start(ProcessingTime now) {
  *this = CheckpointPace(interval_, mode_);
  triggered_at_ = measured_at_ = now;
}

void CheckpointPace::set_interval(std::optional<Duration> interval, ProcessingTime now) {
  note_change();
  if (std::exchange(interval_, interval) == interval) return;
  mode_ = Mode::Fixed;
  triggered_at_ = now;
}

void CheckpointPace::note_change() { level_ = std::max(level_, Level::Changed); }

void CheckpointPace::on_demand(const CheckpointDemand& demand) {
  has_reports_ = true;
  if (demand.level != Level::Idle) is_settled_ = false;
  if (demand.after >= triggered_) level_ = std::max(level_, demand.level);
}

void CheckpointPace::on_triggered(std::uint64_t checkpoint, ProcessingTime now) {
  const bool was_settled = std::exchange(is_settled_, level_ == Level::Idle && is_published_);
  if (!was_settled) idle_since_ = now;
  level_ = Level::Idle;
  triggered_ = checkpoint;
  triggered_at_ = now;
  is_published_ = false;
  deadline_.reset();
}

/// Frequent checkpoints are averaged, and of rare ones the last one counts. In both cases a checkpoint at most doubles the estimate, so
/// that one slow disk write or a full checkpoint does not delay the next results by seconds.
void CheckpointPace::on_published(std::uint64_t checkpoint, ProcessingTime now) {
  constexpr double kLeastWeight = 1.0 / 16;
  constexpr double kMemoryMs = 4000;
  if (checkpoint != triggered_ || std::exchange(is_published_, true)) return;
  const double weight = std::clamp(static_cast<double>((now - std::exchange(measured_at_, now)).count()) / kMemoryMs, kLeastWeight, 1.0);
  const double average_ms = cost_ms_ + weight * (static_cast<double>((now - triggered_at_).count()) - cost_ms_);
  cost_ms_ = std::min(average_ms, 2 * std::max(cost_ms_, kCheapMs));
}

/// A short checkpoint mostly waits for disks and servers, and may take half of the time. A long one means large changes or a backlog,
/// where throughput matters more, and may take a twentieth.
Duration CheckpointPace::early_period() const {
  const double factor = std::clamp(2 * cost_ms_ / kCheapMs, 2.0, 20.0);
  return std::max(kShortestPeriod, Duration(static_cast<std::int64_t>(factor * cost_ms_)));
}

std::optional<ProcessingTime> CheckpointPace::due() const {
  if (!interval_) return std::nullopt;
  Duration period = *interval_;
  if (is_published_ && level_ == Level::Results && mode_ == Mode::Adaptive && !deadline_) period = std::min(period, early_period());
  if (is_published_ && level_ == Level::Idle && is_settled_ && has_reports_)
    period = std::max(period, mode_ == Mode::Adaptive ? kLongestIdle : std::min(kLongestIdle, (triggered_at_ - idle_since_) / 2));
  return std::min(triggered_at_ + period, deadline_.value_or(triggered_at_ + period));
}

}  // namespace weir
