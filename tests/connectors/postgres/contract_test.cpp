#include <doctest/doctest.h>

#include "contract/contract_run.hpp"
#include "postgres/contract_database.hpp"

using weir::testing::ContractDatabase;
using weir::testing::ContractRun;

TEST_CASE("the PostgreSQL sink keeps the contract") {
  ContractDatabase server;
  check_sink_contract(server, ContractDatabase::sink_terms());
}

TEST_CASE("change capture keeps the contract") {
  ContractDatabase server;
  check_source_contract(server, ContractDatabase::source_terms());
}

// The next two are about the staging that all sinks to servers share, so one server will do.

TEST_CASE("a job that is stopped while the server is away ends when its rows are there") {
  ContractDatabase server;
  const auto terms = ContractDatabase::sink_terms();
  ContractRun run(server, terms, "write");
  run.feed(1);
  run.resume(1);
  run.await_all();
  server.relay().close();
  run.feed(1);
  run.await_waiting();
  const std::jthread later([&] {
    std::this_thread::sleep_for(std::chrono::seconds(1));  // time to go wrong
    server.relay().open();
  });
  run.stop();
  run.check();
}

// More rows are on their way than the sink may hold, so barriers find it full. It warns when it has taken many batches all the same.
TEST_CASE("a sink that fills up asks for checkpoints, and a savepoint gets through it when it is full") {
  ContractDatabase server;
  const auto terms = ContractDatabase::sink_terms();
  ContractRun run(server, terms, "flood");
  run.start({"--parallelism", "1", "--state-dir", run.path("state"), "--checkpoint-interval", "1h", "--savepoint", run.path("savepoint")});
  run.await("a warning", [&] { return run.printed().find("raise .buffer_bytes") != std::string::npos; });
  run.await("rows, long before the interval ends", [&] { return !run.arrived().empty(); });
  run.stop();
  CHECK(weir::testing::database().ask("SELECT count(*) = max(n) + 1 FROM " + run.place).at(0) == "t");
}
