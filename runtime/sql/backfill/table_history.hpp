// Decides how a backfill gets the earlier rows of a table.
#pragma once

#include <weir/rows/source_replay.hpp>
#include <weir/sql/plan_difference.hpp>
#include <weir/state/state_backend.hpp>

namespace weir::sql {

/// Thrown if the result of a backfill could not be guaranteed. The message is a clause that gives the reason.
class BackfillObstacle final : public Failure {
 public:
  using Failure::Failure;
};

struct BackfillOptions {
  std::uint64_t change = 0;
  std::uint32_t parallelism = 1;
  double rows_per_second = 0;  // of each input
  bool requested = false;      // the user has asked for the backfill, and so accepts results that cannot be repeated exactly
  bool retained = false;       // the part of a table's history that is left suffices
  StateBackend backend = {};
  std::vector<std::string> rebuild = {};  // the views and sinks that are computed again from their tables, edited or not
};

struct TableHistory {
  enum class Kind : std::uint8_t {
    Replay,    // a second reader follows the job's source, which continues after the switch
    Snapshot,  // a new reader reads all that the table has now, and replaces the job's source
    New,       // the job does not read the table yet
    Fixed,     // for the old script: a snapshot that only finds the keys of a sink (rows/fixed_snapshot.hpp)
  };
  Kind kind = Kind::New;
  rows::ReplaySpec spec;
  std::string text;                       // for the user: "the files of table 'sales'"
  OperatorFactory source = {};            // set if the rows that the job has read must still exist
  NodeId live = 0;                        // in that case and for Fixed, the source in the old graph
  std::optional<NodeId> slot_owner = {};  // for a snapshot: the source in the old graph whose replication slot it borrows
};

/// The obstacle for a sink whose earlier rows came from this table, and cannot be found.
BackfillObstacle unknown_old_rows(const Relation& leaf);

/// Describes the replication slot that a relation reads. Empty if it reads none.
std::string slot_of(const Relation& relation);
std::optional<NodeId> reader_of_slot(const std::string& slot, const ScriptVersion& version);

/// Returns how an own reader (paused_views.hpp) follows the shared reader of its table. Both are scans of `old`. Throws BackfillObstacle.
TableHistory catch_up_of(const Relation& own, const Relation& shared, const ScriptVersion& old, const BackfillOptions& options);

/// `version` may be `old`. Throws BackfillObstacle.
TableHistory history_of(const Relation& leaf, const ScriptVersion& version, const ScriptVersion& old, const BackfillOptions& options);

}  // namespace weir::sql
