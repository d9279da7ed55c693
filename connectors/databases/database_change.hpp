// The record of a stream that carries a whole database. Its schema is data: the definitions of tables travel with the rows, in the order
// of the source's log, so a job needs no restart when a table appears or changes. The order matters, so one task emits the stream.
//
//   table := Define (row | copy | Define | Rename | Truncate | Pause | Resume)* (Drop | Suspend)?
//   copy  := CopyBegin (Read | row | Define)* CopyEnd       another CopyBegin starts the copy again
//   row   := Insert | Update | Delete
//
// In a table with a key, Read, Insert and Update are upserts, and deleting a missing row has no effect. In a table without a key, every
// change counts, and old rows are complete.
#pragma once

#include <weir/connectors/packed_row.hpp>
#include <weir/connectors/table_definition.hpp>
#include <weir/record/record.hpp>

namespace weir {

/// Savepoints hold the numbers.
enum class DatabaseAction : std::uint8_t {
  Read,       // `after` is a row of a snapshot
  Insert,     // `after`
  Update,     // `after`, and `before` with at least the key; `before` may be empty if the table has a key and that did not change
  Delete,     // `before` with at least the key
  Define,     // `after` is the definition of the rows that follow; it may repeat the previous one
  Rename,     // `table` is the old ID, and `after` is the definition with the new name
  Drop,       // also when the table is renamed to a name that the source does not select
  Truncate,   // all rows were deleted; if `after` is kSomeRows, only unknown ones were, and a copy follows, unless `before`
              // has their packed PartitionRows; see MirrorSourceOptions::deletes_partitions
  CopyBegin,  // the changes up to CopyEnd replace all rows of the table
  CopyEnd,
  // The rest occur only if the source has MirrorSourceOptions, or gets a command of `weir mirror`.
  Suspend,  // the table still exists, but is no longer captured; it may begin again like a new table
  Pause,    // the target should set the table's changes aside
  Resume,   // the target should apply the changes that it has set aside
  Mark,     // the target should record the number in `after` under the name in `table`, which shows how far it has got
};
WEIR_ENUM(DatabaseAction, Read, Insert, Update, Delete, Define, Rename, Drop, Truncate, CopyBegin, CopyEnd, Suspend, Pause, Resume, Mark);

inline constexpr std::string_view kSomeRows = "some";

struct DatabaseChange {
  DatabaseAction action = DatabaseAction::Insert;
  Text table = {};   // TableDefinition::id()
  Text before = {};  // a packed row
  Text after = {};   // a packed row or definition
  EventTime committed = {};
  bool skips_cascades = false;  // the session had disabled foreign keys

  static DatabaseChange define(const databases::TableDefinition& definition) {
    return {.action = DatabaseAction::Define, .table = definition.id(), .after = databases::pack_definition(definition)};
  }
  bool is_row() const { return action <= DatabaseAction::Delete; }
  /// Of a Define or Rename.
  databases::TableDefinition definition() const { return databases::unpack_definition(after.view()); }

  friend bool operator==(const DatabaseChange&, const DatabaseChange&) = default;
};
WEIR_LAZY_RECORD(DatabaseChange, action, table, before, after, committed, skips_cascades);

}  // namespace weir
