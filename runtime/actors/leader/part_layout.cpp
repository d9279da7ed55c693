#include <weir/actors/part_layout.hpp>

#include <algorithm>

#include <weir/base/bytes.hpp>
#include <weir/coordination/protocol.hpp>
#include <weir/state/part_list.hpp>
#include <weir/wire/list_messages.hpp>

namespace weir {
namespace {

constexpr std::size_t kDirectParts = 1024;             // of a table, over all tasks: 48 KiB of a manifest
constexpr std::size_t kDirectPartsInUpgrade = 16'384;  // the same while a node that is down may run an earlier release
constexpr std::size_t kDirectTables = 4;               // a manifest with more than this many times those parts lists all that it can

}  // namespace

/// The first list excludes earlier releases from the cluster, so it is delayed while the release of a node is unknown.
std::uint32_t PartLayout::most_direct_parts() const {
  const ClusterState& state = job_.environment.state();
  const std::set<ClusterNodeId> up = job_.environment.nodes_up();
  const bool is_upgraded = protocol_of_log(state.entries()) >= kProtocolOfPartLists ||
                           std::ranges::all_of(state.nodes(), [&](const auto& node) { return up.contains(node.first); });
  const std::size_t budget = is_upgraded ? kDirectParts : kDirectPartsInUpgrade;
  std::size_t named = 0;
  if (!job_.record().manifests.empty()) {
    for (const OperatorParts& op : job_.record().manifests.front().operators) named += op.parts.size();
  }
  if (named > kDirectTables * budget) return 1;
  return static_cast<std::uint32_t>(std::max<std::size_t>(1, budget / job_.supervisor.shape().tasks.size()));
}

void PartLayout::trigger(const effect::Trigger& wanted) {
  const Barrier& barrier = wanted.barrier;
  checkpoint_ = barrier.checkpoint;
  keepers_.clear();
  workers_.clear();
  const std::set<ClusterNodeId> staying = job_.staying();
  const auto mode = static_cast<std::uint8_t>(barrier.mode);
  const CheckpointId complete = std::max(barrier.parent, barrier.base);
  wire::TriggerWithLists told{{barrier.checkpoint, barrier.parent, mode, static_cast<std::uint8_t>(barrier.afterwards), {}, barrier.base},
                              complete > job_.frozen_until ? complete : 0,
                              most_direct_parts()};
  told.trigger.stops = wanted.stops;
  const bool allows_lists = job_.environment.all_speak(kProtocolOfPartLists);
  for (const AttemptWorker& worker : job_.workers) {
    if (worker.gone) continue;
    const std::set<ClusterNodeId> usable = job_.environment.quarantine().usable(job_.id, staying, worker.node);
    told.trigger.keepers = keepers_[worker.node] = job_.keepers_of(worker.node, usable);
    if (allows_lists) job_.send(worker.node, job_.attempt, told);
    else job_.send(worker.node, job_.attempt, told.trigger);
  }
}

void PartLayout::on_stored(ClusterNodeId worker, const wire::TaskStored& stored) {
  if (stored.checkpoint != checkpoint_) return;
  for (const wire::StoredPart& part : stored.parts) workers_[{part.node, part.index}] = worker;
}

bool PartLayout::stores_through(const NodeFault& fault) const {
  return std::ranges::any_of(keepers_, [&](const auto& worker) {
    const auto keeps = [&](ClusterNodeId node) { return std::ranges::count(worker.second, node) > 0; };
    if (fault.peer == 0) return keeps(fault.node);
    return (worker.first == fault.peer && keeps(fault.node)) || (worker.first == fault.node && keeps(fault.peer));
  });
}

Result<void> PartLayout::check(const Manifest& manifest) const {
  if (job_.environment.all_speak(kProtocolOfPartLists) || !has_part_lists(manifest)) return {};
  return Error{"a node of an earlier release has joined, and cannot read the checkpoint; upgrade that node"};
}

/// A new part goes only to its keepers. An older one goes to all nodes, because a repair may have copied it to any.
void PartLayout::keep(std::uint32_t retained) {
  if (job_.record().manifests.empty()) return;
  const Manifest& manifest = job_.record().manifests.front();
  const std::set<ClusterNodeId> up = job_.environment.nodes_up();
  const bool is_new = manifest.checkpoint == checkpoint_ && manifest.attempt == job_.attempt;
  const bool saves_little = up.size() <= 2 * std::size_t{job_.replication()};
  if (!is_new || saves_little) return job_.tell_nodes(wire::KeepParts{job_.newest_manifest(), retained});
  Manifest older = manifest;
  std::map<ClusterNodeId, std::vector<std::pair<std::size_t, const PartReference*>>> added;  // with the position of the operator
  for (std::size_t op = 0; op < manifest.operators.size(); ++op) {
    older.operators[op].parts.clear();
    for (const PartReference& part : manifest.operators[op].parts) {
      if (part.chunk.checkpoint != checkpoint_) {
        older.operators[op].parts.push_back(part);
        continue;
      }
      for (const ClusterNodeId node : keepers_.at(workers_.at({part.chunk.operator_index, part.chunk.task})))
        added[node].emplace_back(op, &part);
    }
  }
  for (const ClusterNodeId node : up) {
    Manifest share = older;
    for (const auto& [op, part] : added[node]) share.operators[op].parts.push_back(*part);
    job_.send(node, job_.attempt, wire::KeepParts{std::string(as_text(encode(share))), retained});
  }
}

}  // namespace weir
