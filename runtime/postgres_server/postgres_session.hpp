// The messages of an authenticated client: simple queries, and Parse, Bind, Describe, Execute, Close and Sync of the extended protocol.
#pragma once

#include <weir/shell/postgres_backend.hpp>

namespace weir::shell {

/// Returns when the client sends Terminate. Throws ConnectionOver, or PostgresFailure if its token is revoked.
void run_postgres_session(const PostgresConnection& connection, const StartupSettings& startup);

}  // namespace weir::shell
