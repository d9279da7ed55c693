#include <weir/graph/commit_groups.hpp>

#include <algorithm>
#include <map>
#include <set>

#include <weir/dataflow/task_services.hpp>

namespace weir {
namespace {

class CommitGroupHead final : public Operator {
 public:
  void open(OperatorContext& context) override {
    context_ = &context;
    task_ = &context.task_services();
  }
  bool opens_ahead() const override { return true; }
  bool accepts(std::uint32_t input) const override { return task_->port_accepts(input); }
  void process(BatchPtr batch, std::uint32_t input) override { context_->emit(input, std::move(batch)); }
  void on_input_end(std::uint32_t input, EventTime reached) override { task_->end_port(input, reached); }
  void on_split(const SplitEvent&) override {}

 private:
  OperatorContext* context_ = nullptr;
  TaskServices* task_ = nullptr;
};

/// Dead letters arise from a commit, so their sink cannot take part in it.
bool receives_dead_letters(const JobGraph& graph, NodeId sink) {
  std::set<NodeId> seen;
  for (std::vector<NodeId> open{sink}; !open.empty();) {
    const NodeId node = open.back();
    open.pop_back();
    for (const GraphEdge& edge : graph.edges) {
      if (edge.to != node) continue;
      if (graph.nodes[edge.from].kind == GraphNode::Kind::Sink) return true;
      if (seen.insert(edge.from).second) open.push_back(edge.from);
    }
  }
  return false;
}

void chain_to_one_head(JobGraph& graph, const std::vector<NodeId>& sinks) {
  GraphNode head;
  head.name = "commit";
  for (int number = 2; std::ranges::count(graph.nodes, head.name, &GraphNode::name) > 0; ++number)
    head.name = "commit-" + std::to_string(number);
  head.parallelism = head.most_parallelism = 1;
  head.heads_commit_group = true;
  head.make = [] { return std::make_unique<CommitGroupHead>(); };
  const auto id = static_cast<NodeId>(graph.nodes.size());
  graph.nodes.push_back(std::move(head));
  for (std::uint32_t index = 0; index < sinks.size(); ++index) {
    GraphEdge chained{.from = id, .port = index, .to = sinks[index], .routing = forward_routing()};
    for (GraphEdge& edge : graph.edges) {
      if (edge.to != sinks[index]) continue;
      edge.to = id;
      edge.input = index;
      chained.type = edge.type;
    }
    graph.edges.push_back(std::move(chained));
    graph.nodes[sinks[index]].starts_task = false;
    graph.nodes[sinks[index]].fusable = true;
  }
}

}  // namespace

bool keeps_transactions_whole(const JobGraph& graph) {
  if (graph.whole_transactions != WholeTransactions::Auto) return graph.whole_transactions == WholeTransactions::On;
  return std::ranges::any_of(graph.nodes, &GraphNode::transactional);
}

void join_commit_groups(JobGraph& graph) {
  if (!keeps_transactions_whole(graph) || std::ranges::any_of(graph.nodes, &GraphNode::heads_commit_group)) return;
  std::map<std::string, std::vector<NodeId>> groups;
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    GraphNode& node = graph.nodes[id];
    if (!node.commit_group) continue;
    node.parallelism = node.most_parallelism = 1;
    node.starts_task = true;
    if (!node.commit_group->empty() && !receives_dead_letters(graph, id)) groups[*node.commit_group].push_back(id);
  }
  for (const auto& [database, sinks] : groups) {
    if (sinks.size() > 1) chain_to_one_head(graph, sinks);
  }
}

const GraphEdge& final_edge(const JobGraph& graph, const GraphEdge& edge) {
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): the edge belongs to the graph
  if (!graph.nodes[edge.to].heads_commit_group) return edge;
  return *std::ranges::find_if(graph.edges, [&](const GraphEdge& next) { return next.from == edge.to && next.port == edge.input; });
}

}  // namespace weir
