// Writes records to a table of PostgreSQL, each field to the column of its name:
//
//   totals.sink("totals", PostgresTable{.connection = "host=db dbname=shop", .table = "totals", .key = {"day", "shop"}});
//
// Without a key rows are appended by COPY. With one, a record replaces the row that has its key, and a Change<Row> without `after` deletes
// it, as one does whose `after` has another key. The records of a key must reach one task, in order.
//
// Guarantee: exactly once. Rows wait in the job's state until their checkpoint is complete, and go in by one transaction with a marker
// (connectors/publisher.hpp). No transaction is prepared or stays open, so a job that stands still holds no locks.
#pragma once

#include <weir/connectors/keyed_records.hpp>
#include <weir/connectors/staged_sink.hpp>
#include <weir/postgres/columns.hpp>
#include <weir/postgres/connection.hpp>

namespace weir {

struct PostgresTable {
  using Rejected = RefusedRow;
  static constexpr bool may_refuse = true;

  std::string connection = {};  // libpq's: "host=db dbname=shop user=weir", or a URI
  Secret password = {};
  std::string table = {};                   // or "schema.table"
  std::vector<std::string> key = {};        // the columns of its primary key or of a unique index
  std::string markers = "weir_markers";     // the table for markers; made if it is missing
  std::size_t buffer_bytes = kStagedBytes;  // of unpublished rows, per task
  BadRowOptions errors = {};                // rows that the server refuses; see connectors/refused_rows.hpp
  Secret key_password = {};                 // of the client's encrypted `sslkey`
  SinkChanges changes = SinkChanges::Net;   // of a stream of Change<T>

  bool emits_rejected() const { return errors.rows == BadRows::Collect; }
  std::string commit_group() const { return postgres::database_identity(connection); }

  template <class T>
  void complete_graph(JobGraph& graph, NodeId sink, std::type_identity<Change<T>> /*record*/) const {
    make_keyed_sink(graph, sink, change_type<T>(), {key, changes});
  }

  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return std::make_unique<StagedWriter<T>>(staging_of(static_cast<const T*>(nullptr)));
  }

  /// For a sink whose records are described at run time. The type must outlive the result.
  StagingOptions staging_of_rows(const ValueType& row) const;

 private:
  template <class T>
  StagingOptions staging_of(const T*) const {
    return staging_of_rows(value_type<T>());
  }
  template <class T>
  StagingOptions staging_of(const Change<T>*) const {
    return staging_of_changes(value_type<Change<T>>());
  }
  StagingOptions staging_of_changes(const ValueType& change) const;
};

}  // namespace weir
