#include <weir/graph/plan.hpp>

#include <algorithm>
#include <set>
#include <sstream>
#include <unordered_map>
#include <utility>

#include <weir/graph/acknowledged_input.hpp>
#include <weir/graph/chained_readers.hpp>
#include <weir/graph/commit_groups.hpp>
#include <weir/graph/key_order.hpp>
#include <weir/graph/keyed_sinks.hpp>
#include <weir/graph/pushed_input.hpp>
#include <weir/graph/sink_committers.hpp>
#include <weir/graph/split_order.hpp>
#include <weir/graph/wiring.hpp>

namespace weir {
namespace {

constexpr std::uint32_t kNoVertex = 0xffffffff;

class Planner {
 public:
  explicit Planner(Plan& plan) : plan_(plan), vertex_of_(plan.graph.nodes.size(), kNoVertex) {}

  void run() {
    find_rescaled();
    check_parallelism();
    name_edges();
    for (const NodeId node : topological_order()) place(node);
    connect_vertices();
    find_idle_together();
    plan_.tasks = Wiring::make(plan_, {}, UINT32_MAX).ends;
  }

 private:
  std::uint32_t parallelism(NodeId node) const {
    if (plan_.graph.nodes[node].commit_group && keeps_transactions_whole(plan_.graph)) return 1;  // even if it was rescaled earlier
    if (const auto head = head_of_reader(plan_.graph, node)) return parallelism(*head);
    return rescaled_[node].value_or(plan_.graph.nodes[node].parallelism.value_or(plan_.options.parallelism));
  }

  /// A rescale sets the parallelism of all operators that forward records to each other, but an upgrade can add others to them. Those follow
  /// their neighbors, because rebalancing would separate the records of a key. If neighbors differ, the greater parallelism applies.
  void find_rescaled() {
    for (const GraphNode& node : plan_.graph.nodes) {
      const auto changed = plan_.options.operators.find(node.name);
      rescaled_.push_back(changed != plan_.options.operators.end() ? std::optional(changed->second) : std::nullopt);
    }
    const auto follows = [&](NodeId node, NodeId neighbor) {
      const GraphNode& own = plan_.graph.nodes[node];
      if (rescaled_[node] >= rescaled_[neighbor] || own.parallelism != plan_.graph.nodes[neighbor].parallelism) return false;
      if (own.most_parallelism && own.most_parallelism < rescaled_[neighbor]) return false;
      rescaled_[node] = rescaled_[neighbor];
      return true;
    };
    const auto spreads = [&](const GraphEdge& edge) {
      return edge.routing.kind == Routing::Kind::Forward && (follows(edge.to, edge.from) || follows(edge.from, edge.to));
    };
    while (std::ranges::any_of(plan_.graph.edges, spreads)) {}
  }

  void check_parallelism() const {
    const std::uint32_t groups = plan_.options.key_groups;
    if (groups == 0 || groups > kMaxKeyGroups) {
      throw Failure("the number of key groups must be between 1 and 32768, not " + std::to_string(groups));
    }
    for (NodeId node = 0; node < plan_.graph.nodes.size(); ++node) {
      const std::uint32_t wanted = parallelism(node);
      const std::uint32_t most = plan_.graph.nodes[node].most_parallelism.value_or(wanted);
      if (wanted > most) {
        throw Failure("operator '" + plan_.graph.nodes[node].name + "' cannot have parallelism " + std::to_string(wanted) + "; at most " +
                      std::to_string(most));
      }
      if (wanted >= 1 && wanted <= groups) continue;
      const std::string has = "operator '" + plan_.graph.nodes[node].name + "' has parallelism " + std::to_string(wanted);
      if (wanted == 0) throw Failure(has + "; the minimum is 1");
      throw Failure(has + ", more than there are key groups (" + std::to_string(groups) + "); lower it, or raise --key-groups");
    }
  }

