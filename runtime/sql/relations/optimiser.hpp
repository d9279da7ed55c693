// Rewrites the relations of a job's statements into an equivalent, cheaper plan. Each pass visits a relation once however many readers it
// has, so the time is polynomial in the size of the script. README.md lists the passes.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include <weir/sql/relation.hpp>

namespace weir::sql {

/// For each relation, the view or sink whose name is the prefix of its state names.
using Owners = std::map<RelationPtr, std::string>;

struct LogicalPlan {
  Relations sinks;
  Owners owners = {};
  bool batch_operators = false;  // all statements are in batch mode, and operators may rely on the end of their input
};

struct JoinOrdering;

LogicalPlan optimise(LogicalPlan plan, JoinOrdering& ordering);

/// Assigns `owner` to a relation and to all relations below it that have no owner yet.
void claim(Owners& owners, const RelationPtr& relation, const std::string& owner);

/// Receives a relation as it was, and the same relation over its rewritten inputs. Returns its replacement, which has the same columns.
using RewriteStep = std::function<RelationPtr(const Relation& old, RelationPtr now)>;
/// Applies the step to each relation, inputs first, and carries the owners over.
LogicalPlan rewrite_plan(const LogicalPlan& plan, const RewriteStep& step);

/// Returns every relation once, in topological order: each one after its inputs.
Relations inputs_first(const Relations& roots);

/// For each relation except the roots, the relations that read it. A relation that reads it twice is listed twice.
using Readers = std::unordered_map<const Relation*, std::vector<const Relation*>>;
Readers readers_of(const Relations& roots);

/// The columns that the roots depend on, as ascending sets.
struct ColumnUsage {
  std::unordered_map<const Relation*, ColumnList> wanted;              // of each relation
  std::unordered_map<const Relation*, std::vector<ColumnList>> needs;  // of each relation's inputs
};
ColumnUsage column_usage_of(const Relations& roots);

}  // namespace weir::sql
