// Measures a node's machine from /proc and /sys. In a container or a systemd unit with limits, it reports what the cgroup (v1 or v2)
// allows: the tightest limit in the hierarchy, together with the usage of the cgroup that sets it.
#pragma once

#include <cstdint>
#include <deque>
#include <filesystem>
#include <mutex>
#include <optional>

#include <weir/base/time.hpp>
#include <weir/node/repeating_thread.hpp>
#include <weir/wire/machine_figures.hpp>

namespace weir {

struct MachineMeterOptions {
  std::filesystem::path data;        // whose file system is measured
  std::filesystem::path root = "/";  // below which proc and sys lie
};

/// Single-threaded. A measurement blocks while the disk is unresponsive.
class MachineMeter {
 public:
  explicit MachineMeter(MachineMeterOptions options);

  /// Rates cover the last five calls, and are absent on the first call. `now` must come from a monotonic clock.
  api::MachineInfo measure(ProcessingTime now);

 private:
  /// Cumulative counters since boot.
  struct Counters {
    ProcessingTime at;
    std::optional<double> cpu_s;
    std::optional<double> written_bytes;
    std::optional<double> received_bytes;
    std::optional<double> sent_bytes;
  };

  MachineMeterOptions options_;
  std::int64_t up_since_ms_;
  std::deque<Counters> earlier_;
};

/// Runs a MachineMeter once per second on a dedicated thread. Thread-safe.
class MachineWatch {
 public:
  explicit MachineWatch(MachineMeterOptions options);

  /// Absent before the first measurement, and when the last one is old. Does not block.
  std::optional<api::MachineInfo> latest() const;

 private:
  void measure();

  MachineMeter meter_;
  mutable std::mutex mutex_;  // guards the next two members
  std::optional<api::MachineInfo> latest_;
  ProcessingTime measured_;
  RepeatingThread thread_;  // declared last, so that it stops first
};

}  // namespace weir
