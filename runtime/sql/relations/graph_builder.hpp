// Turns relations into the operators of a JobGraph. A relation's build() takes its inputs' streams, says how each must be partitioned, and
// adds its operators:
//
//   const RowInput in = grouped_by(builder.stream_of(input()), keys);
//   return builder.add({.name = builder.state_name("group", input(), keys),
//                       .make = group_aggregate({.key = {keys, in.partitioned_by}, ...}),
//                       .inputs = {in}, .type = type, .partitioned_by = surviving_keys({in.partitioned_by}, places_in_the_output)});
//
// Rows are not rebalanced between operators, so the rows of a split keep their order and a retraction follows the same path as the row that
// it retracts. Not thread-safe.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/dataflow/mini_batch.hpp>
#include <weir/graph/job_graph.hpp>
#include <weir/sql/missing_snapshots.hpp>
#include <weir/sql/relation.hpp>

namespace weir::sql {

struct HashJoinLinks;
class LimitLinks;
class SharedSources;

/// The output of an operator.
struct RowStream {
  NodeId node = 0;
  rows::RowTypePtr type = {};
  /// The column lists by which the stream is already hash-partitioned: rows::key_routing() by any of them would leave every row in its
  /// task.
  std::vector<ColumnList> partitioned_by = {};
  std::uint32_t port = 0;
};

/// A stream, and how it reaches the tasks of an operator.
struct RowInput {
  enum class Kind : std::uint8_t { Forward, Hash, OneTask, Broadcast, Versions, Chained };
  RowStream stream;
  Kind kind = Kind::Forward;
  ColumnList partitioned_by = {};  // for rows::KeyColumns; empty unless Hash
  /// If `partitioned_by` differs from the requested keys, the indexes of its columns among those keys. State cannot be restored under another
  /// partitioning, so they become part of its name.
  ColumnList part_of_keys = {};
  /// For Hash and OneTask: the operator is slow without mini-batches, which only the first operator of a chain gets.
  bool needs_mini_batches = false;
};

/// Rows stay in their task. The operator has the parallelism of its input.
RowInput forwarded(RowStream stream);
/// Hash-partitions by exactly these columns in this order, as both sides of a join require. Without columns, all rows go to one task.
RowInput partitioned_by(RowStream stream, ColumnList columns);
/// Sends rows with equal keys to the same task. A stream that is already partitioned by a subset of the keys is not shuffled again, so
/// callers must use the result's `partitioned_by`.
RowInput grouped_by(RowStream stream, const ColumnList& keys);
/// The operator runs in a single task, as do the operators that follow it without a shuffle.
RowInput to_one_task(RowStream stream);
/// Every task receives all rows, as a lookup table. Their event time does not affect the operator's watermark.
RowInput broadcast(RowStream stream);

/// An edge only borrows its row type. The returned routing owns the type, and is copied together with the edge.
Routing holding(Routing routing, rows::RowTypePtr type);

struct NewOperator {
  /// For a stateful operator, a name from state_name(); for a stateless one, a verb such as "calc".
  std::string name;
  OperatorFactory make;
  std::vector<RowInput> inputs;  // in the order of the input indexes of Operator::process
  rows::RowTypePtr type;         // the type of its output on port 0
  /// As in RowStream: the output columns that hold the values by which the input was partitioned.
  std::vector<ColumnList> partitioned_by = {};
  bool starts_task = false;  // see GraphNode
  bool inserted = false;     // see GraphNode
};

/// Asks for the net changes of an input that has these unique keys, and whose reader looks rows up by `key`.
MiniBatchInput consolidated_by(std::uint32_t input, ColumnList key, const std::vector<ColumnList>& unique_keys);

/// table.exec.mini-batch.*
struct MiniBatchSettings {
  bool is_enabled = true;
  std::optional<MiniBatchLimits> limits = {};
};

class GraphBuilder {
 public:
  /// Borrows its arguments.
  GraphBuilder(const HashJoinLinks& links, const LimitLinks& limits, SharedSources& shared_sources)
      : links_(&links), limits_(&limits), shared_sources_(&shared_sources) {}

  const HashJoinLinks& links() const { return *links_; }
  const LimitLinks& limits() const { return *limits_; }
  SharedSources& shared_sources() const { return *shared_sources_; }
  /// Returns the output of a relation, and builds the relation on first use.
  RowStream stream_of(const Relation& relation);

