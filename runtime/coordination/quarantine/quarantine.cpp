#include <weir/coordination/quarantine.hpp>

#include <algorithm>

#include <weir/coordination/fault_findings.hpp>
#include <weir/coordination/store_deadlines.hpp>

namespace weir {

NodeFault::Key NodeFault::key() const { return {job, is_of_disk() ? Kind::HungDisk : kind, std::max(node, peer), std::min(node, peer)}; }

void Quarantine::add(const NodeFault& fault, ProcessingTime now) {
  if (fault.error.is(error_codes::kDiskTimeout) && typical_latency(fault.node) >= kSlowDiskLatency) return;  // all disks are slow
  if (held_.contains(NodeFault{fault.kind, fault.node, fault.peer}.key())) return;                           // known for all jobs
  hold(fault, now);
  choose_link_ends();
  if (!reviewed_) reviewed_ = now;
}

void Quarantine::hold(const NodeFault& fault, ProcessingTime now) {
  const auto [entry, is_new] = held_.try_emplace(fault.key());
  Held& held = entry->second;
  if (is_new) {
    const auto before = readmitted_.extract(fault.key());
    const Duration first = fault.job == 0 ? kFirstHold : kFirstJobHold;
    held.hold = before ? std::min(2 * before.mapped().hold, kLongestHold) : first;
  }
  if (is_new || (diagnosis::endangers_replicas(fault) && !diagnosis::endangers_replicas(held.fault))) changes_.push_back({fault});
  held.fault = fault;
  held.until = now + held.hold;
}

void Quarantine::prolong(const NodeFault& fault, ProcessingTime now) {
  if (const auto held = held_.find(fault.key()); held != held_.end()) held->second.until = now + held->second.hold;
}

template <class Predicate>
void Quarantine::readmit_if(Predicate matches, ProcessingTime now) {
  std::erase_if(held_, [&](const auto& entry) {
    const Held& held = entry.second;
    if (!matches(held)) return false;
    readmitted_[entry.first] = {held.fault, held.hold, now + kLongestHold};
    changes_.push_back({held.fault, true});
    return true;
  });
}

void Quarantine::acquit(JobId job, NodeFault::Kind kind, ProcessingTime now) {
  readmit_if([&](const Held& held) { return held.fault.job == job && held.fault.kind == kind; }, now);
}

void Quarantine::forget(ClusterNodeId node) {
  const auto involves = [&](const auto& entry) { return std::get<2>(entry.first) == node || std::get<3>(entry.first) == node; };
  reports_.erase(node);
  std::erase_if(unheard_since_, involves);
  std::erase_if(held_, involves);
  std::erase_if(readmitted_, involves);
}

void Quarantine::review(const std::map<ClusterNodeId, Nodes>& unheard, ProcessingTime now) {
  reviewed_ = now;
  for (auto& [key, held] : held_) held.fault.is_present = held.fault.job != 0;
  for (const auto& [node, report] : reports_) review_disk(node, report, now);
  review_links(unheard, now);
  Nodes repaired;  // their probes also settle what jobs have reported about these disks
  for (const auto& [key, held] : held_) {
    if (held.fault.is_of_disk() && held.until <= now) repaired.insert(held.fault.node);
  }
  const auto is_over = [&](const Held& held) {
    return held.until <= now || (held.fault.kind != NodeFault::Kind::Link && repaired.contains(held.fault.node));
  };
  readmit_if(is_over, now);
  std::erase_if(readmitted_, [&](const auto& entry) { return entry.second.until <= now; });
  choose_link_ends();
}

std::optional<ProcessingTime> Quarantine::next_event() const {
  if (!reviewed_ || (held_.empty() && unheard_since_.empty())) return std::nullopt;
  return *reviewed_ + kReviewInterval;
}

/// Returns the lower median over the other nodes, or the node's own latency if no other has reported.
Duration Quarantine::typical_latency(ClusterNodeId except) const {
  std::vector<std::int64_t> latencies;
  for (const auto& [node, report] : reports_) {
    if (node != except || reports_.size() == 1) latencies.push_back(std::max(report.disk.pending_ms, report.disk.longest_ms));
  }
  if (latencies.empty()) return Duration(0);
  const auto median = latencies.begin() + (std::ssize(latencies) - 1) / 2;
  std::ranges::nth_element(latencies, median);
  return Duration(*median);
}

void Quarantine::review_disk(ClusterNodeId node, const Report& report, ProcessingTime now) {
  using enum NodeFault::Kind;
  constexpr int kOutlierFactor = 4;  // exceeds the spread between nodes whose disks stall together but are probed at different times
  const DiskReport& disk = report.disk;
  const auto stands_out = [&](std::int64_t latency_ms, Duration limit) {
    return Duration(latency_ms) >= limit && Duration(latency_ms) > kOutlierFactor * typical_latency(node);
  };
  if (stands_out(std::max(disk.pending_ms, disk.sustained_ms), kHungDiskLatency)) return hold({HungDisk, node}, now);
  if (!disk.error.empty()) return hold({.kind = FailingDisk, .node = node, .error = {disk.error, disk.details}}, now);
  if (stands_out(disk.sustained_ms, kSlowDiskLatency)) return hold({SlowDisk, node}, now);
  // One slow probe quarantines no disk, but it restarts the hold time.
  if (stands_out(disk.pending_ms, kSlowDiskLatency)) prolong({HungDisk, node}, now);
}

/// A link has failed only if the leader keeps hearing both of its ends. Otherwise a node has failed, which the membership handles.
void Quarantine::review_links(const std::map<ClusterNodeId, Nodes>& unheard, ProcessingTime now) {
  const auto heard = [&](ClusterNodeId node) { return reports_.contains(node) ? reports_.at(node).received : now; };
  const auto before = std::exchange(unheard_since_, {});
  for (const auto& [node, peers] : unheard) {
    for (const ClusterNodeId peer : peers) {
      if (peer == node || !unheard.contains(peer)) continue;
      const NodeFault link{NodeFault::Kind::Link, node, peer};
      const auto known = before.find(link.key());
      const ProcessingTime since = unheard_since_[link.key()] = known == before.end() ? now : known->second;
      if (held_.contains(link.key()) || std::min(heard(node), heard(peer)) - since >= kLinkConfirmation) hold(link, now);
    }
  }
}

/// Covers the failed links with few nodes: the node with the most links is blamed for all of them, and so on for the remaining links. One
/// bad node thus excludes none of its peers, and of two groups that cannot reach each other, one stays whole.
void Quarantine::choose_link_ends() {
  std::map<JobId, std::vector<NodeFault*>> links;
  std::map<ClusterNodeId, std::size_t> daemon_links;
  for (auto& [key, held] : held_) {
    if (held.fault.kind != NodeFault::Kind::Link) continue;
    links[held.fault.job].push_back(&held.fault);
    for (const ClusterNodeId end : {held.fault.node, held.fault.peer}) daemon_links[end] += held.fault.job == 0 ? 1 : 0;
  }
  Nodes blamed_for_all;  // job 0 comes first, and the links of each job follow its choice
  for (auto& [job, uncovered] : links) {
    while (!uncovered.empty()) {
      std::map<ClusterNodeId, std::size_t> counts;
      for (const NodeFault* link : uncovered) {
        for (const ClusterNodeId end : {link->node, link->peer}) ++counts[end];
      }
      const auto blame = [&](const auto& end) {
        return std::tuple(blamed_for_all.contains(end.first), end.second, daemon_links[end.first], end.first != leader_, end.first);
      };
      const ClusterNodeId worst = std::ranges::max_element(counts, {}, blame)->first;
      if (job == 0) blamed_for_all.insert(worst);
      for (NodeFault* link : uncovered) {
        if (link->peer == worst) std::swap(link->node, link->peer);
      }
      std::erase_if(uncovered, [&](const NodeFault* link) { return link->node == worst; });
    }
  }
  for (Change& change : changes_) {
    const auto held = held_.find(change.fault.key());
    if (!change.is_readmitted && held != held_.end() && held->second.fault.node != change.fault.node)
      std::swap(change.fault.node, change.fault.peer);
  }
}

std::vector<NodeFault> Quarantine::faults(JobId job) const {
  std::vector<NodeFault> found;
  for (const auto& [key, held] : held_) {
    if (held.fault.job == 0 || held.fault.job == job) found.push_back(held.fault);
  }
  return found;
}

std::optional<NodeFault> Quarantine::fault_of(ClusterNodeId node) const {
  for (const auto& [key, held] : held_) {
    if (held.fault.node == node) return held.fault;
  }
  return std::nullopt;
}

/// A job may well run on a node with a bad data disk, since other nodes store its parts. It cannot span a failed link, but either end
/// alone is fine.
std::vector<Quarantine::Nodes> Quarantine::exclusions(JobId job) const {
  using enum NodeFault::Kind;
  Nodes disks;
  Nodes ends;
  Nodes other_ends;
  Nodes mounts;
  for (const NodeFault& fault : faults(job)) {
    if (fault.is_of_disk()) disks.insert(fault.node);
    if (fault.prevents_tasks()) mounts.insert(fault.node);
    if (fault.kind != Link) continue;
    ends.insert(fault.node);
    other_ends.insert(fault.peer);
  }
  std::vector<Nodes> choices;
  const auto offer = [&](std::initializer_list<Nodes> sets) {
    Nodes all;
    for (const Nodes& nodes : sets) all.insert(nodes.begin(), nodes.end());
    if (!all.empty() && std::ranges::count(choices, all) == 0) choices.push_back(std::move(all));
  };
  offer({mounts, ends, disks});
  offer({mounts, other_ends, disks});
  offer({mounts, ends});
  offer({mounts, other_ends});
  offer({mounts});
  return choices;
}

Quarantine::Nodes Quarantine::usable(JobId job, const Nodes& nodes, ClusterNodeId from) const {
  Nodes left = nodes;
  for (const NodeFault& fault : faults(job)) {
    if (fault.is_of_disk() || fault.kind == NodeFault::Kind::Store || fault.kind == NodeFault::Kind::Flapping) left.erase(fault.node);
    if (fault.kind != NodeFault::Kind::Link || fault.job != 0) continue;
    if (fault.node == from) left.erase(fault.peer);
    if (fault.peer == from) left.erase(fault.node);
  }
  return left.empty() ? responsive(nodes) : left;
}

Quarantine::Nodes Quarantine::responsive(const Nodes& nodes) const {
  Nodes left = nodes;
  for (const NodeFault& fault : faults(0)) {
    if (fault.kind == NodeFault::Kind::HungDisk || fault.kind == NodeFault::Kind::SlowDisk) left.erase(fault.node);
  }
  return left.empty() ? nodes : left;
}

}  // namespace weir
