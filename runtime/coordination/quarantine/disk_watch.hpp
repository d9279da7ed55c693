// A node measures its own data disk with a probe, which writes and syncs one page. This class schedules the probes and summarizes them
// for the leader, which compares the nodes (quarantine.hpp). Pure.
//
// Time counts only in ticks, each of limited length, so a pause of the process is not mistaken for a hung disk.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include <weir/base/time.hpp>
#include <weir/record/error_records.hpp>

namespace weir {

/// From every node to the leader, with each heartbeat.
struct DiskReport {
  std::int64_t pending_ms = 0;    // the age of the probe in progress
  std::int64_t longest_ms = 0;    // the longest duration among the last three probes
  std::int64_t sustained_ms = 0;  // the shortest of them
  std::string error = {};         // of the last probe
  ErrorDetails details = {};
};
WEIR_LAZY_RECORD(DiskReport, pending_ms, longest_ms, sustained_ms, error, details);

inline constexpr Duration kDiskProbeInterval{2000};
inline constexpr Duration kSlowDiskLatency{500};   // a checkpoint needs several syncs, and all jobs of a node share one queue
inline constexpr Duration kHungDiskLatency{5000};  // leaves time to move a job and complete a checkpoint within 30 s

class DiskWatch {
 public:
  /// Returns true if the caller must start a probe now. Call it several times a second.
  bool tick(ProcessingTime now);
  void on_probed(const Result<void>& result);
  /// Reports the total of checkpoint bytes that the disk has stored. A disk that stores data is busy rather than slow.
  void on_stored(std::uint64_t total_bytes);

  DiskReport report() const;
  bool is_hung() const { return pending_ >= kHungDiskLatency; }

 private:
  std::optional<ProcessingTime> ticked_;
  std::optional<ProcessingTime> started_;  // the last probe
  std::optional<Duration> pending_;
  std::array<Duration, 3> durations_{};  // newest first
  std::uint64_t stored_bytes_ = 0;
  Error error_;
};

}  // namespace weir