  /// A stream that is fed twice into the same input makes two edges of one name.
  void name_edges() {
    std::unordered_map<std::string, int> twins;
    for (const GraphEdge& edge : plan_.graph.edges) {
      // In-flight records are restored with and without a commit group, and whichever other readers a head has.
      const GraphEdge* const relay = relaying_edge(plan_.graph, edge);
      const GraphEdge& last = relay != nullptr ? *relay : final_edge(plan_.graph, edge);
      std::string label = plan_.graph.nodes[edge.from].name + "." + std::to_string(edge.port) + ">" + plan_.graph.nodes[last.to].name +
                          "." + std::to_string(last.input);
      const int number = ++twins[label];
      plan_.labels.push_back(number == 1 ? std::move(label) : label + "#" + std::to_string(number));
    }
  }

  /// Nodes so that every one comes behind those that feed it, feedback aside.
  std::vector<NodeId> topological_order() const {
    std::vector<std::size_t> left(plan_.graph.nodes.size());
    for (const GraphEdge& edge : plan_.graph.edges) {
      if (edge.channel != InputChannel::Kind::Feedback) ++left[edge.to];
    }
    std::vector<NodeId> order;
    for (NodeId node = 0; node < left.size(); ++node) {
      if (left[node] == 0) order.push_back(node);
    }
    for (std::size_t i = 0; i < order.size(); ++i) {
      for (const GraphEdge& edge : plan_.graph.edges) {
        if (edge.from != order[i] || edge.channel == InputChannel::Kind::Feedback) continue;
        if (--left[edge.to] == 0) order.push_back(edge.to);
      }
    }
    if (order.size() != left.size()) throw Failure("job '" + plan_.graph.name + "' has a loop; close loops with iterate()");
    return order;
  }

  /// The node that `node` may be fused with, through its only edge.
  const GraphEdge* fusing_edge(NodeId node) const {
    if (plan_.graph.nodes[node].starts_task) return nullptr;
    const GraphEdge* only = nullptr;
    for (const GraphEdge& edge : plan_.graph.edges) {
      if (edge.to != node) continue;
      if (is_chained(edge)) return &edge;
      if (only != nullptr) return nullptr;
      only = &edge;
    }
    if (only == nullptr || only->routing.kind != Routing::Kind::Forward) return nullptr;
    if (only->channel != InputChannel::Kind::Ordinary || parallelism(only->from) != parallelism(node)) return nullptr;
    return plan_.graph.nodes[node].fusable && plan_.graph.nodes[only->from].fusable ? only : nullptr;
  }

  void place(NodeId node) {
    if (const GraphEdge* edge = fusing_edge(node)) {
      vertex_of_[node] = vertex_of_[edge->from];
      plan_.vertices[vertex_of_[node]].nodes.push_back(node);
    } else {
      vertex_of_[node] = static_cast<std::uint32_t>(plan_.vertices.size());
      plan_.vertices.push_back({{node}, parallelism(node), false});
    }
  }

  void connect_vertices() {
    for (std::uint32_t i = 0; i < plan_.graph.edges.size(); ++i) {
      GraphEdge& edge = plan_.graph.edges[i];
      const std::uint32_t from = vertex_of_[edge.from];
      const std::uint32_t to = vertex_of_[edge.to];
      if (from == to && edge.channel != InputChannel::Kind::Feedback) continue;
      const bool same = plan_.vertices[from].parallelism == plan_.vertices[to].parallelism;
      if (edge.routing.kind == Routing::Kind::Forward && !same) {
        edge.routing = rebalance_routing();
        plan_.rebalanced.push_back(i);
      }
      plan_.edges.push_back({i, from, to, edge.routing.kind == Routing::Kind::Forward});
    }
  }

