// Whether the light tasks of a job should run beside a dominant one depends on what wake-ups and cache misses cost on this machine and for
// these records, and on whether a core is idle. SpreadingTrial measures it: now and then it alternates between one thread and several, and
// compares the records that the sources read per second and per second of processor time. A value.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>

namespace weir {

class SpreadingTrial {
 public:
  using Time = std::chrono::steady_clock::time_point;
  enum class Placement : std::uint8_t { Shared, Spread };

  /// Totals of the process.
  struct Usage {
    Time now;
    std::chrono::nanoseconds processor{};
    std::uint64_t records = 0;
  };

  /// The placement of the running trial, or else the one that the last trial has chosen.
  Placement placement() const;
  bool is_running() const { return slice_began_.has_value(); }
  /// When advance() should be called next. Between trials the caller may postpone that while there is too little work to spread.
  Time due() const { return due_; }
  /// The first call only schedules a trial. Later ones begin a trial or end its current slice.
  void advance(const Usage& usage);

 private:
  struct Sum {
    std::chrono::duration<double> elapsed{};
    std::chrono::duration<double> processor{};
    double records = 0;
  };

  static constexpr std::chrono::milliseconds kSlice{20};  // many turns of a busy task
  static constexpr std::size_t kSlices = 8;               // of a trial
  static constexpr std::chrono::milliseconds kShortestRest{200};
  static constexpr std::chrono::milliseconds kLongestRest{12'800};  // then less than 1% of the time has the worse placement

  Placement better_placement() const;

  Placement chosen_ = Placement::Shared;
  Time due_;
  std::chrono::milliseconds rest_{0};  // between trials; grows while they agree
  std::optional<Usage> slice_began_;
  std::size_t slices_ = 0;     // that the running trial has ended
  std::array<Sum, 2> sums_{};  // by placement
};

}  // namespace weir
