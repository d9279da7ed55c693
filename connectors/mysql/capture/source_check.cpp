#include <weir/mysql/source_check.hpp>

#include <algorithm>

#include <mysqld_error.h>

#include <weir/base/text.hpp>
#include <weir/connectors/source_problems.hpp>

namespace weir::mysql::cdc {
namespace {

/// Privileges may come from roles, so they are tried rather than looked up.
std::vector<std::string> privilege_problems(SourceServer& server) {
  const auto is_denied = [&](const std::string& statement) {
    try {
      server.connection().run(statement);
      return false;
    } catch (const ServerError& error) {
      return error.code() == ER_SPECIFIC_ACCESS_DENIED_ERROR;
    }
  };
  // MariaDB has no statement that needs exactly the privilege REPLICATION SLAVE.
  const char* const replicas = server.connection().version() < 80022 ? "SHOW SLAVE HOSTS" : "SHOW REPLICAS";
  if (!is_denied("SHOW BINARY LOGS") && (server.dialect().is_mariadb || !is_denied(replicas))) return {};
  return {"the user may not read the binary log of " + server.title() + "; grant it REPLICATION SLAVE and REPLICATION CLIENT on *.*"};
}

std::vector<std::string> table_problems(SourceServer& server, const Scan& scan) {
  std::vector<std::string> problems;
  for (const TableName& name : server.tables(server.dialect().folded(scan.database.text()))) {
    if (!databases::is_selected(scan.filter, {}, name.table)) continue;
    try {
      server.current_schema(name);
      if (const auto denial = server.denial_of(name)) problems.push_back("table '" + name.text() + "' cannot be captured: " + *denial);
    } catch (const UnusableTable& unusable) {
      problems.emplace_back(unusable.what());
    }
  }
  databases::limit_table_problems(problems);
  if (!problems.empty())
    problems.back() += "; leave such tables out with EXCLUDING TABLE (in C++, .tables), or start without them by 'table-errors' = 'hold'";
  return problems;
}

}  // namespace

void check_source(const Capture& capture, SourceServer& server) {
  std::vector<std::string> problems = server.setting_problems();
  if (const auto& mirror = capture.options.mirror; mirror && capture.published.position.server.empty()) {
    std::ranges::move(privilege_problems(server), std::back_inserter(problems));
    if (mirror->table_errors != TableErrors::Hold)
      std::ranges::move(table_problems(server, capture.options.scans.front()), std::back_inserter(problems));
  }
  if (!problems.empty()) throw PermanentFailure(databases::text_of_problems(std::move(problems)));
}

}  // namespace weir::mysql::cdc
