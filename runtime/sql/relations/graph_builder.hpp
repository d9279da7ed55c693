// Turns relations into the operators of a JobGraph. A relation's build() takes its inputs' streams, says how each must be dealt, and adds
// its operators:
//
//   const RowInput in = grouped_by(builder.stream_of(input()), keys);
//   return builder.add({.name = builder.state_name("group", input(), keys),
//                       .make = group_aggregate({.key = {keys, in.dealt_by}, ...}),
//                       .inputs = {in}, .type = type, .dealt_by = surviving_keys({in.dealt_by}, places_in_the_output)});
//
// Rows are never rebalanced: a split's rows keep their order, and -old and +new of a row take the same way. One thread.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/graph/job_graph.hpp>
#include <weir/sql/relation.hpp>

namespace weir::sql {

/// The rows that leave an operator.
struct RowStream {
  NodeId node = 0;
  rows::RowTypePtr type = {};
  /// Each list of columns for which rows::key_routing() would leave every row in the task where it is.
  std::vector<ColumnList> dealt_by = {};
};

/// A stream, and how it reaches the tasks of an operator.
struct RowInput {
  enum class Kind : std::uint8_t { Forward, Dealt, OneTask, Broadcast, Versions };
  RowStream stream;
  Kind kind = Kind::Forward;
  ColumnList dealt_by = {};  // for rows::KeyColumns; empty unless Dealt
  /// Where `dealt_by` is not just the keys that were asked for, its places among them. State that was dealt otherwise cannot be restored,
  /// so they become a part of its name.
  ColumnList part_of_keys = {};
};

/// Rows stay in their task. The operator is as parallel as its input.
RowInput forwarded(RowStream stream);
/// By the hash of exactly these columns in this order, as the two sides of a join need it. Without columns, to one task.
RowInput dealt_by(RowStream stream, ColumnList columns);
/// Rows with equal keys to one task. What is dealt by a part of the keys is not dealt again, so ask the result for its `dealt_by`.
RowInput grouped_by(RowStream stream, const ColumnList& keys);
/// The operator has one task, and so have those that follow it without an exchange.
RowInput to_one_task(RowStream stream);
/// Every task gets all rows, as a table to look rows up in: their event time means nothing to the operator.
RowInput broadcast(RowStream stream);

struct NewOperator {
  /// Of an operator with state, from state_name(); of any other, a verb such as "calc".
  std::string name;
  OperatorFactory make;
  std::vector<RowInput> inputs;  // in the order of their numbers in Operator::process
  rows::RowTypePtr type;         // of what it emits on port 0
  /// As in RowStream: the columns of its output that hold what its input was dealt by.
  std::vector<ColumnList> dealt_by = {};
  bool starts_task = false;  // see GraphNode
};

class GraphBuilder {
 public:
  /// Builds the relation when it is first asked for.
  RowStream stream_of(const Relation& relation);

  /// Numbers a name that is taken.
  RowStream add(NewOperator spec);
  /// A source, a sink, or an operator that needs more than NewOperator says. It keeps a parallelism that it has.
  RowStream add(GraphNode node, const std::vector<RowInput>& inputs, rows::RowTypePtr type);
  /// A filter and a projection between the operators of one relation.
  RowStream add_calc(const RowStream& input, const Expression& condition, const Expressions& results, rows::RowTypePtr type);
  /// Every task gets all rows, in the same order and at any time; see version_funnel.hpp.
  RowInput versions_of(const RowStream& input);
  const GraphNode& node(const RowStream& stream) const { return graph_.nodes[stream.node]; }

  /// Names state by what it means, so that it is found again when the query has been edited: "report/group by sales.shop". `what` should
  /// hold all that the state cannot outlive, such as a window's size or a join's condition, in the words of Relation::text_of().
  std::string state_name(const std::string& what) const;
  std::string state_name(const std::string& verb, const Relation& keyed, const ColumnList& keys) const;

  /// The name as a node has it, before it is numbered: a long one is truncated.
  static std::string node_name(std::string name);
  /// The name that add() would give a node of this name now.
  std::string next_name(const std::string& name) const;

  /// Says which view or sink the names of a relation's state begin with.
  void set_owner(const Relation& relation, std::string owner) { owners_[&relation] = std::move(owner); }
  /// Says, before anything is built, that the watermarks of several tables meet in the job.
  void set_watermarks_meet() { watermarks_meet_ = true; }
  bool watermarks_meet() const { return watermarks_meet_; }
  /// Says, before anything is built, whose keyed operators have one task.
  void keep_in_one_task(std::set<const Relation*> relations) { in_one_task_ = std::move(relations); }
  /// Says, before anything is built, the names of the states that the job may be restored from.
  void set_stored_states(std::set<std::string> names) { stored_states_ = std::move(names); }
  const std::set<std::string>& stored_states() const { return stored_states_; }
  /// Of a relation that was built: how rows reach its operators, for EXPLAIN.
  std::vector<std::string> exchanges_of(const Relation& relation) const;
  /// The sources, and the operators that were named by state_name(), by the relations that added them.
  const std::map<const Relation*, std::vector<NodeId>>& states() const { return states_; }
  /// The graph owns the types of its rows.
  JobGraph finish() &&;

 private:
  void set_parallelism(GraphNode& node, const std::vector<RowInput>& inputs) const;
  /// `fusable`: the node has no other input, and may join the task of this one.
  Routing routing_of(const RowInput& input, const GraphNode& node, bool fusable);

  JobGraph graph_;
  std::map<const Relation*, RowStream> streams_;
  std::map<const Relation*, std::string> owners_;
  std::map<const Relation*, std::vector<std::string>> exchanges_;
  std::map<const Relation*, std::vector<NodeId>> states_;
  std::map<std::string, int> names_;  // how often each was asked for
  std::set<const Relation*> in_one_task_;
  std::set<std::string> stored_states_;
  std::vector<NodeId> funnels_;
  const Relation* building_ = nullptr;
  bool watermarks_meet_ = false;
};

}  // namespace weir::sql
