// Reads the definitions of all selected tables. A database may have thousands, so one query lists them with a version of their catalog
// rows, and only those that changed are read again. One thread.
#pragma once

#include <map>

#include <weir/connectors/table_definition.hpp>
#include <weir/postgres/table_shape.hpp>

namespace weir::postgres {

struct SourceTable {
  TableShape shape;
  databases::TableDefinition definition;  // with the columns that the log has
  std::string fault = {};                 // why it cannot be captured, with the remedy
  std::string version = {};
  bool is_owned = false;  // so that the user may publish it

  /// For quote_table().
  std::string name() const { return definition.schema + "." + definition.name; }
  bool is_published() const { return !shape.publication.version.empty(); }
  bool is_ready() const { return fault.empty() && is_published(); }
};
using SourceTablePtr = std::shared_ptr<const SourceTable>;     // owned by the catalog and by those that have read it
using SourceTables = std::map<std::uint32_t, SourceTablePtr>;  // by OID

class SourceCatalog {
 public:
  SourceCatalog(std::string publication, databases::TableFilter filter)
      : publication_(std::move(publication)), filter_(std::move(filter)) {}

  /// Under the snapshot of the open transaction. `condition` refers to pg_class as `c`.
  SourceTables read_in_snapshot(Connection& server, const std::string& condition = "true");
  /// These use a transaction of their own.
  SourceTables read(Connection& server, const std::string& condition = "true");
  /// Null if the table was dropped, or is no longer selected.
  SourceTablePtr find(Connection& server, std::uint32_t table);
  bool selects(std::string_view schema, std::string_view name) const { return databases::is_selected(filter_, schema, name); }

  const databases::ColumnType& type_of(Connection& server, std::uint64_t logged_type);

 private:
  SourceTablePtr read_table(Connection& server, std::uint32_t number, const Tuple& listed, const PublishedTables& published);

  const std::string publication_;
  const databases::TableFilter filter_;
  std::optional<bool> publishes_schemas_;  // as PostgreSQL 15 and later can
  SourceTables known_;
  std::map<std::uint64_t, databases::ColumnType> types_;
};

}  // namespace weir::postgres
