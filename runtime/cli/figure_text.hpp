// Pure functions that format a job's metrics as table cells. Unknown values are formatted as "-".
#pragma once

#include <optional>
#include <string>

#include <weir/coordination/health_records.hpp>

namespace weir::cli {

/// "92%".
std::string share_text(double share);
/// Formats one fraction of a task's time breakdown, if the task has reported it.
std::string share_text(const std::optional<api::TimeShares>& time, double api::TimeShares::* share);
/// At most six columns: "0.5", "8,120", "96.2k", "1.4M".
std::string amount_text(std::optional<double> amount);
/// At most six columns: "43s", "14min", "3h", "12d". The switch to minutes is at the same point as in diagnoses.
std::string span_text(std::optional<double> seconds);
/// Formats the lag as a duration if the sources know it, and otherwise as a record count: "43s", "8,120 rec".
std::string lag_text(const std::optional<api::LagInfo>& lag);

}  // namespace weir::cli
