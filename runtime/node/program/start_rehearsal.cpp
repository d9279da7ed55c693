#include <weir/node/start_rehearsal.hpp>

#include <algorithm>
#include <set>

#include <weir/base/login_rejected.hpp>
#include <weir/coordination/lookup_tables.hpp>
#include <weir/dataflow/dry_context.hpp>
#include <weir/dataflow/unclaimed_state.hpp>

namespace weir {
namespace {

/// As in an upgrade, the operator is opened with its lists, and then receives keyed state.
void rehearse_operator(const GraphNode& planned, StateScope scope, std::vector<StateChunk> chunks, const PlanOptions& options) {
  if (planned.holds_records) return;  // it would repeat its stored calls
  TaskNode node = make_node(planned.name, planned.make);
  if (!node.op->opens_ahead()) return;
  std::vector<StateChunk> lists;
  std::vector<StateChunk> keyed;
  for (StateChunk& chunk : chunks) {
    if (chunk.kind == ChunkKind::InFlight || chunk.table == kTaskTable || chunk.table == kLateTable) continue;  // the task's own
    (is_keyed(chunk.kind) ? keyed : lists).push_back(std::move(chunk));
  }
  DryContext context(node, OperatorState(std::move(scope), std::move(lists)));
  const std::unique_ptr<Operator> op = std::move(node.op);  // destroyed before its state
  const MetricScope metrics(node.metrics.get());
  op->open(context);
  for (StateChunk& chunk : keyed) context.state().restore(std::move(chunk));
  for (const std::string& state : context.state().unclaimed()) require_dropped(planned.name, state, options.drop_state);
}

void rehearse_connector(const GraphNode& planned, std::uint32_t key_groups, StartCheck::Kind kind) {
  const auto may_be_missing = [](const std::string& path) {
    std::error_code ignored;
    return path != "-" && !std::filesystem::exists(path, ignored);
  };
  TaskNode node = make_node(planned.name, planned.make);
  DryContext context(node, key_groups);
  const std::unique_ptr<Operator> op = std::move(node.op);
  const MetricScope metrics(node.metrics.get());
  if (kind == StartCheck::Kind::Fresh && std::ranges::any_of(planned.reads, may_be_missing)) op->open(context);
  else op->check_start({context, kind});
}

}  // namespace

Manifest parts_for_rehearsal(Manifest manifest) {
  for (OperatorParts& stored : manifest.operators) {
    std::set<std::string> sampled;
    std::erase_if(stored.parts,
                  [&](const PartReference& part) { return is_keyed(part.kind) && (part.rows == 0 || !sampled.insert(part.table).second); });
  }
  return manifest;
}

void rehearse_restore(const Plan& plan, StoredJob stored) {
  renew_tables(plan, stored);
  std::vector<RestoredTask> tasks = restore_tasks(plan, stored);
  const auto has_keys = [](const StateChunk& chunk) { return is_keyed(chunk.kind); };
  for (std::size_t task = 0; task < tasks.size(); ++task) {
    const TaskWiring& wiring = plan.tasks[task];
    const KeyRanges keys = plan.ranges(wiring.vertex);
    for (std::size_t index = 0; index < tasks[task].nodes.size(); ++index) {
      const GraphNode& node = plan.graph.nodes[plan.vertices[wiring.vertex].nodes[index]];
      std::vector<StateChunk>& chunks = tasks[task].nodes[index];
      if (node.kind != GraphNode::Kind::Operator || chunks.empty() || (wiring.index > 0 && std::ranges::none_of(chunks, has_keys)))
        continue;
      rehearse_operator(node, {node.name, wiring.index, keys.tasks, {keys.of(wiring.index), keys.groups}, true}, std::move(chunks),
                        plan.options);
    }
  }
}

void rehearse_connectors(const Plan& plan, StartCheck::Kind kind) {
  for (const GraphNode& node : plan.graph.nodes) {
    if (node.kind == GraphNode::Kind::Operator) continue;
    try {
      rehearse_connector(node, plan.options.key_groups, kind);
    } catch (const Failure& failure) {
      // Only a fresh job fails because a server is down. Others wait for it.
      const bool is_refusal =
          dynamic_cast<const PermanentFailure*>(&failure) != nullptr || dynamic_cast<const LoginRejected*>(&failure) != nullptr;
      if (kind != StartCheck::Kind::Fresh && !is_refusal) continue;
      throw Failure("'" + node.name + "' cannot start: " + failure.what(), failure.details());
    }
  }
}

}  // namespace weir
