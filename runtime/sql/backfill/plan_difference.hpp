// Which state and which results of an edited script are those of the old one. Upgrades, resumes and savepoints all decide by it. It borrows
// both plans.
#pragma once

#include <algorithm>

#include <weir/sql/script_version.hpp>

namespace weir::sql {

using RelationSet = std::set<const Relation*>;

template <class Test>
bool any_upstream(const Relation& relation, const Test& test) {
  return std::ranges::any_of(upstream_of(relation), [&](const RelationPtr& below) { return test(*below); });
}
bool reads_any_of(const Relation& relation, const RelationSet& set);

bool has_same_options(const Sink& a, const Sink& b);
bool writes_same_table(const Sink& a, const Sink& b);
/// Returns the old script's counterpart of a relation without inputs, or null.
const Relation* old_leaf_of(const Relation& leaf, const ScriptVersion& version, const ScriptVersion& old);

/// A view or a sink of the new script, and what makes it hold that script's result.
struct PlanOutput {
  enum class Action : std::uint8_t {
    Kept,
    Starts,      // it reads only new tables, and needs no backfill
    Continues,   // an append-only sink receives the new query's rows from the switch on
    View,        // its rows are replaced
    Difference,  // the sink receives the changes from the old result to the new one
    History,     // a new append-only sink receives all rows
  };
  const Sink* sink = nullptr;
  const Sink* old = nullptr;
  Action action = Action::Kept;
};

class PlanDifference {
 public:
  /// `incomplete` names the views and sinks of the old plan that have missed a backfill.
  PlanDifference(const ScriptVersion& old, const ScriptVersion& now, const std::vector<std::string>& incomplete);

  const ScriptVersion& old() const { return old_; }
  const ScriptVersion& now() const { return now_; }
  /// The relations of the new plan whose state is new, or was computed from something else.
  const RelationSet& changed() const { return changed_; }
  /// The relations of both plans whose state or table may be wrong since an earlier edit.
  const RelationSet& incomplete() const { return incomplete_; }

  /// Returns the views and sinks, given that the relations in `rebuilt` lose their state, and that a backfill runs those in `computed`.
  std::vector<PlanOutput> outputs(const RelationSet& rebuilt, const RelationSet& computed = {}) const;
  /// Returns the own readers (paused_views.hpp) of the old plan whose state continues with the shared reader, each with that reader of the
  /// old plan. This needs a checkpoint at which both have the same positions.
  std::map<const Relation*, const Relation*> rejoining_readers(const RelationSet& rebuilt) const;
  bool is_new_table(const Relation& relation) const;
  bool reads_only_new_tables(const Sink& sink) const;

 private:
  bool keeps_state(const Relation& relation) const;
  const Sink* old_sink_of(const Sink& sink) const;
  void find_incomplete(const std::vector<std::string>& names);

  const ScriptVersion& old_;
  const ScriptVersion& now_;
  RelationSet changed_;
  RelationSet incomplete_;
};

}  // namespace weir::sql
