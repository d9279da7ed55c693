// How fast a source reads: people slow it down or pause it while its job runs. Each task of the source has a limit of its own.
//
// What may be read now grows with time up to a tenth of a second's worth, so that a source that waited does not make up for it in one go.
// A pure class; times come with the calls.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <optional>

#include <weir/base/time.hpp>

namespace weir {

class SourceLimit {
 public:
  /// Records a second; 0: none.
  SourceLimit(double rate, ProcessingTime now) : rate_(rate), since_(now) {}

  /// Keeps what may be read already, unless the source is to pause.
  void set_rate(double rate) {
    rate_ = rate;
    if (rate <= 0) budget_ = 0;
  }

  /// How many records may be read now, of as many as are wanted.
  std::size_t allowed(std::size_t wanted, ProcessingTime now) {
    const Duration passed = std::clamp(now - since_, Duration(0), kBurst);  // the clock may have been set
    since_ = now;
    budget_ = std::min(budget_ + rate_ * seconds(passed), std::max(1.0, rate_ * seconds(kBurst)));
    if (budget_ >= static_cast<double>(wanted)) return wanted;
    return static_cast<std::size_t>(std::max(0.0, budget_));
  }
  void read(std::size_t records) { budget_ -= static_cast<double>(records); }

  /// When the next record may be read, after allowed() said none; empty: not with this limit.
  std::optional<ProcessingTime> next() const {
    if (rate_ <= 0) return std::nullopt;
    const double ms = std::ceil((1 - budget_) / rate_ * 1000);
    return since_ + std::clamp(Duration(static_cast<Duration::rep>(std::min(ms, 1e9))), Duration(1), kBurst);
  }

 private:
  static constexpr Duration kBurst{100};
  static double seconds(Duration time) { return static_cast<double>(time.count()) / 1000; }

  double rate_;
  double budget_ = 0;  // records; below 0 when a poll gave more than was asked for
  ProcessingTime since_;
};

}  // namespace weir
