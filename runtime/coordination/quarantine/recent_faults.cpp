#include <weir/coordination/recent_faults.hpp>

#include <algorithm>

#include <weir/coordination/phrases.hpp>

namespace weir {

void RecentFaults::prolong_restart() {
  if (restart_) restart_->until.reset();
}

void RecentFaults::forget(ClusterNodeId node) {
  std::erase_if(faults_, [&](const auto& entry) { return entry.second.fault.node == node || entry.second.fault.peer == node; });
  if (restart_ && restart_->node == node) restart_.reset();
}

diagnosis::Findings RecentFaults::update(const std::vector<NodeFault>& current, const ClusterState& state, ProcessingTime now,
                                         std::int64_t wall_ms) {
  constexpr Duration kShownFor{30'000};  // after it is over; longer than two checkpoints take by default
  diagnosis::Findings findings;
  for (auto& [key, known] : faults_) {
    const auto held = std::ranges::find(current, key, &NodeFault::key);
    if (held != current.end()) known = {*held, known.began, now + kShownFor};
    const NodeFault& fault = known.fault;
    // The node's metrics tell sooner than the quarantine that space was freed.
    if (diagnosis::is_full_disk(fault.error.details) && (fault.kind == NodeFault::Kind::Store || !fault.is_present)) continue;
    if (held == current.end() && (fault.job != 0 || known.until <= now)) continue;
    const auto describe = held != current.end() ? diagnosis::quarantine_finding : diagnosis::readmission_finding;
    findings.emplace_back(describe(fault, state)).began_ms = wall_ms - (now - known.began).count();
  }
  std::erase_if(faults_, [&](const auto& entry) { return entry.second.until <= now; });
  if (restart_ && !restart_->until) restart_->until = now + kShownFor;
  if (restart_ && restart_->until <= now) restart_.reset();
  if (!restart_) return findings;
  const auto node = state.nodes().find(restart_->node);
  findings.push_back({.cause = diagnosis::Cause::Restarts,
                      .level = diagnosis::Level::Warning,
                      .sentence = "restarted: " + phrase::line(restart_->why),
                      .advice = "Check that node's machine, its network and its log.",
                      .place = {.node = node == state.nodes().end() ? "" : node->second.name},
                      .began_ms = wall_ms - (now - restart_->began).count(),
                      .hold = 0s,
                      .linger = 0s,
                      .of_node = true});
  return findings;
}

}  // namespace weir
