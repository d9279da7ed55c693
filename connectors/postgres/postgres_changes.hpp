// Reads the rows of a table and from then on its changes, as Change<T>, in the order of their commits:
//
//   pipeline.source("orders", PostgresChanges<Order>{.connection = "host=db dbname=shop", .table = "orders", .slot = "order_totals"})
//
// Guarantee: exactly once, also when the job is killed while it copies the table (capture.hpp).
//
// The server needs wal_level=logical, and the table a primary key and REPLICA IDENTITY FULL. Caveat: the server keeps its log for the slot
// until the job has read it, so drop the slot of a job that will not run again.
#pragma once

#include <weir/postgres/row_source.hpp>

namespace weir {

/// Where a new job begins. Snapshot: with the rows that the table has, as inserts. Now: with the next change.
enum class PostgresStart : std::uint8_t { Snapshot, Now };

namespace postgres {

struct CaptureOptions {
  Server server;
  std::string table;
  std::string slot;
  PostgresStart start = PostgresStart::Snapshot;
  BadRowOptions errors;
};

std::unique_ptr<Rows> changed_rows(CaptureOptions options, const ValueType& row);

}  // namespace postgres

template <class T>
struct PostgresChanges {
  using Record = Change<T>;
  using Rejected = BadRow;
  static constexpr bool has_event_time = false;

  std::string connection = {};  // libpq's: "host=db dbname=shop user=weir", or a URI
  Secret password = {};
  std::string table = {};  // or "schema.table"
  std::string slot = {};   // the name of this source's replication slot and publication; both are made if they are missing
  PostgresStart start = PostgresStart::Snapshot;
  BadRowOptions errors = {};

  std::unique_ptr<Source<Record>> make() const {
    auto rows = postgres::changed_rows({{connection, password}, table, slot, start, errors}, value_type<T>());
    return std::make_unique<postgres::RowSource<Record>>(table, std::move(rows));
  }
  bool emits_rejected() const { return errors.rows == BadRows::Collect; }
};

}  // namespace weir
