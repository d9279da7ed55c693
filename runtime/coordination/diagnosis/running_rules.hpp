// The rules that read the figures of a running job, with what they remember of its attempt. Pure.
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
    std::optional<api::HealthInfo> otherwise = {};  // what to say without a cause; absent while figures are missing, or leave a doubt
    std::optional<bool> keeps_up = {};
  };

  /// Adds to the picture how each backlog moves.
  void follow_backlogs(JobPicture& picture);
  Result find(const JobPicture& picture, Findings& findings);
  /// A failure, with what it may not say itself.
  std::string explained(const std::string& failure) const;

 private:
  struct BacklogTrend {
    Trend trend{15s};
    bool harmless = false;  // at the last look
  };

  std::map<std::uint32_t, BacklogTrend> backlogs_;  // by vertex
  JoinWatch joins_;
  WatermarkWatch watermarks_;
  MemoryWatch memory_;
  EventPaceWatch event_pace_;
  BadFieldWatch bad_fields_;
  GoodHealth good_;
  std::string blocked_;  // the operator whose code blocked at the last look
};

}  // namespace weir::diagnosis
