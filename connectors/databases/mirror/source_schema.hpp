// Follows the definitions in a stream of database changes, and gives tables and columns identities that survive renames. With these, a sink
// can write a row of an earlier definition into a table that already has a later one. Values; savepoints hold the packed forms.
#pragma once

#include <map>

#include <weir/connectors/database_change.hpp>

namespace weir::databases {

/// Orders the schema events of a job, and differs from those of other jobs: a strictly increasing time in nanoseconds.
using SchemaVersion = std::uint64_t;
SchemaVersion schema_version_now();

void pack_number(std::string& row, std::uint64_t number);
std::uint64_t take_number(std::string_view& row);

struct SourceTable {
  SchemaVersion id = 0;          // of the event that created it
  SchemaVersion version = 0;     // of its latest event
  SchemaVersion generation = 0;  // of the latest event that removed all of its rows
  std::uint32_t next_column = 1;
  TableDefinition definition = {};  // whose column IDs count from 1 in the order in which the columns appeared
  bool is_copying = false;          // a CopyEnd will follow; Weir 0.21 staged none

  std::string packed() const;
  static SourceTable unpacked(std::string_view packed);
};

/// What an event means to the people who run the job.
struct SchemaChange {
  enum class Kind : std::uint8_t {
    NewTable,  // `text` is its name
    Additive,  // loses no data, and breaks no query
    Rename,    // breaks queries
    Destructive,
  };
  SchemaVersion version = 0;
  Kind kind = Kind::Additive;
  std::string text = {};  // empty if there is nothing to report
};

struct SchemaEvent {
  DatabaseAction action = DatabaseAction::Define;
  SourceTable table = {};  // after the event
  std::optional<SourceTable> before = {};
  bool is_partial = false;     // of a Truncate; see kSomeRows
  std::string partition = {};  // of such a Truncate, if no copy follows: the packed PartitionRows

  /// Whether it only repeats a definition, or ends a copy or the capture of its table.
  bool keeps_version() const { return before && before->version == table.version; }
  /// Whether the rows that the table had so far are of no further use.
  bool removes_rows() const;
  /// Whether it is a Truncate whose rows a target can find.
  bool truncates_known_rows() const { return action == DatabaseAction::Truncate && (!is_partial || !partition.empty()); }
  SchemaChange describe() const;
  std::string packed() const;
  static SchemaEvent unpacked(std::string_view packed);
};

class SourceSchema {
 public:
  explicit SourceSchema(const std::vector<std::string>& packed = {});
  std::vector<std::string> packed() const;

  /// Throws PermanentFailure if the stream has not defined the table.
  const SourceTable& table(std::string_view id) const;
  /// Null if it has not.
  const SourceTable* find(std::string_view id) const;
  const SourceTable* find(SchemaVersion id) const;
  std::vector<const SourceTable*> tables() const;
  /// The ID of the oldest table, or 0.
  SchemaVersion first_table() const;
  /// Takes a change from Define to Suspend. Returns no event for a repeated definition.
  std::vector<SchemaEvent> apply(const DatabaseChange& change, SchemaVersion now);
  /// Events that change nothing and restate all definitions, for a target that is ahead of a restored savepoint.
  std::vector<SchemaEvent> restated() const;

 private:
  struct Known {
    SourceTable table;
    TableDefinition sent;  // with the source's column IDs
  };

  static void redefine(Known& known, TableDefinition sent);
  SchemaEvent advance(DatabaseAction action, const std::string& id, std::optional<TableDefinition> sent);

  std::map<std::string, Known, std::less<>> tables_;
  std::map<SchemaVersion, std::string> names_;  // the keys of `tables_`, by SourceTable::id
  SchemaVersion version_ = 0;
};

}  // namespace weir::databases
