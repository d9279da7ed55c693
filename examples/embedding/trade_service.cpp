// A service with Weir inside: trade_service --state-dir state --postgres 5432. Type a number to rescale it, and Ctrl-D to stop it.
#include <iostream>

#include <caf/scoped_actor.hpp>

#include <weir/bridge/sql.hpp>
#include <weir/embedding/actors.hpp>

using namespace std::chrono_literals;

struct Trade {
  std::string symbol;
  std::int64_t cents = 0;
  std::chrono::sys_seconds at;
};
WEIR_RECORD(Trade, symbol, cents, at);

/// Pushes the trades that follow number `last`. A real feed would replay them from its exchange.
static void feed(caf::event_based_actor* self, const weir::SourceActor<Trade>& source, std::uint64_t last) {
  weir::RecordList<Trade> trades;
  for (auto n = last; n < last + 100; ++n) trades.records.push_back({n % 2 == 0 ? "ACME" : "BOLT", 100, std::chrono::sys_seconds(n * 1s)});
  self->request(source, caf::infinite, weir::PushAtom::value, last + 1, trades).then([=](std::uint64_t accepted) {
    self->request(source, caf::infinite, weir::DurableAtom::value, accepted).then([=](std::uint64_t durable) {
      std::cout << "acknowledged " + std::to_string(durable) + "\n" << std::flush;
      feed(self, source, accepted);
    });
  });
}

static Trade add_fee(Trade trade) {
  static std::atomic<int> calls = 0;
  if (++calls == 1000) throw std::runtime_error("the fee schedule is unavailable");  // the job restarts, and loses nothing
  trade.cents += 5;
  return trade;
}

int main(int argc, char** argv) try {
  caf::actor_system_config config;
  caf::actor_system system(config);
  const weir::Inlet<Trade> trades;
  const auto build = [&](weir::Pipeline& pipeline, const weir::Options&) {
    weir::Sql sql(pipeline);
    sql.table("trades", pipeline.source("feed", trades).event_time(&Trade::at, {}).map(add_fee), {.event_time = "at"});
    sql.execute(R"(CREATE MATERIALIZED VIEW minutes AS SELECT symbol, window_start, COUNT(*) AS trades, SUM(cents) AS cents
                   FROM TUMBLE(TABLE trades, DESCRIPTOR(`at`), INTERVAL '1' MINUTE) GROUP BY symbol, window_start, window_end)");
  };
  const auto job = weir::AdministeredJob::start(system, "trades", build, {.arguments = {argv + 1, argv + argc}});
  system.spawn(feed, weir::source_actor(system, trades), trades.position());
  const caf::scoped_actor self(system);
  for (std::uint32_t tasks = 0; std::cin >> tasks;) {
    self->request(job->admin_actor(), caf::infinite, weir::admin::Change{{.parallelism = tasks}})
        .receive([](const weir::api::ChangeInfo& change) { std::cerr << change.what + ": " + change.status + "\n"; },
                 [](const caf::error& error) { std::cerr << weir::admin::refusal_of(error).message << '\n'; });
  }
} catch (const std::exception& failure) {
  std::cerr << "error: " << failure.what() << '\n';
  return 1;
}
