// The old or the new script of an upgrade, with fingerprints by which the relations of the two are compared. Equal fingerprints mean equal
// results over the same tables, whatever the aliases and the unused columns. Equal results may have different fingerprints, which costs
// only an unnecessary backfill. Fingerprints are not stored.
#pragma once

#include <weir/sql/job_planner.hpp>
#include <weir/sql/job_relations.hpp>
#include <weir/sql/sink.hpp>
#include <weir/state/state_outline.hpp>

namespace weir::sql {

class GroupBy;
class Join;
using Fingerprint = std::uint64_t;

struct RelationPrint {
  Fingerprint base = 0;                   // the rows before the filters
  std::set<Fingerprint> filters = {};     // conjuncts
  std::vector<Fingerprint> columns = {};  // meaningful only for equal bases
  std::set<Fingerprint> watermarks = {};  // of the tables that it reads

  Fingerprint rows() const;
};

using StateOutlines = std::map<std::string, StateOutline>;

class ScriptVersion;

/// How a new script is compared with the old one.
struct ScriptComparison {
  const ScriptVersion* old = nullptr;
  std::set<std::string> accepted = {};  // aggregations that count as unchanged if only arguments of their aggregates were edited
  bool changes_python = false;          // all Python steps count as changed; otherwise they are compared by name
  bool changes_functions = false;       // the same for all Java and Python functions
};

class ScriptVersion {
 public:
  /// Borrows the job.
  ScriptVersion(const PlannedJob& job, StateOutlines outlines, ScriptComparison comparison = {});

  const JobGraph& graph() const { return job_.graph; }
  const JobRelations& relations() const { return *job_.relations; }
  const PlannedJob& job() const { return job_; }
  /// Inputs come first.
  const Relations& all() const { return all_; }
  std::vector<const Sink*> sinks() const;
  const RelationPrint& print(const Relation& relation) const { return prints_.at(&relation); }
  Fingerprint fingerprint_of(const Expression& expression, const std::vector<Fingerprint>& columns) const;
  const StateOutline& outline(NodeId node) const { return outlines_.at(name(node)); }
  /// True if the script may call a Java or Python function.
  bool has_user_functions() const;
  /// The accepted names that the constructor could not apply.
  const std::set<std::string>& other_accepted() const { return comparison_.accepted; }

  const std::string& name(NodeId node) const { return graph().nodes[node].name; }
  std::optional<NodeId> node_named(const std::string& name) const;
  NodeId output(const Relation& relation) const { return relations().streams.at(&relation).node; }
  /// The relation's stateful operators. For a relation without inputs, the first one reads its table.
  std::vector<NodeId> states(const Relation& relation) const;
  /// Returns the relation that has a state of this name, or null.
  const Relation* owner_of(const std::string& state) const;
  /// Returns the source of a relation without inputs.
  NodeId source(const Relation& leaf) const;
  /// True for a stateful relation whose results may depend on the watermark.
  bool uses_watermark(const Relation& relation) const;

 private:
  const RelationPrint& add(const Relation& relation);
  std::vector<Fingerprint> fingerprints_of(const Expressions& values, const std::vector<Fingerprint>& columns) const;
  Fingerprint print_of_identity(const std::string& identity) const;
  Fingerprint print_of_watermark(const ScannedTable& table) const;
  RelationPrint print_of_scan(const Scan& scan) const;
  RelationPrint print_of_groups(const GroupBy& groups);
  RelationPrint print_of_join(const Join& join);
  RelationPrint print_of_other(const Relation& relation);
  void accept_edits(const GroupBy& groups, RelationPrint& made);

  const PlannedJob& job_;
  StateOutlines outlines_;
  ScriptComparison comparison_;
  Relations all_;
  std::map<const Relation*, RelationPrint> prints_;
};

/// Returns the relation and all relations below it, inputs first.
Relations upstream_of(const Relation& relation);
const GraphEdge& edge_into(const JobGraph& graph, NodeId node, std::uint32_t input = 0);
rows::RowTypePtr row_type_of(const GraphEdge& edge);
/// "view 'totals'", "sink 'report'" or "table 'sales'".
std::string title_of(const Relation& sink_or_leaf);

}  // namespace weir::sql
