#include <doctest/doctest.h>

#include "postgres/capture_trial.hpp"

using namespace weir::testing;
using namespace weir::testing::capture;

TEST_CASE("change capture does not keep a smart shutdown waiting") {
  Database server;
  create_accounts("accounts", server);
  CaptureTrial trial(changes_of("accounts", server));
  trial.read(1);
  trial.run_until([&] { return server.ask("SELECT FROM pg_stat_activity WHERE application_name = 'weir'").size() == 2; });
  REQUIRE(server.shut_down(SIGTERM));
  server.start();
  server.ask("DELETE FROM accounts");
  CHECK(trial.read(1) == Lines{"{1, a, 10} > none"});
}
