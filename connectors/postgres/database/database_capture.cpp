#include <weir/postgres/database_capture.hpp>

#include <weir/postgres/database_copier.hpp>
#include <weir/postgres/replication_slot.hpp>
#include <weir/postgres/source_check.hpp>

namespace weir::postgres {
namespace {

void prepare_database(CaptureSession& session, const DatabaseLogParts& parts, const CapturedDatabase& database) {
  if (!session.has_slot()) check_source_database(session, parts.publication, database.options.table_errors);
  const std::unique_ptr<Connection> server = session.connect(Connection::Mode::Replication);
  require_logical_log(*server);
  session.hand_on({{0, CaptureStep::Identified{identify_server(*server, session), session.progress().size()}}});
  database.mailbox->set_server(server->value(databases::server_identity_query(databases::Product::Postgres)).value_or(""));
  check_slot(*server, session);
  const CatalogState published = parts.publication.update(*server);
  require_slot(*server, session);
  if (!session.begun()) copy_database(*server, session, parts, published);
}

void restart_unordered_copies(const CaptureSession& session, SchemaChanges& schema) {
  for (std::size_t index = kFirstTable; index < session.progress().size(); ++index) {
    const CaptureProgress& table = session.progress()[index];
    if (table.begun() && !table.copied && !table.is_empty && databases::unpack_definition(table.definition).key.empty())
      schema.invalidate(index, "its copy was interrupted, and it has no primary key");
  }
}

/// Every transaction that the log has passed on is visible already.
void serve(const databases::ReaderRequest& request, DatabaseLog& log) {
  using enum databases::ReaderRequest::Kind;
  if (request.kind == Copy) log.tables().copy_again(request.table);
  if (request.kind == Skip) log.tables().skip(request.table);
  log.catch_up();
  if (request.kind == Mark) log.hand_on({.step = {0, CaptureStep::Passed{}}, .change = request.mark});
}

}  // namespace

void capture_database(CaptureSession& session, LogPlaces& places, const CapturedDatabase& database) try {
  constexpr Duration kReadTime{100};  // between two checks for other work
  SourceCatalog catalog(session.options().publication_name(), database.filter);
  DatabasePublication publication(session, catalog, database.options);
  const DatabaseLogParts parts{catalog, publication, database.options};
  prepare_database(session, parts, database);
  DatabaseLog log(session, places, parts);
  restart_unordered_copies(session, log.tables().schema());
  DatabaseCopier copier(session, log, catalog, database.options);
  while (true) {
    if (!copier.copy_slice()) log.read_for(kReadTime);
    for (; const auto request = database.mailbox->next(); database.mailbox->done()) serve(*request, log);
    log.update_consistency();
  }
} catch (const ServerRefusal& refusal) {
  if (is_concurrent_ddl(refusal)) throw Failure(refusal.what());
  throw;
}

}  // namespace weir::postgres
