// Decides which state of an edited script is rebuilt, from where, and what each sink receives. See README.md for the rules.
#pragma once

#include <weir/sql/held_rows.hpp>
#include <weir/sql/table_history.hpp>

namespace weir::sql {

/// The relations of one script that a backfill computes, and their inputs.
struct Recomputation {
  std::set<const Relation*> computed;
  std::map<const Relation*, DerivedRows> derived;
  std::map<const Relation*, TableHistory> tables;  // among the computed relations

  /// Returns the computed and derived relations on which a relation depends, inputs first.
  std::vector<const Relation*> below(const Relation& relation) const;
  /// Returns a table below the relation that is read from a fixed snapshot, or null.
  const Relation* fixed_table_below(const Relation& relation) const;
};

struct BackfillOutput : PlanOutput {
  bool rewrites = false;        // see DeliverySpec
  bool lacks_old_rows = false;  // an unchanged query is rebuilt, and its new rows stand for the old ones, which cannot be reproduced
};

struct BackfillPlan {
  std::vector<BackfillOutput> outputs;
  std::set<const Relation*> rebuilt;  // the relations of the new script whose state is not kept
  Recomputation of_new;
  Recomputation of_old;                      // the old results of the sinks that receive a difference
  std::map<NodeId, TableHistory> catch_ups;  // of the own readers of the old script whose views continue with the shared ones
  std::string obstacle;                      // why there can be no backfill, if so

  bool is_needed() const { return !of_new.computed.empty() || !catch_ups.empty(); }
  bool runs() const { return is_needed() && obstacle.empty(); }
};

BackfillPlan plan_backfill(const PlanDifference& difference, const BackfillOptions& options);

/// Returns a value that is equal for operators whose watermarks are equal after equal input.
Fingerprint watermark_group(const ScriptVersion& version, const Relation& relation);

}  // namespace weir::sql
