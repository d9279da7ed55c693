// Reads the rows of a table and from then on its changes, as Change<T>, in the order of their commits:
//
//   pipeline.source("orders", PostgresChanges<Order>{.connection = "host=db dbname=shop", .table = "orders", .slot = "order_totals"})
//
// Guarantee: exactly once, also when the job is killed while it copies the table (table_copy.hpp). For several tables, or for the commit
// time and transaction of a change, see postgres_slot.hpp.
//
// The server needs wal_level=logical, and the table a primary key. Caveat: the server keeps its log for the slot until the job has read
// it, so drop the slot of a job that will not run again.
#pragma once

#include <weir/postgres/capture_options.hpp>
#include <weir/postgres/row_source.hpp>

namespace weir {
namespace postgres {

std::unique_ptr<Rows> changed_rows(CaptureOptions options);

}  // namespace postgres

template <class T>
struct PostgresChanges {
  using Record = Change<T>;
  using Rejected = BadRow;
  static constexpr bool has_event_time = false;
  static constexpr bool transactional = true;

  std::string connection = {};  // libpq's: "host=db dbname=shop user=weir", or a URI
  Secret password = {};
  std::string table = {};  // or "schema.table"
  std::string slot = {};   // the name of this source's replication slot and publication; both are made if they are missing
  PostgresStart start = PostgresStart::Snapshot;
  BadRowOptions errors = {};
  PostgresIdentity identity = PostgresIdentity::Full;
  PostgresUnlogged unlogged = PostgresUnlogged::Fail;
  Duration check_every = kPostgresCheckEvery;
  std::string publication = {};  // if it does not have the name of the slot; tables are not added to one that exists
  bool commit_despite_temporary_state =
      false;  // advances the slot past changes that are only in the state of a job without a state directory

  std::unique_ptr<Source<Record>> make() const {
    const postgres::CapturedTable captured{table, start, identity, &value_type<T>()};
    auto rows = postgres::changed_rows(
        postgres::with_publication({{connection, password}, slot, {captured}, errors, unlogged, check_every}, publication));
    return std::make_unique<postgres::CaptureSource<Record>>(table, std::move(rows));
  }
  bool emits_rejected() const { return errors.rows == BadRows::Collect; }
  Acknowledges acknowledges() const {
    if (start != PostgresStart::Now) return Acknowledges::Never;
    return commit_despite_temporary_state ? Acknowledges::Progress : Acknowledges::Always;
  }
};

}  // namespace weir
