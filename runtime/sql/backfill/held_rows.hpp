// Finds the state of the old script from which a relation's rows can be computed: a view, an aggregation, a side of a join or an upsert
// table. This is view matching for filters and projections: the state must have a subset of the relation's filters, and the columns for
// the other filters and for the results.
#pragma once

#include <weir/rows/calc_operator.hpp>
#include <weir/rows/state_feed.hpp>
#include <weir/sql/script_version.hpp>
#include <weir/state/state_backend.hpp>

namespace weir::sql {

struct HeldRows {
  NodeId node = 0;  // in the old graph
  rows::StateFeedSpec feed;
  RelationFingerprint print;
  bool keeps_key_order = true;  // the changes of a unique key are all in one task
  /// For a side of a join, which lacks the rows with a NULL in these columns.
  std::optional<std::set<Fingerprint>> join_keys = {};
};

/// A filter and a projection of held rows.
struct DerivedRows {
  HeldRows held;
  rows::CalcSpec calc;
};

/// What the operators that a backfill fills from a relation require.
struct RowDemand {
  bool history = false;    // the rows in their original order, with watermarks
  bool key_order = false;  // the changes of each unique key in order
  std::vector<const Relation*> readers = {};
};

/// State that may be on disk is left out, because it cannot be scanned.
std::vector<HeldRows> held_rows_of(const ScriptVersion& old, const StateBackend& backend);

std::optional<DerivedRows> derive_rows(const ScriptVersion& version, const Relation& relation, const RowDemand& demand,
                                       const std::vector<HeldRows>& candidates);

}  // namespace weir::sql
