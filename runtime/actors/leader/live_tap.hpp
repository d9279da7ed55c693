// Buffers the latest rows of a tapped stream. All viewers share one tap, which samples at the highest of their rates. A value.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/time.hpp>

namespace weir {

struct LiveTap {
  static constexpr Duration kLease{3000};             // many polling intervals of `weir tap`
  static constexpr std::size_t kKeptRows = 2000;      // two seconds at the highest rate
  static constexpr std::size_t kKeptBytes = 2 << 20;  // the maximum size of one response

  /// Extends the lease for a viewer. Returns true if the tasks must be sent a new rate.
  bool renew(double wanted_rate, ProcessingTime now);
  void add(std::string row);
  /// Returns the rows from number `from` on, sampled down to the viewer's rate. Returns none without `from`.
  std::vector<std::string> read(std::optional<std::uint64_t> from, double wanted_rate) const;

  double rate = 0;            // rows per second
  ProcessingTime rate_until;  // when a lower rate may replace it
  ProcessingTime until;       // when the tap closes unless it is renewed
  std::deque<std::string> rows;
  std::size_t bytes = 0;   // the total size of `rows`
  std::uint64_t next = 0;  // the number of the next row
};

}  // namespace weir
