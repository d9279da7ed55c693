// Runs the rules that read the metrics of a running job, and holds their state for the current attempt. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include <weir/coordination/bad_field_watch.hpp>
#include <weir/coordination/event_pace_watch.hpp>
#include <weir/coordination/event_time_watch.hpp>
#include <weir/coordination/good_health.hpp>
#include <weir/coordination/memory_watch.hpp>

namespace weir::diagnosis {

class RunningRules {
 public:
  struct Result {
    std::optional<api::HealthInfo> otherwise = {};  // the health if no cause is shown; absent if metrics are missing or inconclusive
    std::optional<bool> keeps_up = {};
  };

  /// Adds the growth rate of each backlog to the picture.
  void follow_backlogs(JobPicture& picture);
  Result find(const JobPicture& picture, Findings& findings);
  /// Returns the failure, extended by its probable cause: a blocked operator or exhausted memory.
  Error explained(const Error& failure) const;

 private:
  struct BacklogTrend {
    Trend trend{15s};
    bool harmless = false;  // at the last observation
  };

  std::map<std::uint32_t, BacklogTrend> backlogs_;  // by vertex
  JoinWatch joins_;
  WatermarkWatch watermarks_;
  MemoryWatch memory_;
  EventPaceWatch event_pace_;
  BadFieldWatch bad_fields_;
  GoodHealth good_;
  std::string blocked_;  // the operator whose code blocked at the last observation
};

}  // namespace weir::diagnosis
