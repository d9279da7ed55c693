// PostgreSQL does not log DDL, so schema changes are inferred from two sources. The log describes a table's columns before its next change,
// but only by name and type. The catalog has everything else, but is newer than the log position. Where the two do not determine the
// existing rows, the table is invalidated and copied again. For the thread of a feed.
#pragma once

#include <set>

#include <weir/connectors/source_options.hpp>
#include <weir/postgres/table_names.hpp>

namespace weir::postgres {

class SchemaChanges {
 public:
  /// `hand_on` passes a step to the session.
  SchemaChanges(const CaptureSession& session, const MirrorSourceOptions& options, std::function<void(Captured)> hand_on)
      : session_(session), deletes_partitions_(options.deletes_partitions), hand_on_(std::move(hand_on)) {}

  /// Emits the alterations that a state of the catalog shows, after TableNames has followed it. The tables that were redefined since the
  /// state was read keep their columns.
  void follow_catalog(const Connect& server, const SourceTables& tables, const std::set<std::uint32_t>& redefined);
  /// Emits the definition for the changes that follow. `logged` has names and types; `now` is null if the catalog lacks the table.
  void follow_log(std::size_t index, std::vector<databases::ColumnDefinition> logged, const SourceTable* now);

  void define(std::size_t index, const databases::TableDefinition& definition);
  /// Has the table copied again, and logs why.
  void invalidate(std::size_t index, const std::string& why);

 private:
  const CaptureProgress& progress(std::size_t index) const { return session_.progress()[index]; }
  databases::TableDefinition definition(std::size_t index) const { return databases::unpack_definition(progress(index).definition); }

  void delete_lost_partitions(Connection& server, std::size_t index, const SourceTable& now);
  void alter(std::size_t index, const databases::TableDefinition& altered);

  const CaptureSession& session_;
  const bool deletes_partitions_;
  const std::function<void(Captured)> hand_on_;
};

}  // namespace weir::postgres
