// The parts from which a task is built, as the plan creates them: its operators and its channel endpoints.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <weir/dataflow/downstream.hpp>
#include <weir/dataflow/input_channel.hpp>
#include <weir/dataflow/operator.hpp>
#include <weir/dataflow/partitioner.hpp>

namespace weir {

/// Where a port of an operator leads: to an operator of the same task, or to an edge.
struct PortTarget {
  enum class Kind : std::uint8_t { Operator, Edge };
  Kind kind = Kind::Edge;
  std::uint32_t index = 0;
  std::uint32_t input = 0;  // of an operator
};

/// An input of an operator, for records that the task holds back and stores on its behalf.
struct NodeInput {
  const RecordType* type = nullptr;
  std::function<std::unique_ptr<Partitioner>()> owners;  // makes a partitioner that names the task of each record's key

  bool is_keyed = false;            // that partitioner routes by key
  bool inherits_key_order = false;  // as in GraphEdge
};

struct TaskNode {
  std::string name;
  // Shared with readers and user functions. They outlive the operator, whose connector thread reports until it is joined.
  std::shared_ptr<OperatorMetrics> metrics = std::make_shared<OperatorMetrics>(name);
  std::unique_ptr<Operator> op = nullptr;
  std::vector<std::vector<PortTarget>> ports = {};
  std::vector<StateChunk> restored = {};
  // For a node after the head: its only input, for records that are in flight to it.
  const RecordType* input_type = nullptr;
  std::uint32_t input = 0;
  std::string input_label = {};  // of its edge
  bool keeps_time_open = false;  // as a head it is not told of the end of time, unless it makes watermarks
  bool assigns_times = false;    // the event times of its results are not those of its input

  std::vector<NodeInput> inputs = {};  // by number; if empty, late records are not held back
  Downstream downstream = {};          // of a source

  bool whole_transactions = false;  // the job keeps source transactions whole
  bool in_commit_group = false;     // a sink of such a job that publishes only consistent checkpoints
  bool whole_updates = false;       // the job needs consistent checkpoints, even if they split source transactions
};

/// A node with its operator, whose functions find their metrics.
TaskNode make_node(std::string name, const OperatorFactory& make);

struct TaskInput {
  InputChannel channel;
  std::string label;                // names the channel in in-flight state
  std::vector<Element> restored;    // in-flight elements to process before all others
  std::string sender = {};          // the task at the far end, for messages
  bool remote = false;              // that task runs in another process
  std::size_t dealt = 0;            // the number of leading restored elements that were in flight under another plan
  std::uint32_t edge_channels = 1;  // of its edge at this task, which are adjacent
  std::uint32_t edge_position = 0;  // among these
  bool combined = false;            // the far end is a combiner
};

struct TaskOutput {
  std::unique_ptr<Partitioner> partitioner;
  std::uint32_t channels = 1;
  std::vector<std::string> labels;  // of the channels
  InputChannel::Kind kind = InputChannel::Kind::Ordinary;
  bool in_loop = false;  // both ends belong to the same loop: probes take it
  bool dealable = true;  // as InputChannel has it

  bool separates_splits = false;         // see graph/split_order.hpp
  std::uint32_t combined_receivers = 0;  // behind the combiner that its only channel leads to; 0: there is none
};

/// Where each port of each operator of a task leads.
using TaskPorts = std::vector<std::vector<std::vector<PortTarget>>>;

/// The table in the head operator's state that holds the task's own state. Operators' table names never begin with '~'.
constexpr const char* kTaskTable = "~task";
/// The table, among the state of an operator, with the late records that its task holds back.
constexpr const char* kLateTable = "~late";
/// An in-flight chunk without records. A task with a view stores it in an inconsistent checkpoint, so that no query reads that checkpoint.
constexpr const char* kInconsistentMark = "~inconsistent";

}  // namespace weir
