// Turns the cumulative metrics of a job's tasks into rates and time shares, diagnoses the job, and keeps its history. The leader and a
// standalone job call observe() about once a second, whatever the job's status, and report events with note(). Other nodes only call
// adopt(). One monitor serves a job for its whole life: it detects new attempts, new plans and stale metrics.
//
// Pure: no clock, no lock. Times are milliseconds since 1970. Answers are as of the last observe().
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/coordination/job_history.hpp>
#include <weir/coordination/job_observation.hpp>

namespace weir {

class JobMonitor {
 public:
  /// How often observe() should be called.
  static constexpr Duration kInterval{1000};

  JobMonitor();
  JobMonitor(JobMonitor&&) noexcept;
  JobMonitor& operator=(JobMonitor&&) noexcept;
  ~JobMonitor();

  void observe(const JobObservation& job);
  /// Records an event for the charts. The diagnosis reads two kinds: "restart", whose text is the failure, for each restart that is not due
  /// to a lost node; and "node", when a node that ran tasks of the job is lost.
  void note(api::EventInfo event);

  const api::HealthInfo& health() const;
  /// The same with `message_in`, for a client that also shows this message of the job.
  api::HealthInfo health_beside(const std::string& message) const;
  api::JobRates rates() const;
  api::FlowInfo flow() const;
  api::TaskFlow task(std::uint32_t task) const;
  /// Describes what the pending checkpoint is waiting for. Empty if there is none.
  const std::string& checkpoint_wait() const;
  /// Tells the autoscaler why more tasks cannot help with the current cause. Empty if they may.
  const std::string& against_scaling() const;

  /// Includes the series of `vertex`, which defaults to the vertex that the diagnosis names, or else the busiest one.
  api::HistoryInfo history(std::int64_t from_ms, std::optional<std::uint32_t> vertex = {}) const;
  const JobHistory& kept() const;
  /// Returns the steps created since the last call, for replication to the other nodes. Only the last few are retained for this.
  std::vector<HistoryStep> take_steps();
  /// Adds a step that the leader has sent.
  void adopt(const HistoryStep& step);

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace weir
