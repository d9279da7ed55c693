// An engine whose attempt to commit takes longer than the checkpoint interval loses every race against a job, and its attempts grow with the
// history that they validate. Iceberg's Java library leaves a manifest list for each attempt until it succeeds or gives up:
//
//   "snap-" snapshot_id "-" attempt "-" uuid ".avro"
//
// The monitor looks for such retries, so that the job can postpone its commits. Correctness does not depend on it. One thread.
#pragma once

#include <chrono>
#include <set>

#include <weir/lake/manifests.hpp>

namespace weir::lake::iceberg {

class ContentionMonitor {
 public:
  /// Call it before each attempt to commit.
  bool should_yield(TableFolder& folder, const Metadata& table);

 private:
  using Clock = std::chrono::steady_clock;

  void find_retry(TableFolder& folder, const Metadata& table);

  int attempts_ = 0;  // since the last listing
  Clock::time_point next_listing_;
  std::optional<std::set<std::string>> listed_;  // the retries in the previous listing, which may be those of a crashed writer
  std::string awaited_;                          // the name of a new one
  Clock::time_point yield_until_;
};

}  // namespace weir::lake::iceberg
