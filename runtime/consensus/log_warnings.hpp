// Turns a member's successive statuses into lines for the node's log: one when a problem begins, and one when it ends. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/consensus/log_status.hpp>

namespace weir {

/// Describes a failed or slow disk of this member; empty if there is no problem.
std::string log_disk_problem(const LogStatus& status);

class LogWarnings {
 public:
  struct Line {
    bool is_problem = false;
    std::string text;
  };

  std::vector<Line> update(const LogStatus& status);

 private:
  bool failed_ = false;
  std::optional<std::uint64_t> last_slow_sync_;  // its number
  std::set<std::uint64_t> stalled_voters_;
};

}  // namespace weir
