#include <weir/postgres/table_copy.hpp>

#include <weir/base/text.hpp>
#include <weir/postgres/key_order.hpp>

namespace weir::postgres {
namespace {

std::string snapshot_slot(const Connection& server) { return quote_name("weir_copy_" + std::to_string(server.process())); }

/// To a snapshot, a table that was rewritten later looks empty. The lock of a query keeps that from happening from now on.
void hold_table(Connection& server, CaptureSession& session, CatalogWatch& watch, std::size_t index) {
  const std::string& name = session.table(index).name;
  session.run_telling_waits(server, "SELECT " + session.select_list(index, watch.shape(index)) + " FROM " + quote_table(name) + " LIMIT 0");
  std::vector<Captured> found = watch.check(server, index);
  std::vector<std::string> files{"true"};
  for (const LeafShape& leaf : watch.shape(index).leaves) {
    files.push_back("pg_relation_filenode(" + std::to_string(leaf.number) + "::oid) = " + std::to_string(leaf.file) + "::oid");
  }
  if (server.value("SELECT " + joined(files, " AND ")) != "t")
    throw Failure(session.title_of(index) + " was rewritten while its snapshot was taken");
  for (Captured& captured : found) session.hand_on(std::move(captured));
  if (session.progress()[index].table == 0) throw Failure(session.title_of(index) + " was altered while its snapshot was taken");
}

/// The record's columns and then the key's.
std::string copy_query(const CaptureSession& session, std::size_t index, const TableShape& shape) {
  std::string columns = session.select_list(index, shape);
  for (const KeyColumn& column : shape.key) columns += ", " + quote_name(column.name);
  return "SELECT " + columns + uncopied_rows(session.table(index).name, shape, session.progress()[index]);
}

void copy_table(Connection& server, CaptureSession& session, std::size_t index, const std::pair<TableShape, Transaction>& as_of) {
  const Transaction& snapshot = as_of.second;
  const std::size_t fields = session.columns(index).size();
  if (as_of.first.key.empty() && !session.progress()[index].last_copied.empty()) {
    session.lose(session.title_of(index), PositionLoss::Expired,
                 "its snapshot was interrupted, which can be resumed only if the table has a primary key");
  }
  session.hand_on({{index, CaptureStep::RangeBegins{snapshot.lsn}}});
  server.each_row(copy_query(session, index, as_of.first), [&](Tuple row) {
    RowKey key;
    for (std::size_t i = fields; i < row.size(); ++i) key.push_back(row[i].value_or(""));
    if (key.empty()) key.emplace_back();  // the table has none; this still records that a row was copied
    row.resize(fields);
    session.hand_on({.step = {index, CaptureStep::Copied{std::move(key), snapshot}}, .after = std::move(row)});
  });
  session.hand_on({{index, CaptureStep::CopyEnds{}}});
}

}  // namespace

/// Only the making of a slot tells the exact place of a snapshot in the log.
Transaction take_snapshot(Connection& server, CaptureSession& session) {
  server.run("BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ");
  const Tuple made =
      session.run_telling_waits(server, "CREATE_REPLICATION_SLOT " + snapshot_slot(server) + " TEMPORARY LOGICAL pgoutput USE_SNAPSHOT")
          .at(0);
  session.feed().reached();
  const auto now = server.value("SELECT floor(extract(epoch FROM clock_timestamp()) * 1000)::bigint");
  return {parse_lsn(made.at(1).value_or("")), 0, {std::stoll(now.value_or("0"))}};
}

void release_snapshot(Connection& server) {
  server.run("COMMIT");
  server.run("DROP_REPLICATION_SLOT " + snapshot_slot(server));
}

std::string uncopied_rows(const std::string& table, const TableShape& shape, const CaptureProgress& progress) {
  const KeyOrder order(shape.key, progress.order);
  std::string where = shape.publication.row_filter.empty() ? "true" : shape.publication.row_filter;
  if (!progress.last_copied.empty()) where = "(" + where + ") AND " + order.behind(progress.last_copied);
  return " FROM " + shape.in_query(table) + " WHERE " + where + (shape.key.empty() ? "" : " ORDER BY " + order.columns());
}

void copy_tables(Connection& server, CaptureSession& session, CatalogWatch& watch) {
  std::vector<std::size_t> uncopied;
  for (std::size_t index = 0; index < session.tables(); ++index) {
    if (!session.progress()[index].copied) uncopied.push_back(index);
  }
  if (uncopied.empty()) return;
  const Transaction snapshot = take_snapshot(server, session);
  for (const std::size_t index : uncopied) hold_table(server, session, watch, index);
  server.run(kUseIndexOrder);
  for (const std::size_t index : uncopied) copy_table(server, session, index, {watch.shape(index), snapshot});
  release_snapshot(server);
}

}  // namespace weir::postgres
