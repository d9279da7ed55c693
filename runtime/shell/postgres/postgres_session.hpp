// What a client that has been let in may say: simple queries, and the extended protocol's Parse, Bind, Describe, Execute, Close and Sync.
// A transaction means nothing, but is reported as clients expect it.
#pragma once

#include <weir/shell/postgres_channel.hpp>
#include <weir/shell/postgres_settings.hpp>
#include <weir/shell/query_runner.hpp>

namespace weir::shell {

struct SessionStart {
  StartupSettings startup;
  std::atomic<bool>& cancelled;  // another connection sets it, to end the query that is running
};

/// Returns when the client says goodbye. Throws ConnectionOver.
void run_postgres_session(PostgresChannel& channel, QueryRunner& runner, const SessionStart& start);

struct PostgresError {
  const char* severity;
  const char* state;  // SQLSTATE
  std::string message;
};
void send_error(PostgresChannel& channel, const PostgresError& error);

}  // namespace weir::shell
