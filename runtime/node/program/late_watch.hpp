// Warns while a program runs that its operators are dropping late records. A short job is left to the summary at its end.
#pragma once

#include <chrono>
#include <set>
#include <string>
#include <vector>

#include <weir/node/operator_report.hpp>
#include <weir/node/progress_report.hpp>

namespace weir {

class LateWatch {
 public:
  LateWatch(const ProgressReport& progress, JobLanguage language) : progress_(progress), language_(language) {}

  /// A line for each operator that has begun to drop records. Cheap between two checks.
  std::vector<std::string> new_warnings();

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::seconds kInterval{5};

  const ProgressReport& progress_;
  JobLanguage language_;
  Clock::time_point next_check_ = Clock::now() + kInterval;
  std::set<std::string> warned_;  // names of operators
};

}  // namespace weir
