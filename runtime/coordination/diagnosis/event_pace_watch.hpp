// When event times are in the wrong unit or never change, records keep arriving, no partition is silent, and still no window closes. This
// rule finds an operator that waits for the watermark and emits nothing, while event time is far behind the clock and hardly advances. It
// follows the newest event time, because a watermark advances in steps. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>

#include <weir/coordination/finding.hpp>
#include <weir/coordination/job_picture.hpp>

namespace weir::diagnosis {

class EventPaceWatch {
 public:
  void find(const JobPicture& picture, Findings& findings);

 private:
  /// A period in which an operator has emitted nothing. It begins and ends with the arrival of records.
  struct Period {
    std::int64_t begin_ms = 0;
    std::int64_t end_ms = 0;
    std::int64_t first_event_ms = 0;  // the newest event time at its beginning
    std::uint64_t records_read = 0;   // by the sources, until its end
    std::uint64_t records_out = 0;
  };

  std::map<std::pair<std::uint32_t, std::size_t>, Period> periods_;  // by vertex and operator
};

}  // namespace weir::diagnosis
