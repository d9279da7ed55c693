#include <weir/consensus/log_warnings.hpp>

#include <algorithm>
#include <utility>

namespace weir {

std::string log_disk_problem(const LogStatus& status) {
  if (!status.failure.empty()) return "the cluster's log has failed on this node: " + status.failure;
  if (!status.slow()) return "";
  return "this node's disk is slow: a sync of the cluster's log has taken " +
         std::to_string(std::max(status.last_sync_time, status.pending_sync_age).count()) + " ms" +
         (status.pending_sync_age > status.last_sync_time ? " so far" : "");
}

std::vector<LogWarnings::Line> LogWarnings::update(const LogStatus& status) {
  constexpr std::uint64_t kFastSyncs = 20;  // in a row, so that an erratic disk is reported once
  std::vector<Line> lines;
  if (const bool failed = !status.failure.empty(); std::exchange(failed_, failed) != failed)
    lines.push_back(
        {failed, failed ? log_disk_problem(status) + "; it resumes when a write succeeds" : "the cluster's log has resumed on this node"});
  if (status.slow() && !failed_) {
    if (!last_slow_sync_) lines.push_back({true, log_disk_problem(status)});
    last_slow_sync_ = status.syncs;
  } else if (last_slow_sync_ && status.syncs >= *last_slow_sync_ + kFastSyncs) {
    last_slow_sync_.reset();
    lines.push_back({false, "syncs of the cluster's log are fast again"});
  }
  const auto before = std::exchange(stalled_voters_, {});
  for (const VoterProgress& progress : status.voters) {
    if (!progress.replicating) stalled_voters_.insert(progress.voter.id);
    if (before.contains(progress.voter.id) != progress.replicating) continue;
    const char* what = progress.replicating ? " replicates the cluster's log again"
                                            : " does not replicate the cluster's log; check that node and its disk";
    lines.push_back({!progress.replicating, "the voter at " + progress.voter.address + what});
  }
  return lines;
}

}  // namespace weir
