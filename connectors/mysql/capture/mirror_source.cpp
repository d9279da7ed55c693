#include <weir/mysql/mirror_source.hpp>

#include <algorithm>

#include <weir/encoding/ascii.hpp>
#include <weir/mysql/checksum_reader.hpp>
#include <weir/mysql/gtid_set.hpp>

namespace weir::mysql::cdc {
namespace {

std::vector<api::MirrorTableInfo> table_states(const CaptureState& state) {
  using namespace api::table_state;
  std::vector<api::MirrorTableInfo> tables;
  for (const auto& [key, table] : state.tables) {
    if (!table.exists || table.scans.empty()) continue;
    const ScanProgress& progress = table.scans.begin()->second;
    const char* const word = progress.is_skipped ? kSkipped : !progress.fault.empty() ? kHeld : progress.is_copying ? kCopying : kFollowing;
    tables.push_back({databases::table_id({}, table.name.table), word});
    if (!progress.fault.empty()) tables.back().reason = progress.fault;
  }
  return tables;
}

/// Another of the hosts may be behind the log that the job reads.
std::unique_ptr<databases::DatabaseReader> connect_to(const std::string& identity, const MySqlServer& server, const StopSignal& stop) {
  MySqlServer address = server;
  std::string error = "no host is the server whose log the job reads";
  for (std::string_view hosts = server.hosts; !hosts.empty();) {
    address.hosts = binlog::take_until(hosts, ',');
    try {
      auto connection = std::make_unique<Connection>(address, stop);
      if (connection->value(databases::server_identity_query(databases::Product::MySql)) == identity)
        return make_checksum_reader(std::move(connection));
    } catch (const Failure& failure) {
      error = failure.what();
    }
  }
  throw Failure(error);
}

}  // namespace

databases::MirrorSource mirror_source(const CaptureOptions& options, const std::vector<CaptureState>& state,
                                      const databases::ReaderMailbox& mailbox) {
  const auto is_held = [](const auto& table) { return !table.second.scans.empty() && !table.second.scans.begin()->second.fault.empty(); };
  return {.tables = [&state] { return table_states(state.front()); },
          .count_held = [&state, is_held] { return static_cast<std::size_t>(std::ranges::count_if(state.front().tables, is_held)); },
          .connect = [server = options.server, &mailbox](const StopSignal& stop) { return connect_to(mailbox.server(), server, stop); },
          .is_own =
              [database = ascii::lowercase(options.server.database)](const databases::TableDefinition& table) {
                return table.product != databases::Product::Postgres && ascii::lowercase(table.database) == database;
              }};
}

}  // namespace weir::mysql::cdc