  /// Adds an operator. A name that is already taken gets a numeric suffix.
  RowStream add(NewOperator spec);
  /// Adds a source, a sink, or an operator that NewOperator cannot describe. A parallelism that the node already has is kept.
  RowStream add(GraphNode node, const std::vector<RowInput>& inputs, rows::RowTypePtr type);
  /// Adds a filter and a projection between the operators of one relation.
  RowStream add_calc(const RowStream& input, const Expression& condition, const Expressions& results, rows::RowTypePtr type);
  /// Returns the rows that the server of a sink rejects; see dead_letters.hpp.
  RowStream dead_letters_of(const RowStream& sink);
  /// Every task receives all rows in the same order, at any point of the job; see version_funnel.hpp.
  RowInput versions_of(const RowStream& input);
  /// The same without limiting the parallelism before it. A single task relays the rows, so there is no channel for each pair of tasks.
  RowInput broadcast_changes(const RowStream& input);
  const GraphNode& node(const RowStream& stream) const { return graph_.nodes[stream.node]; }
  void replace_operator(NodeId node, OperatorFactory make) { graph_.nodes[node].make = std::move(make); }
  /// Returns true for the node that has the name of a scanned table: its own source, or its operator behind a shared source.
  bool reads_table(NodeId node) const { return tables_.contains(node); }

  /// Names state by its meaning, such as "report/group by sales.shop", so that it is found again after the query is edited. `what` should
  /// include everything whose change invalidates the state, such as a window size or a join condition, formatted by Relation::text_of().
  std::string state_name(const std::string& what) const;
  std::string state_name(const std::string& verb, const Relation& keyed, const ColumnList& keys) const;

  /// Returns the name as a node has it before any numeric suffix: a long name is truncated.
  static std::string node_name(std::string name);
  /// Returns the name that add() would give a node of this name now.
  std::string next_name(const std::string& name) const;

  /// Sets the view or sink whose name is the prefix of the relation's state names.
  void set_owner(const Relation& relation, std::string owner) { owners_[&relation] = std::move(owner); }
  /// Records that the watermarks of several tables are combined in the job. Call it before building.
  void set_watermarks_meet() { watermarks_meet_ = true; }
  bool watermarks_meet() const { return watermarks_meet_; }
  void set_mini_batches(const MiniBatchSettings& settings) { mini_batches_ = settings; }
  const MiniBatchSettings& mini_batches() const { return mini_batches_; }
  /// Returns the operator with mini-batches on these inputs, as far as the settings allow.
  OperatorFactory mini_batched(OperatorFactory make, std::vector<MiniBatchInput> inputs) const;
  /// Lets an input that needs mini-batches be shuffled although its rows are in the right task. Call it before building.
  void allow_chain_splits() { may_split_chains_ = true; }
  bool has_split_chain() const { return has_split_chain_; }
  void set_missing_snapshots(MissingSnapshots scans) { missing_snapshots_ = std::move(scans); }
  const MissingSnapshots& missing_snapshots() const { return missing_snapshots_; }
  /// Sets the relations whose keyed operators must run in a single task. Call it before building.
  void keep_in_one_task(std::set<const Relation*> relations) { in_one_task_ = std::move(relations); }
  const std::set<const Relation*>& in_one_task() const { return in_one_task_; }
  /// Sets the names of the states from which the job may be restored. Call it before building.
  void set_stored_states(std::set<std::string> names) { stored_states_ = std::move(names); }
  const std::set<std::string>& stored_states() const { return stored_states_; }
  /// For EXPLAIN: adds a note on the relation that is being built.
  void add_note(std::string note) { exchanges_[building_].push_back(std::move(note)); }
  /// For EXPLAIN: describes how the inputs of a relation that has been built are partitioned.
  std::vector<std::string> exchanges_of(const Relation& relation) const;
  /// Returns the nodes that read tables and the stateful operators, by the relation that added them.
  const std::map<const Relation*, std::vector<NodeId>>& states() const { return states_; }
  const std::map<const Relation*, RowStream>& streams() const { return streams_; }
  /// The graph owns the types of its rows.
  JobGraph finish() &&;

 private:
  void set_parallelism(GraphNode& node, const std::vector<RowInput>& inputs) const;
  /// `fusable` is true if the node has no other input and may be chained to this input's task.
  Routing routing_of(const RowInput& input, const GraphNode& node, bool fusable);
  /// Decides for an input that could be forwarded, and records the decision.
  bool splits_chain_at(const RowInput& input);

  const HashJoinLinks* links_;
  const LimitLinks* limits_;
  SharedSources* shared_sources_;
  JobGraph graph_;
  std::set<NodeId> tables_;
  std::map<const Relation*, RowStream> streams_;
  std::map<const Relation*, std::string> owners_;
  std::map<const Relation*, std::vector<std::string>> exchanges_;
  std::map<const Relation*, std::vector<NodeId>> states_;
  std::map<std::string, int> names_;  // how often each name was requested
  std::set<const Relation*> in_one_task_;
  std::set<std::string> stored_states_;
  std::vector<NodeId> funnels_;
  const Relation* building_ = nullptr;
  MissingSnapshots missing_snapshots_;
  MiniBatchSettings mini_batches_;
  bool watermarks_meet_ = false;
  bool may_split_chains_ = false;
  bool has_split_chain_ = false;
};

}  // namespace weir::sql
