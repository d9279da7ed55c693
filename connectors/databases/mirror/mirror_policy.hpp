// How a sink that mirrors a database treats changes that could lose data. New tables, added columns and widened types are always applied.
#pragma once

#include <weir/graph/options.hpp>

namespace weir {

/// For a dropped, renamed or truncated table, a dropped or renamed column, a changed key, and a type that changes without widening.
enum class SchemaChangeBehavior : std::uint8_t {
  Lenient,    // the target follows the source, but keeps dropped tables and columns, and archives truncated rows
  Evolve,     // the target follows the source, and loses what the source loses
  Exception,  // the table is held before the change, until another behavior is set
};

/// A behavior that can change while the job runs. Copies share it. Any thread.
class SchemaChangePolicy {
 public:
  // NOLINTNEXTLINE(google-explicit-constructor): a fixed behavior is a policy
  SchemaChangePolicy(SchemaChangeBehavior behavior = SchemaChangeBehavior::Lenient) : behavior_(static_cast<std::int64_t>(behavior)) {}
  /// Declares a live option with the values lenient, evolve and exception.
  SchemaChangePolicy(const Options& options, std::string option, SchemaChangeBehavior initial = SchemaChangeBehavior::Lenient);

  SchemaChangeBehavior behavior() const { return static_cast<SchemaChangeBehavior>(behavior_()); }
  /// Empty if the behavior is fixed.
  const std::string& option() const { return option_; }

 private:
  Live<std::int64_t> behavior_;
  std::string option_;
};

/// For a target table that has rows, and was not created by a mirror of the same source table. If the server cannot tell whether
/// it was, Fail only warns, and Strict refuses the table.
enum class ExistingRows : std::uint8_t { Fail, Replace, Strict };

/// For a value that the target cannot store, such as NaN in MySQL. With Null, the sink warns about the column. Unless this is Fail, the rows
/// that the target rejects are set aside in a table of dead letters.
enum class InvalidValues : std::uint8_t { Fail, Null, DeadLetter };

/// For a table that cannot be captured or written. Auto fails the job before its first copy, and holds the table afterwards.
enum class TableErrors : std::uint8_t { Auto, Hold, Fail };

/// Where Lenient keeps the rows of a truncated table: in another table, or among the later rows.
enum class TruncatedRows : std::uint8_t { Archive, Keep };

struct MirrorPolicy {
  SchemaChangePolicy schema_changes = {};
  ExistingRows existing_rows = ExistingRows::Fail;
  InvalidValues invalid_values = InvalidValues::DeadLetter;
  TableErrors table_errors = TableErrors::Auto;
  TruncatedRows truncated_rows = TruncatedRows::Archive;

  /// `creates_mirror` says whether the changes in which the fault was met begin with the mirror's first table.
  bool holds_failed_tables(bool creates_mirror) const {
    return table_errors == TableErrors::Hold || (table_errors == TableErrors::Auto && !creates_mirror);
  }
};

}  // namespace weir
