#include <weir/graph/job_shape.hpp>

namespace weir {

JobShape JobShape::of(const Plan& plan) {
  JobShape shape;
  shape.job = plan.graph.name;
  shape.key_groups = plan.options.key_groups;
  for (const Vertex& vertex : plan.vertices) {
    ShapeVertex& made = shape.vertices.emplace_back();
    made.parallelism = vertex.parallelism;
    for (const NodeId id : vertex.nodes) {
      const GraphNode& node = plan.graph.nodes[id];
      made.operators.push_back({id, node.name, node.kind, node.most_parallelism.value_or(0), node.parallelism.has_value()});
    }
  }
  for (const PlanEdge& edge : plan.edges) shape.edges.push_back({edge.from, edge.to, plan.graph_edge(edge).routing.kind});
  for (const TaskWiring& task : plan.tasks) shape.tasks.push_back({task.vertex, task.index});
  for (const LiveOption& option : plan.live) shape.live.push_back({option.name, option.kind, option.choices});
  return shape;
}

std::string JobShape::vertex_name(std::uint32_t vertex) const {
  std::string name;
  for (const ShapeOperator& op : vertices[vertex].operators) name += (name.empty() ? "" : " -> ") + op.name;
  return name;
}

std::set<std::uint32_t> JobShape::joined_to(std::uint32_t vertex) const {
  std::set<std::uint32_t> all{vertex};
  for (std::size_t before = 0; before != all.size();) {
    before = all.size();
    for (const ShapeEdge& edge : edges) {
      if (edge.routing == Routing::Kind::Forward && (all.contains(edge.from) || all.contains(edge.to))) all.insert({edge.from, edge.to});
    }
  }
  return all;
}

std::string JobShape::task_name(std::uint32_t task) const {
  const ShapeTask& one = tasks[task];
  return vertex_name(one.vertex) + " (" + std::to_string(one.index + 1) + "/" + std::to_string(vertices[one.vertex].parallelism) + ")";
}

}  // namespace weir
