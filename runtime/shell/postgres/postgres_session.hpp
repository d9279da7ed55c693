// The session of an authenticated client: simple queries, and Parse, Bind, Describe, Execute, Close and Sync of the extended protocol.
// Transactions isolate nothing, but their status is reported as clients expect.
#pragma once

#include <weir/shell/postgres_channel.hpp>
#include <weir/shell/postgres_settings.hpp>
#include <weir/shell/query_runner.hpp>

namespace weir::shell {

struct SessionStart {
  StartupSettings startup;
  std::atomic<bool>& cancelled;  // set by another connection to cancel the running query
};

/// Returns when the client sends Terminate. Throws ConnectionOver.
void run_postgres_session(PostgresChannel& channel, QueryRunner& runner, const SessionStart& start);

struct PostgresError {
  const char* severity;
  const char* state;  // SQLSTATE
  std::string message;
};
void send_error(PostgresChannel& channel, const PostgresError& error);

}  // namespace weir::shell
