// Rules for event-time problems, which cause no backpressure: a silent partition that stalls the watermark, and dropped late records. A
// stalled watermark is reported only if an operator needs it and records arrive elsewhere, so idle jobs and long windows are not. Pure.
#pragma once

#include <cstdint>
#include <map>

#include <weir/coordination/finding.hpp>
#include <weir/coordination/job_picture.hpp>

namespace weir::diagnosis {

class WatermarkWatch {
 public:
  void find(const JobPicture& picture, Findings& findings);

 private:
  /// The current watermark of a vertex, and when it last advanced.
  struct Stall {
    std::int64_t watermark_ms = 0;
    std::int64_t since_ms = 0;
    std::uint64_t records_read = 0;  // by its sources, up to `since_ms`
    std::int64_t timeout_ms = 0;     // twice the longest reported silence that has since ended
    bool named = false;
  };

  std::map<std::uint32_t, Stall> stalls_;  // by vertex
};

void find_late_data(const JobPicture& picture, Findings& findings);

}  // namespace weir::diagnosis
