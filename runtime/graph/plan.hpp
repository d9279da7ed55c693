// What runs where: the job graph with chains of operators fused into vertices, each to be run as `parallelism`
// tasks, and the channels between these. Made once from a graph, the same on every node.
//
// Fusion: an operator joins its predecessor when that is its only input, the edge is a forward one, both have the
// same parallelism and both may be fused. A forward edge between different parallelisms becomes a rebalance.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <weir/dataflow/task_parts.hpp>
#include <weir/graph/job_graph.hpp>
#include <weir/graph/options.hpp>
#include <weir/state/state_backend.hpp>

namespace weir {

struct PlanOptions {
  std::uint32_t parallelism = 1;
  std::uint32_t key_groups = kDefaultKeyGroups;
  std::vector<std::string> drop_state = {};  // what a checkpoint has and the job no longer does: an operator, or "operator/state"
  std::map<std::string, std::uint32_t> operators = {};     // the parallelism of those that were given one while the job ran
  std::map<std::string, std::vector<KeyGroup>> cuts = {};  // of operators whose hot keys were moved apart, as KeyRanges has them
};

/// A chain of fused operators.
struct Vertex {
  std::vector<NodeId> nodes;  // topological order; the first is the head
  std::uint32_t parallelism = 1;
  bool idle_together = false;  // whether its tasks hear the same of event time, so that all fall idle and wake together
};

/// An edge between vertices; `graph_edge` tells the rest.
struct PlanEdge {
  std::uint32_t graph_edge = 0;
  std::uint32_t from = 0;  // vertex
  std::uint32_t to = 0;    // vertex
  bool one_to_one = false; // sender i only reaches receiver i
};

/// One end of a channel: the task, and the channel's number there.
struct ChannelEnd {
  std::uint32_t task = 0;     // of all tasks of the plan
  std::uint32_t edge = 0;     // of a sender: which of its output edges
  std::uint32_t channel = 0;
};

/// A task of the plan and its peers.
struct TaskWiring {
  std::uint32_t vertex = 0;
  std::uint32_t index = 0;                              // among the tasks of its vertex
  std::vector<ChannelEnd> senders;                      // of each input channel: the far end
  std::vector<std::uint32_t> input_edges;               // of each input channel: the plan edge
  std::vector<std::vector<ChannelEnd>> receivers;       // of each output edge, each channel: the far end
  std::vector<std::uint32_t> output_edges;              // of each output edge: the plan edge
};

struct Plan {
  JobGraph graph;
  PlanOptions options;
  std::vector<Vertex> vertices;
  std::vector<PlanEdge> edges;
  std::vector<TaskWiring> tasks;
  std::vector<std::string> labels;  // of the graph's edges: "from.port>to.input", and of equals the second "from.port>to.input#2"
  std::vector<LiveOption> live;     // of the job, for whoever sets them while it runs
  std::vector<std::uint32_t> rebalanced = {};  // edges of the graph that were written as forward ones
  StateBackend state = {};                     // of a job on a cluster

  bool whole_transactions = false;  // as in TaskNode
  bool whole_updates = false;       // likewise

  /// Validates and plans. Throws Failure when the graph is at fault.
  static Plan make(JobGraph graph, const PlanOptions& options);

  /// The graph as its author wrote it, to be planned otherwise.
  JobGraph written() const;

  const GraphEdge& graph_edge(const PlanEdge& edge) const { return graph.edges[edge.graph_edge]; }
  const std::string& label(const PlanEdge& edge) const { return labels[edge.graph_edge]; }
  /// The names of a vertex's operators, joined: "readings -> event_time -> parse".
  std::string name(std::uint32_t vertex) const;
  std::string task_name(std::uint32_t task) const;
  std::uint32_t first_task(std::uint32_t vertex) const;
  /// As in InputChannel.
  bool is_dealable(const PlanEdge& edge) const;
  EdgeShape shape(const PlanEdge& edge) const;
  KeyRanges ranges(std::uint32_t vertex) const;
  KeyGroupRange groups_of(std::uint32_t task) const { return ranges(tasks[task].vertex).of(tasks[task].index); }
  /// Of each task the one in an earlier plan of the same code that runs the same operators on the same keys, if there is one. A job with
  /// a loop has none: records on their way round are in its checkpoint, and only new tasks read them from there. Nor has a task
  /// that heard only some senders of an edge, unless these stay.
  std::vector<std::optional<std::uint32_t>> same_tasks(const Plan& before) const;

  /// The parts of a task without stored state, ready for Task's constructor.
  std::vector<TaskNode> make_nodes(std::uint32_t task) const;
  TaskPorts make_ports(std::uint32_t task) const;
  std::vector<TaskInput> make_inputs(std::uint32_t task) const { return make_inputs(task, tasks); }
  std::vector<TaskOutput> make_outputs(std::uint32_t task) const { return make_outputs(task, tasks); }
  /// The same with the ends of a Wiring, which may include combiners.
  std::vector<TaskInput> make_inputs(std::uint32_t task, const std::vector<TaskWiring>& ends) const;
  std::vector<TaskOutput> make_outputs(std::uint32_t task, const std::vector<TaskWiring>& ends) const;

  /// The plan for people: numbered chains with their operators, and below each where its records go and by which routing.
  std::string to_text() const;
};

}  // namespace weir
