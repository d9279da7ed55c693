// A read-only connection to the target of a mirror, as a verification sees it. Calls block, and throw Failure. For the verifier's thread.
#pragma once

#include <memory>

#include <weir/connectors/compared_rows.hpp>
#include <weir/connectors/database_reader.hpp>

namespace weir::databases {

class VerifiedTarget {
 public:
  virtual ~VerifiedTarget() = default;

  /// Whether the target has all changes up to that Mark.
  virtual bool has_mark(const std::string& name, std::uint64_t number) = 0;
  virtual void begin_snapshot() = 0;
  virtual void end_snapshot() = 0;
  /// The source tables that the target follows, including those of other mirrors; in the snapshot, if one has begun.
  virtual std::vector<SourceTable> tables() = 0;
  /// The IDs of those that lack changes before the last Mark that was found.
  virtual std::set<SchemaVersion> held_tables() = 0;

  /// Of one of the last tables(). The result must not outlive the target, and reads its current snapshot.
  virtual std::unique_ptr<ComparedRows> rows_of(const SourceTable& table) = 0;
  /// Whether the mirror's policy has kept rows in the table that the source has truncated.
  virtual bool has_truncated_rows(const SourceTable& table) = 0;
  /// Up to `limit` rows that refer to no row of the parent by that foreign key. Returns nothing if the target cannot find them.
  virtual std::optional<RowKeys> orphans(const SourceTable& /*table*/, const UnloggedCascade& /*key*/, const SourceTable& /*parent*/,
                                         std::uint64_t /*limit*/) {
    return std::nullopt;
  }
  /// Since the last call.
  virtual std::uint64_t take_transferred_bytes() = 0;
};

/// The signal outlives the target. Throws Failure.
using ConnectVerifiedTarget = std::function<std::unique_ptr<VerifiedTarget>(const StopSignal& stop)>;

/// For a target that is a database.
ConnectVerifiedTarget verified_database(ConnectReader connect);

}  // namespace weir::databases
