// What the user wrote: operators and the streams between them, before anyone decides what runs where. The
// pipeline API fills it in; the planner reads it. A value.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <typeinfo>
#include <vector>

#include <weir/dataflow/input_channel.hpp>
#include <weir/dataflow/operator.hpp>
#include <weir/dataflow/partitioner.hpp>

namespace weir {

using NodeId = std::uint32_t;

/// What a partitioner may depend on.
struct EdgeShape {
  std::uint32_t senders = 1;
  std::uint32_t receivers = 1;
  std::uint32_t key_groups = kDefaultKeyGroups;
  std::vector<KeyGroup> cuts = {};  // of the receivers, as KeyRanges has them
};

/// Identifies the key of a typed stream, so that it can be found again in the results of a keyed operator.
struct KeyField {
  const std::type_info* type = nullptr;
  std::string_view name = {};  // empty if a function computes the key
};

/// How records of an edge reach the receiver's tasks.
struct Routing {
  enum class Kind : std::uint8_t { Forward, Key, Rebalance, Rescale, Shuffle, Broadcast, Global, Custom };
  Kind kind = Kind::Forward;
  std::function<PartitionerFactory(const EdgeShape&)> partitioner;
  KeyField key = {};  // set by key_by()
};

std::string_view name_of(Routing::Kind kind);

Routing forward_routing();
Routing rebalance_routing();
Routing rescale_routing();
Routing shuffle_routing(std::uint64_t seed);
Routing broadcast_routing();
Routing global_routing();
/// `make` makes the partitioner of one sender.
Routing routing_by_key(std::function<std::unique_ptr<Partitioner>(const EdgeShape&)> make);

/// Where a sink writes: files that are its own while the job runs.
struct WrittenFiles {
  enum class Kind : std::uint8_t {
    One,    // path is the file
    Parts,  // path is the directory and the prefix of the files' names
  };
  Kind kind = Kind::One;
  std::string path;
};

/// Whether a source makes its server discard the input that a checkpoint covers; see acknowledged_input.hpp.
enum class Acknowledges : std::uint8_t {
  Never,
  IfCheckpointed,
  Always,    // the server would stop sending otherwise, so the job needs checkpoints
  Requests,  // if checkpointed, and clients wait for it
  Progress,  // if checkpointed, despite temporary state: the next run does not start there, or the user accepts the loss
};

class JobListener;
class JobScript;
struct CheckpointStorage;
struct KeyedSink;

struct GraphNode {
  enum class Kind : std::uint8_t { Source, Operator, Sink };

  std::string name;                 // unique; what checkpoints and messages call it
  Kind kind = Kind::Operator;
  std::optional<std::uint32_t> parallelism;  // otherwise the job's
  bool fusable = true;
  OperatorFactory make;
  std::vector<std::string> reads = {};   // of a source: files, patterns and directories, as its user wrote them
  std::optional<WrittenFiles> writes = {};  // of a sink
  bool starts_task = false;         // never fused with what feeds it, since it refuses batches at times
  enum class Times : std::uint8_t {
    Passed,  // as what it reads; of a source: perhaps
    Given,   // its records have event times
    None,    // they have none
  };
  Times times = Times::Passed;
  std::optional<std::uint32_t> most_parallelism = {};  // more tasks would write one file, or see parts of one whole
  bool rereadable = false;                             // of a source: a second reader gets the same records, and takes none from the first
  bool inserted = false;                               // earlier releases planned the job without it; see inserted_operators.hpp

  bool transactional = false;  // of a source: it implements SourceTransactions
  /// Set for a StagedSink that can publish a checkpoint in one transaction. Sinks with the same value share that transaction, unless the
  /// value is empty; see commit_groups.hpp. It contains no secret.
  std::optional<std::string> commit_group = {};
  bool heads_commit_group = false;  // the planner has added it
  bool holds_records = false;       // its state has input records that wait for their results; see split_order.hpp

  Acknowledges acknowledges = Acknowledges::Never;  // of a source
  bool accumulates = false;                         // of an operator: it keeps its input for later results, if that is grouped
  bool prints_select = false;                       // of a sink: it prints the result of a bare SELECT

  std::shared_ptr<const KeyedSink> keyed = {};  // see keyed_sinks.hpp; shared by the copies of the graph
  std::shared_ptr<JobListener> listener = {};   // see job_listener.hpp; shared likewise
};

struct GraphEdge {
  NodeId from = 0;
  std::uint32_t port = 0;
  NodeId to = 0;
  std::uint32_t input = 0;
  Routing routing;
  const RecordType* type = nullptr;
  InputChannel::Kind channel = InputChannel::Kind::Ordinary;
  bool in_loop = false;             // both ends belong to the same loop
  /// Of a forward edge whose records are already partitioned by the receiver's key: the routing that would partition them so.
  std::optional<Routing> key_routing = {};
  /// The receiver holds records back and must keep the order of each key, but the edge itself does not route by key. See key_order.hpp.
  bool inherits_key_order = false;
};

/// A restore adds an empty chunk of this name to a lookup's state when it leaves the lookup the table of another run.
constexpr const char* kInheritedTable = "inherited";

/// Whether a job publishes only consistent checkpoints, with one transaction for all its sinks to a database.
enum class WholeTransactions : std::uint8_t {
  Auto,  // if it has a transactional source
  On,
  Off,
};

struct PlanEffects;

struct JobGraph {
  std::string name;
  std::vector<GraphNode> nodes;
  std::vector<GraphEdge> edges;
  bool keeps_time_open = false;  // the end of input fires no window and no timer
  WholeTransactions whole_transactions = WholeTransactions::Auto;
  /// As a script sets it, or null. Its settings may contain secrets. Shared by the copies of the graph.
  std::shared_ptr<const CheckpointStorage> checkpoint_storage = {};
  std::shared_ptr<const PlanEffects> effects = {};  // of an edit, if a script was planned to report them; shared by the copies of the graph

  std::shared_ptr<JobScript> script = {};  // the SQL of a C++ job; shared by the copies of the graph
  bool is_script_planned = false;

  /// Adds the operators of `script`, unless they are there. Throws Failure.
  void plan_script();

  /// Returns `checkpoint_storage`, or the default.
  CheckpointStorage storage() const;
  void set_storage(CheckpointStorage storage);

  /// Throws Failure naming the first fault: no source, two nodes of one name, an empty path, a stream that leads to no sink.
  void validate() const;

  /// A source whose records come to this node without event times; nothing when some of those that come may have one.
  std::optional<std::string> source_without_event_time(NodeId node) const;
};

std::set<std::string> node_names(const JobGraph& graph);

}  // namespace weir
