// Estimates the trend of a metric such as lag, memory or free disk space. Such metrics jump and oscillate, for example when a hash table
// doubles. The window is therefore divided into thirds, and a trend requires their medians to be monotonic. A value.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <optional>

#include <weir/base/time.hpp>

namespace weir {

class Trend {
 public:
  /// Keeps about 60 points of the last `span`.
  explicit Trend(Duration span) : span_(span) {}

  void add(std::int64_t now_ms, double value);

  /// Returns the slope per second between the medians of the first and the last third, or 0 if the middle one is not between them. It is
  /// absent until the points cover `least`.
  std::optional<double> per_s(Duration least) const;
  /// Returns the smaller of the two slopes between adjacent thirds, so that a single jump does not count. Absent as for per_s().
  std::optional<double> steady_rise_per_s(Duration least) const;
  /// Returns the slope per second from the oldest point to the newest, or 0 with fewer than two points.
  double rise_per_s() const;

 private:
  struct Point {
    std::int64_t at_ms;
    double value;
  };

  /// The median of each third.
  std::optional<std::array<Point, 3>> thirds(Duration least) const;
  static double slope(Point from, Point to) { return 1000 * (to.value - from.value) / static_cast<double>(to.at_ms - from.at_ms); }

  Duration span_;
  std::deque<Point> points_;
};

}  // namespace weir
