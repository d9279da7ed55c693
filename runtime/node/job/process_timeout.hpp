// A wall-clock timeout cannot tell a child process that hangs from one that waits for a processor on a busy machine. This timeout counts
// only the time for which the child and its descendants are responsible: their processor time, and the time in which all their threads are
// blocked. It samples both from /proc, and acts as a wall-clock timeout where that is not readable.
#pragma once

#include <chrono>

#include <sys/types.h>

namespace weir {

/// A sample of a process and its descendants.
struct ProcessActivity {
  std::chrono::milliseconds processor_time{0};
  bool is_runnable = false;  // a thread runs, or waits for a processor
};

ProcessActivity activity_of_process(pid_t process);

/// Not thread-safe.
class ProcessTimeout {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;

  /// Callers should ask at least this often.
  static constexpr std::chrono::milliseconds kSampleInterval{200};
  /// In wall-clock time, it never expires before the limit, and always at this multiple of it, so that clients get a response.
  static constexpr int kWallClockFactor = 5;

  explicit ProcessTimeout(std::chrono::milliseconds limit, TimePoint start = std::chrono::steady_clock::now())
      : limit_(limit), start_(start), sampled_(start) {}

  /// Takes a sample if one is due.
  bool has_expired(pid_t process);
  /// `activity` stands for the whole time since the previous sample.
  bool has_expired(const ProcessActivity& activity, TimePoint now);

 private:
  std::chrono::milliseconds limit_;
  TimePoint start_;
  TimePoint sampled_;
  TimePoint::duration blocked_{0};
};

}  // namespace weir
