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
};

/// A view or a sink of the new script.
struct BackfillOutput {
  enum class Fate : std::uint8_t {
    Kept,
    Starts,      // it reads only new tables, and needs no backfill
    Continues,   // an append-only sink receives the new query's rows from the switch on
    View,        // its rows are replaced
    Difference,  // the sink receives the changes from the old result to the new one
    History,     // a new append-only sink receives all rows
  };
  const Sink* sink = nullptr;
  const Sink* old = nullptr;
  Fate fate = Fate::Kept;
  bool rewrites = false;  // see DeliverySpec
};

struct BackfillPlan {
  std::vector<BackfillOutput> outputs;
  std::set<const Relation*> rebuilt;  // the relations of the new script whose state is not kept
  Recomputation of_new;
  Recomputation of_old;                 // the old results of the sinks that receive a difference
  std::string obstacle;                 // why there can be no backfill, if so
  std::vector<std::string> code_notes;  // about edited code

  bool is_needed() const { return !of_new.computed.empty(); }
};

BackfillPlan plan_backfill(const ScriptVersion& old, const ScriptVersion& now, const BackfillOptions& options);

/// Returns a value that is equal for operators whose watermarks are equal after equal input.
Fingerprint watermark_group(const ScriptVersion& version, const Relation& relation);

}  // namespace weir::sql
