// How rows are cut into windows. A window has the times from its start up to but not including its end, in local milliseconds
// (window_clock.hpp). The windows of TUMBLE, HOP and CUMULATE consist of slices, which do not overlap, so a row need be added only once.
// A window and a slice are both known by their end.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/vector.hpp>
#include <weir/rows/window_clock.hpp>

namespace weir::rows {

/// A value.
struct Windows {
  enum class Kind : std::uint8_t {
    Tumble,
    Hop,
    Cumulate,
    Session,
    Given,  // each row is of one window, whose local end is its time
  };
  enum class Clock : std::uint8_t {
    Watermark,
    Processing,  // rows have no time
    EndOfInput,  // rows have times, and none is late
  };

  Kind kind = Kind::Tumble;
  std::int64_t size_ms = 0;  // of a session, its gap
  std::int64_t step_ms = 0;  // the slide of HOP, the step of CUMULATE
  std::int64_t offset_ms = 0;
  Clock clock = Clock::Watermark;
  std::uint32_t time_column = 0;  // in milliseconds
  TimeZone zone = {};

  // Of Tumble, Hop and Cumulate; and but for start_of() and slice_ms(), of Given.

  std::int64_t slice_ms() const;
  std::int64_t slice_of(std::int64_t time) const;
  /// The first window that ends at `least` or later.
  std::int64_t first_from(std::int64_t least) const;
  /// The last window that has the slice. It ends before the slice if that lies between two windows.
  std::int64_t last_with(std::int64_t slice) const;
  std::int64_t start_of(std::int64_t end) const;
};

/// In the place of a time, or of a slice: NULL. It is before every watermark.
inline constexpr std::int64_t kNoTime = EventTime::min().ms;

/// Tells the local times and the slices of rows. One thread.
class Slicer {
 public:
  explicit Slicer(Windows windows) : windows_(std::move(windows)), clock_(windows_.zone) {}

  const Windows& windows() const { return windows_; }
  WindowClock& clock() { return clock_; }

  /// `now` is the instant that rows have by processing time.
  Vector times_of(const Vectors& columns, std::size_t size, std::int64_t now);
  Vector slices_of(const Vectors& columns, std::size_t size, std::int64_t now);

  /// The columns window_start, window_end and window_time.
  Vectors bounds_of(std::span<const std::int64_t> starts, std::span<const std::int64_t> ends);

 private:
  Windows windows_;
  WindowClock clock_;
};

}  // namespace weir::rows
