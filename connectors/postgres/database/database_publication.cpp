#include <weir/postgres/database_publication.hpp>

#include <algorithm>

#include <weir/base/text.hpp>
#include <weir/postgres/replication_slot.hpp>

namespace weir::postgres {
namespace {

constexpr Duration kFaultAgain{250};  // between two checks of a table that cannot be captured
constexpr int kMostFaultChecks = 40;  // a migration often adds the key or the grant a moment after the table

/// Removes the tables that are not selected or cannot be captured from the job's own publication.
void unpublish_others(Connection& server, const CaptureSession& session, const SourceTables& tables) {
  if (!session.options().publication.empty()) return;
  const std::string& name = session.options().slot;
  for (const Tuple& row : server.run("SELECT prrelid, prrelid::regclass FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid " +
                                     ("WHERE pubname = " + quote_text(name)))) {
    const auto found = tables.find(static_cast<std::uint32_t>(std::stoul(row.at(0).value_or("0"))));
    if (row.at(0) == row.at(1) || (found != tables.end() && found->second->fault.empty())) continue;  // a dropped table has no name
    session.run_telling_waits(server, "ALTER PUBLICATION " + quote_name(name) + " DROP TABLE ONLY " + row.at(1).value_or(""));
  }
}

std::string publication_fault(const CaptureOptions& options, const SourceTable& table) {
  const std::string about = "publication '" + options.publication_name() + "' ";
  const std::string alter = "; run ALTER PUBLICATION " + quote_name(options.publication_name());
  const PublicationShape& publication = table.shape.publication;
  if (!publication.left_out.empty() || !publication.truncates)
    return about + "leaves out some operations" + alter + " SET (publish = 'insert, update, delete, truncate')";
  if (table.is_published() || options.rights == PublicationRights::CreateAndAlter) return {};
  return about + "lacks it" + alter + " ADD TABLE " + quote_table(table.name()) +
         (table.shape.partitioned ? " and set its publish_via_partition_root" : "");
}

std::vector<std::string> database_faults(Connection& server, const CaptureOptions& options, const SourceTables& tables) {
  const bool exists = has_publication(server, options.publication_name());
  std::vector<std::string> faults;
  for (const auto& [number, table] : tables) {
    const std::string fault = table->fault.empty() && exists ? publication_fault(options, *table) : table->fault;
    if (!fault.empty()) faults.push_back("table '" + table->name() + "' cannot be captured: " + fault);
  }
  return faults;
}

}  // namespace

SourceTables publish_database(Connection& server, CaptureSession& session, SourceCatalog& catalog) {
  SourceTables tables = catalog.read(server);
  if (std::ranges::none_of(tables, [](const auto& table) { return table.second->is_published(); }) && may_be_foreign(server, session))
    session.refuse("publication '" + session.options().slot +
                   "' has only other tables; choose another slot if it is another job's, or drop it");
  for (int checks = 0;; ++checks) {
    const std::vector<std::string> faults = database_faults(server, session.options(), tables);
    if (session.begun() || faults.empty()) unpublish_others(server, session, tables);  // a refused start changes nothing
    if (faults.empty()) break;
    if (!session.begun() || checks == kMostFaultChecks)
      session.refuse(joined(faults, "; ") + "; or leave it out with EXCLUDING TABLE (in C++, .tables)");
    session.pause(kFaultAgain);
    tables = catalog.read(server);
  }
  std::set<std::string> lacking;
  for (const auto& [number, table] : tables) {
    if (!table->is_published()) lacking.insert(table->name());
  }
  publish(server, session, lacking);
  return tables;
}

}  // namespace weir::postgres