  /// Tasks fall idle one by one where they read splits of their own, or make watermarks of what each of them gets.
  void find_idle_together() {
    for (Vertex& vertex : plan_.vertices) {
      vertex.idle_together = vertex.parallelism == 1 || std::ranges::none_of(vertex.nodes, [&](NodeId id) {
                               const GraphNode& node = plan_.graph.nodes[id];
                               return node.kind == GraphNode::Kind::Source || node.times == GraphNode::Times::Given;
                             });
    }
    std::vector<std::uint32_t> one_to_one;  // in order of the vertices that they lead to, each of which is behind what feeds it
    for (std::uint32_t i = 0; i < plan_.edges.size(); ++i) {
      if (plan_.edges[i].one_to_one) one_to_one.push_back(i);
    }
    std::ranges::stable_sort(one_to_one, {}, [&](std::uint32_t i) { return plan_.edges[i].to; });
    for (const std::uint32_t i : one_to_one) {
      const PlanEdge& edge = plan_.edges[i];
      if (!plan_.vertices[edge.from].idle_together) plan_.vertices[edge.to].idle_together = false;
    }
  }

  Plan& plan_;
  std::vector<std::optional<std::uint32_t>> rescaled_;  // by node
  std::vector<std::uint32_t> vertex_of_;
};

std::string channel_label(const Plan& plan, const PlanEdge& edge, std::uint32_t sender, std::uint32_t receiver) {
  return plan.label(edge) + ":" + std::to_string(sender) + ":" + std::to_string(receiver);
}

std::vector<NodeInput> inputs_of_node(const JobGraph& graph, NodeId node, const EdgeShape& shape) {
  std::vector<NodeInput> inputs;
  for (const GraphEdge& edge : graph.edges) {
    if (edge.to != node) continue;
    if (edge.input >= inputs.size()) inputs.resize(edge.input + 1);
    inputs[edge.input] = {edge.type, [routing = edge.key_routing.value_or(edge.routing), shape] { return routing.partitioner(shape)(0); }};
    inputs[edge.input].is_keyed = edge.key_routing || edge.routing.kind == Routing::Kind::Key;
    // The planner may have replaced a forward edge by a rebalance, which keeps no order.
    inputs[edge.input].inherits_key_order = edge.inherits_key_order && !partition_keys(graph, edge).empty();
  }
  return inputs;
}

}  // namespace

Plan Plan::make(JobGraph graph, const PlanOptions& options) {
  graph.plan_script();
  graph.validate();
  chain_readers(graph);
  join_commit_groups(graph);
  add_committers(graph);
  Plan plan;
  plan.graph = std::move(graph);
  plan.options = options;
  Planner(plan).run();
  plan.whole_transactions = keeps_transactions_whole(plan.graph);
  plan.whole_updates = needs_consistent_barriers(plan.graph) || checkpoints_await_calls(plan.graph) || has_pushed_input(plan.graph);
  return plan;
}

JobGraph Plan::written() const {
  JobGraph original = graph;
  for (const std::uint32_t edge : rebalanced) original.edges[edge].routing = forward_routing();
  return original;
}

std::string Plan::name(std::uint32_t vertex) const {
  std::string name;
  for (const NodeId node : vertices[vertex].nodes) name += (name.empty() ? "" : " -> ") + graph.nodes[node].name;
  return name;
}

std::string Plan::task_name(std::uint32_t task) const {
  const TaskWiring& wiring = tasks[task];
  return name(wiring.vertex) + " (" + std::to_string(wiring.index + 1) + "/" +
         std::to_string(vertices[wiring.vertex].parallelism) + ")";
}

std::uint32_t Plan::first_task(std::uint32_t vertex) const {
  std::uint32_t first = 0;
  for (std::uint32_t before = 0; before < vertex; ++before) first += vertices[before].parallelism;
  return first;
}

/// Records in flight are routed again after a change. That keeps a key's order if the record decides where it goes, and has none to keep
/// where records are spread anyway. Other edges may carry the keys of the sending task, which nothing in a record tells.
bool Plan::is_dealable(const PlanEdge& edge) const {
  using enum Routing::Kind;
  const Routing::Kind kind = graph_edge(edge).routing.kind;
  if (kind == Rebalance) return std::ranges::find(rebalanced, edge.graph_edge) == rebalanced.end();
  return kind == Key || kind == Custom || kind == Shuffle;
}

EdgeShape Plan::shape(const PlanEdge& edge) const {
  if (edge.one_to_one) return {1, 1, options.key_groups};
  return {vertices[edge.from].parallelism, vertices[edge.to].parallelism, options.key_groups, ranges(edge.to).cuts};
}

KeyRanges Plan::ranges(std::uint32_t vertex) const {
  KeyRanges ranges{vertices[vertex].parallelism, options.key_groups};
  const auto cuts = options.cuts.find(graph.nodes[vertices[vertex].nodes.front()].name);
  if (cuts != options.cuts.end() && cuts->second.size() + 1 == ranges.tasks) ranges.cuts = cuts->second;
  return ranges;
}

std::vector<std::optional<std::uint32_t>> Plan::same_tasks(const Plan& before) const {
  std::vector<std::optional<std::uint32_t>> same(tasks.size());
  if (std::ranges::count(graph.edges, InputChannel::Kind::Feedback, &GraphEdge::channel) > 0) return same;
  std::unordered_map<std::string, std::uint32_t> by_name;
  for (std::uint32_t task = 0; task < before.tasks.size(); ++task) by_name[before.task_name(task)] = task;
  for (std::uint32_t task = 0; task < tasks.size(); ++task) {
    const auto found = by_name.find(task_name(task));
    if (found != by_name.end() && before.groups_of(found->second) == groups_of(task)) same[task] = found->second;
  }
  // A task that heard only some senders of an edge may have ended with them, while others still have records for it.
  const auto may_have_ended_early = [&](std::uint32_t task) {
    const TaskWiring& old = before.tasks[*same[task]];
    const auto hears_all = [&](std::uint32_t edge) {
      return std::ranges::count(old.input_edges, edge) == before.vertices[before.edges[edge].from].parallelism;
    };
    const auto stays = [&](const ChannelEnd& now, const ChannelEnd& then) { return same[now.task] == then.task; };
    return !std::ranges::all_of(old.input_edges, hears_all) && !std::ranges::equal(tasks[task].senders, old.senders, stays);
  };
  for (std::uint32_t task = 0; task < tasks.size(); ++task) {  // senders come before their receivers
    if (same[task] && may_have_ended_early(task)) same[task].reset();
  }
  return same;
}

std::vector<TaskNode> Plan::make_nodes(std::uint32_t task) const {
  const auto& ids = vertices[tasks[task].vertex].nodes;
  TaskPorts ports = make_ports(task);
  std::vector<TaskNode> made;
  for (std::size_t index = 0; index < ids.size(); ++index) {
    TaskNode& node = made.emplace_back(make_node(graph.nodes[ids[index]].name, factory_of(graph.nodes[ids[index]], options.key_groups)));
    node.ports = std::move(ports[index]);
    node.keeps_time_open = graph.keeps_time_open && graph.nodes[ids[index]].kind == GraphNode::Kind::Operator;
    node.assigns_times = graph.nodes[ids[index]].times == GraphNode::Times::Given;
    node.whole_transactions = whole_transactions;
    node.whole_updates = whole_updates;
    node.in_commit_group = node.whole_transactions && graph.nodes[ids[index]].commit_group.has_value();
    const KeyRanges keys = ranges(tasks[task].vertex);
    node.inputs = inputs_of_node(graph, ids[index], {1, keys.tasks, keys.groups, keys.cuts});
    if (graph.nodes[ids[index]].kind == GraphNode::Kind::Source) node.downstream = find_downstream(graph, ids[index]);
    if (index == 0 || head_of_reader(graph, ids[index])) continue;
    const GraphEdge& only = *std::ranges::find(graph.edges, ids[index], &GraphEdge::to);
    node.input_type = only.type;
    node.input = only.input;
    node.input_label = labels[static_cast<std::size_t>(&only - graph.edges.data())];
  }
  return made;
}

TaskPorts Plan::make_ports(std::uint32_t task) const {
  const TaskWiring& wiring = tasks[task];
  const auto& ids = vertices[wiring.vertex].nodes;
  TaskPorts made(ids.size());
  // The input of an operator without ports counts as written records, but a committer receives only their descriptions.
  if (is_committer(graph.nodes[ids.front()])) made.front().resize(1);
  const auto add = [&](const GraphEdge& edge, const PortTarget& target) {
    const auto from = static_cast<std::size_t>(std::find(ids.begin(), ids.end(), edge.from) - ids.begin());
    auto& ports = made[from];
    if (ports.size() <= edge.port) ports.resize(edge.port + 1);
    ports[edge.port].push_back(target);
  };
  for (const GraphEdge& edge : graph.edges) {
    const auto to = std::find(ids.begin() + 1, ids.end(), edge.to);
    if (to == ids.end()) continue;  // the head's inputs come through the gate
    add(edge, {PortTarget::Kind::Operator, static_cast<std::uint32_t>(to - ids.begin()), edge.input});
  }
  for (std::uint32_t out = 0; out < wiring.output_edges.size(); ++out) {
    add(graph_edge(edges[wiring.output_edges[out]]), {PortTarget::Kind::Edge, out, 0});
  }
  return made;
}

namespace {

/// The nearest sources and assigners of event time at or before a node: those whose idleness it hears of.
std::set<NodeId> origins_of_time(const JobGraph& graph, NodeId last) {
  std::set<NodeId> origins;
  std::set<NodeId> seen = {last};
  for (std::vector<NodeId> due = {last}; !due.empty();) {
    const NodeId id = due.back();
    due.pop_back();
    if (graph.nodes[id].kind == GraphNode::Kind::Source || graph.nodes[id].times == GraphNode::Times::Given) {
      origins.insert(id);
      continue;
    }
    for (const GraphEdge& edge : graph.edges) {
      if (edge.to == id && seen.insert(edge.from).second) due.push_back(edge.from);
    }
  }
  return origins;
}

/// InputChannel::together and InputChannel::shuffled_group.
struct IdleGroups {
  std::optional<std::uint32_t> own = {};
  std::optional<std::uint32_t> shuffled = {};
};

/// Returns the groups of each of a task's channels. Branches of one stream are idle together also where they are different edges.
std::vector<IdleGroups> idle_groups(const Plan& plan, const TaskWiring& wiring) {
  std::map<std::uint32_t, std::set<NodeId>> origins;  // by edge
  for (const std::uint32_t edge : wiring.input_edges) {
    const GraphEdge& graph_edge = plan.graph_edge(plan.edges[edge]);
    if (graph_edge.channel != InputChannel::Kind::Feedback && !origins.contains(edge))
      origins[edge] = origins_of_time(plan.graph, graph_edge.from);
  }
  std::map<std::pair<std::uint32_t, std::optional<std::uint32_t>>, std::uint32_t> sender_groups;  // by task and shuffled group
  std::vector<IdleGroups> groups(wiring.senders.size());
  for (std::size_t channel = 0; channel < groups.size(); ++channel) {
    const auto own = origins.find(wiring.input_edges[channel]);
    if (own == origins.end()) continue;
    const std::uint32_t from = plan.edges[own->first].from;
    const bool together = plan.vertices[from].idle_together;
    const auto is_sibling = [&](const auto& other) { return other.second == own->second && plan.edges[other.first].from == from; };
    const auto shuffled = std::ranges::find_if(origins, [&](const auto& other) {
      return other.second == own->second && plan.vertices[plan.edges[other.first].from].idle_together;
    });
    const bool has_all_senders = !plan.edges[own->first].one_to_one || plan.vertices[from].parallelism == 1;
    const auto of_sender = [&](std::optional<std::uint32_t> shuffled_group) {
      const auto next = static_cast<std::uint32_t>(plan.edges.size() + sender_groups.size());
      return IdleGroups{sender_groups.try_emplace({wiring.senders[channel].task, shuffled_group}, next).first->second, shuffled_group};
    };
    if (together) groups[channel].own = shuffled->first;
    else if (shuffled != origins.end() && has_all_senders) groups[channel] = of_sender(shuffled->first);
    else if (std::ranges::count_if(origins, is_sibling) > 1) groups[channel] = of_sender(std::nullopt);
  }
  return groups;
}

}  // namespace

std::vector<TaskInput> Plan::make_inputs(std::uint32_t task, const std::vector<TaskWiring>& ends) const {
  TaskWiring wiring = ends[task];
  for (ChannelEnd& sender : wiring.senders) {
    if (sender.task >= tasks.size()) sender.task = ends[sender.task].senders.front().task;  // who stands for the combiner's group
  }
  const std::vector<IdleGroups> groups = idle_groups(*this, wiring);
  std::vector<TaskInput> inputs;
  for (std::size_t channel = 0; channel < wiring.senders.size(); ++channel) {
    const PlanEdge& edge = edges[wiring.input_edges[channel]];
    const GraphEdge& e = graph_edge(edge);
    InputChannel spec{e.input, e.channel, groups[channel].own, is_dealable(edge), edge.one_to_one};
    if (spec.keeps_time()) spec.shuffled_group = groups[channel].shuffled;
    inputs.push_back({spec,
                      channel_label(*this, edge, tasks[wiring.senders[channel].task].index, wiring.index),
                      {},
                      task_name(wiring.senders[channel].task)});
    const auto siblings = std::ranges::equal_range(wiring.input_edges, wiring.input_edges[channel]);
    inputs.back().edge_channels = static_cast<std::uint32_t>(siblings.size());
    inputs.back().edge_position = static_cast<std::uint32_t>(&wiring.input_edges[channel] - siblings.data());
    inputs.back().combined = ends[task].senders[channel].task >= tasks.size();
  }
  return inputs;
}

std::vector<TaskOutput> Plan::make_outputs(std::uint32_t task, const std::vector<TaskWiring>& ends) const {
  const TaskWiring& wiring = ends[task];
  std::vector<TaskOutput> outputs;
  for (std::size_t out = 0; out < wiring.output_edges.size(); ++out) {
    const PlanEdge& edge = edges[wiring.output_edges[out]];
    const GraphEdge& e = graph_edge(edge);
    const auto factory = e.routing.partitioner(shape(edge));
    TaskOutput output{factory(wiring.index), static_cast<std::uint32_t>(wiring.receivers[out].size()), {}, e.channel, e.in_loop};
    output.dealable = is_dealable(edge);
    output.separates_splits = separates_splits(graph, e);
    for (const ChannelEnd& end : wiring.receivers[out]) {
      if (end.task >= tasks.size()) output.combined_receivers = vertices[edge.to].parallelism;
      else output.labels.push_back(channel_label(*this, edge, wiring.index, tasks[end.task].index));
    }
    outputs.push_back(std::move(output));
  }
  return outputs;
}

std::string Plan::to_text() const {
  std::ostringstream text;
  for (std::uint32_t vertex = 0; vertex < vertices.size(); ++vertex) {
    const std::uint32_t tasks = vertices[vertex].parallelism;
    text << vertex + 1 << ". " << name(vertex) << "  (" << tasks << (tasks == 1 ? " task)\n" : " tasks)\n");
    for (const PlanEdge& edge : edges) {
      if (edge.from != vertex) continue;
      text << "   => " << edge.to + 1 << ". " << name(edge.to) << "  (" << name_of(graph_edge(edge).routing.kind) << ")\n";
    }
  }
  return text.str();
}

}  // namespace weir
