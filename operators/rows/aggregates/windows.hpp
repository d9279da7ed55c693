// How rows are assigned to windows. A window covers the local milliseconds (window_clock.hpp) from its start up to but excluding its end.
// TUMBLE, HOP and CUMULATE windows consist of non-overlapping slices, so each row needs to be aggregated only once. Windows and slices are
// both identified by their end.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/vector.hpp>
#include <weir/rows/window_clock.hpp>

namespace weir::rows {

/// A value type.
struct Windows {
  enum class Kind : std::uint8_t {
    Tumble,
    Hop,
    Cumulate,
    Session,
    Given,  // each row belongs to one window, whose local end is in the time column
  };
  enum class Clock : std::uint8_t {
    Watermark,
    Processing,  // rows have no time column
    EndOfInput,  // rows have times, and none is late
  };

  Kind kind = Kind::Tumble;
  std::int64_t size_ms = 0;  // for a session, its gap
  std::int64_t step_ms = 0;  // the slide of HOP, the step of CUMULATE
  std::int64_t offset_ms = 0;
  Clock clock = Clock::Watermark;
  std::uint32_t time_column = 0;  // in milliseconds
  TimeZone zone = {};

  // These apply to Tumble, Hop and Cumulate, and except for start_of() and slice_ms() also to Given.

  std::int64_t slice_ms() const;
  std::int64_t slice_of(std::int64_t time) const;
  /// Returns the first window that ends at or after `least`.
  std::int64_t first_from(std::int64_t least) const;
  /// Returns the last window that contains the slice. If the slice lies between two windows, the result ends before the slice.
  std::int64_t last_with(std::int64_t slice) const;
  std::int64_t start_of(std::int64_t end) const;
};

/// Stands for a NULL time or slice. It is before every watermark.
inline constexpr std::int64_t kNoTime = EventTime::min().ms;

/// Computes the local times and the slices of rows. Not thread-safe.
class Slicer {
 public:
  explicit Slicer(Windows windows) : windows_(std::move(windows)), clock_(windows_.zone) {}

  const Windows& windows() const { return windows_; }
  WindowClock& clock() { return clock_; }

  /// `now` is the time that rows get under processing time.
  Vector times_of(const Vectors& columns, std::size_t size, std::int64_t now);
  Vector slices_of(const Vectors& columns, std::size_t size, std::int64_t now);

  /// The columns window_start, window_end and window_time.
  Vectors bounds_of(std::span<const std::int64_t> starts, std::span<const std::int64_t> ends);

 private:
  Windows windows_;
  WindowClock clock_;
};

}  // namespace weir::rows
