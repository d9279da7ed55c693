#include <weir/coordination/fault_findings.hpp>

#include <weir/coordination/phrases.hpp>

namespace weir::diagnosis {
namespace {

struct FaultWords {
  std::string present;
  std::string past;
  std::string advice;
};

std::string recorded_node_name(const ClusterState& state, ClusterNodeId node) {
  const auto found = state.nodes().find(node);
  return found == state.nodes().end() ? std::to_string(node) : found->second.name;
}

FaultWords words_of_fault(const NodeFault& fault, const ClusterState& state) {
  using enum NodeFault::Kind;
  const std::string check_disk = "Check the disk of the node's data directory.";
  const std::string check_mount = "Check the mounts and permissions of the job's directories on that node.";
  switch (fault.kind) {
    case HungDisk: return {"its disk does not respond", "its disk did not respond", check_disk};
    case SlowDisk: return {"its disk is much slower than the others", "its disk was slow", check_disk};
    case FailingDisk:
      if (is_full_disk(fault.error.details)) return {"its disk is full", "its disk was full", "Free space on that disk."};
      return {"writes to its disk fail", "writes to its disk failed", check_disk};
    case Store: return {"its disk cannot store the job's checkpoints", "its disk could not store the job's checkpoints", check_disk};
    case Mount: return {"it cannot access the job's files", "it could not access the job's files", check_mount};
    case Start:
      return {"the job's worker does not start there", "the job's worker did not start", "Check that node's installation and its log."};
    case Stall: return {"a disk blocks the job's worker", "a disk blocked the job's worker", check_mount};
    case Flapping:
      return {"its connection breaks repeatedly", "its connection broke repeatedly", "Check that node's network and its load."};
    case Link: break;
  }
  const std::string link =
      (fault.job == 0 ? "its link to " : "its worker's link to ") + phrase::node(recorded_node_name(state, fault.peer));
  return {link + " is down", link + " was down", "Check the network and the firewalls between the two nodes, for all TCP ports."};
}

Finding finding_on_fault(const NodeFault& fault, const ClusterState& state, const std::string& verb) {
  const std::string name = recorded_node_name(state, fault.node);
  const std::string scope = fault.job == 0 ? "" : " for job " + std::to_string(fault.job);
  return {.cause = Cause::Quarantine,
          .level = Level::Warning,
          .sentence = phrase::node(name) + verb + scope + ": ",
          .place = {.node = name},
          .hold = 0s,
          .linger = 0s};
}

}  // namespace

Finding quarantine_finding(const NodeFault& fault, const ClusterState& state) {
  const FaultWords words = words_of_fault(fault, state);
  Finding finding = finding_on_fault(fault, state, " is quarantined");
  finding.sentence += fault.is_present ? words.present : words.past;
  finding.advice = words.advice + " The node is readmitted automatically.";
  if (!fault.error.message.empty()) finding.facts.push_back(phrase::line(fault.error.message));
  if (is_full_disk(fault.error.details)) finding.cause = Cause::FullDisk;
  return finding;
}

Finding readmission_finding(const NodeFault& fault, const ClusterState& state) {
  Finding finding = finding_on_fault(fault, state, " was readmitted");
  finding.sentence += words_of_fault(fault, state).past;
  finding.advice = "If the job has moved, 'weir rebalance' spreads it again.";
  finding.of_node = true;
  return finding;
}

std::string_view quarantine_word(const NodeFault& fault) {
  switch (fault.kind) {
    case NodeFault::Kind::HungDisk: return "hung_disk";
    case NodeFault::Kind::SlowDisk: return "slow_disk";
    case NodeFault::Kind::Link: return "link";
    default: return is_full_disk(fault.error.details) ? "full_disk" : "failing_disk";
  }
}

bool endangers_replicas(const NodeFault& fault) { return fault.is_of_disk() && !is_full_disk(fault.error.details); }

}  // namespace weir::diagnosis
