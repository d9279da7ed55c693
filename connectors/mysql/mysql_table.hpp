// Writes records to a table of MySQL or MariaDB, each field to the column of its name:
//
//   totals.sink("totals", MySqlTable{.server = shop, .table = "totals", .key = {"day", "shop"}});
//
// Without a key, rows are appended. With one, a record replaces the row that has its key, and a Change<Row> deletes the key of `before`
// unless `after` has the same. The records of a key must reach one task, in order.
//
// Guarantee: exactly once. Rows stay in the job's state until their checkpoint is complete, and are then written in one transaction with a
// marker (connectors/publisher.hpp). No transaction stays open between checkpoints.
#pragma once

#include <weir/connectors/change_sides.hpp>
#include <weir/connectors/keyed_records.hpp>
#include <weir/connectors/staged_sink.hpp>
#include <weir/mysql/field_text.hpp>
#include <weir/mysql/mysql_server.hpp>

namespace weir {

struct MySqlTable {
  using Rejected = RefusedRow;
  static constexpr bool may_refuse = true;

  MySqlServer server = {};
  std::string table = {};                   // or "database.table"
  std::vector<std::string> key = {};        // the columns of its primary key or of a unique index
  std::string markers = "weir_markers";     // created if it is missing; by default in the table's database
  std::size_t buffer_bytes = kStagedBytes;  // of unpublished rows, per task
  BadRowOptions errors = {};                // for rows that the server rejects; see connectors/refused_rows.hpp
  SinkChanges changes = SinkChanges::Net;   // of a stream of Change<T>

  bool emits_rejected() const { return errors.rows == BadRows::Collect; }
  /// Sinks with the same hosts and user can commit in one transaction, also to different databases.
  std::string commit_group() const;

  template <class T>
  void complete_graph(JobGraph& graph, NodeId sink, std::type_identity<Change<T>> /*record*/) const {
    make_keyed_sink(graph, sink, change_type<T>(), {key, changes});
  }

  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return std::make_unique<StagedWriter<T>>(staging_of(static_cast<const T*>(nullptr)));
  }

  /// For a sink whose records are described at run time. The type must outlive the result.
  StagingOptions staging_of_rows(const ValueType& row, const mysql::ValueRules& rules = {}) const;

 private:
  template <class T>
  StagingOptions staging_of(const T*) const {
    return staging_of_rows(value_type<T>());
  }
  template <class T>
  StagingOptions staging_of(const Change<T>*) const {
    return staging_of_changes(ChangeSides(value_type<Change<T>>()));
  }
  StagingOptions staging_of_changes(const ChangeSides& sides) const;
};

}  // namespace weir
