#include <algorithm>
#include <fstream>

#include <doctest/doctest.h>

#include "contract/contract_run.hpp"

namespace weir::testing {
namespace {

constexpr std::int64_t kRuleRows = 100;  // fed at a time

/// A second source of the job, whose times the test chooses. The job says of each tick whether the server's source holds the watermark.
class Ticks {
 public:
  static constexpr std::int64_t kFarAhead = 1'000'000'000;  // milliseconds

  explicit Ticks(ContractRun& run) : run_(run) { write(0); }

  /// Takes at least one of the run's pauses between two looks, 50 ms.
  bool is_held_at(std::int64_t time) {
    const std::string tick = write(time);
    int looks = 0;
    run_.await(tick, [&] { return ++looks > 1 && run_.has_printed(tick + ": "); });
    return run_.has_printed(tick + ": held");
  }

 private:
  std::string write(std::int64_t time) {
    std::string tick = "tick " + std::to_string(++count_);
    std::ofstream(run_.path("rows.json.ticks"), std::ios::app) << json_of({time, -1, tick}) << '\n';
    return tick;
  }

  ContractRun& run_;
  int count_ = 0;
};

void is_not_idle_in_an_outage(ContractRun&& run) {
  constexpr int kTicks = 8;  // twice the job's idle_after
  Ticks ticks(run);
  run.feed(kRuleRows);
  run.resume(1);
  run.await_all();
  for (int tick = 0; tick < kTicks; ++tick) ticks.is_held_at(0);  // the source falls idle
  run.server.relay().close();
  run.await_waiting();
  for (int tick = 0; tick < kTicks; ++tick) ticks.is_held_at(0);
  for (int tick = 0; tick < kTicks; ++tick) REQUIRE(ticks.is_held_at(Ticks::kFarAhead));
  run.feed(kRuleRows);
  run.server.relay().open();
  run.await_all();
  run.await("the source to fall idle at its end", [&] { return !ticks.is_held_at(Ticks::kFarAhead); });
  run.kill();
}

void stores_its_start_first(ContractRun&& run) {
  run.feed(kRuleRows);
  run.start({"--state-dir", run.path("state"), "--checkpoint-interval", "1h", "--parallelism", "2"});
  run.await("a row from after the start", [&] {
    run.feed(1);
    return run.has_printed("read row");
  });
  const std::int64_t first = run.fed();
  run.feed(kRuleRows);
  run.kill();
  run.resume(3);
  const auto is_owed = [&](const ContractRow& row) { return row.n >= first; };
  run.await("the rows from before the kill", [&] { return std::ranges::count_if(run.arrived(), is_owed) == kRuleRows; });
  run.stop();
  CHECK(std::ranges::none_of(run.arrived(), [](const ContractRow& row) { return row.n < kRuleRows; }));
}

void names_a_replaced_place(ContractRun&& run) {
  run.feed(kRuleRows);
  run.resume(2);
  run.await_all();
  run.stop();
  if (!run.server.replace(run.place)) return;
  run.feed(2 * kRuleRows);
  run.resume(1);
  CHECK(run.await_end() != 0);
  for (const std::string& part : {std::string("source 'server' cannot continue: "), run.place, std::string("; or start over")})
    CHECK_MESSAGE(run.has_printed(part), run.printed());

  // The way on that every source has.
  run.resume(3, {"--name", "anew", "--drop-state", "server"});
  run.await_all();
  run.stop();
  run.check();
}

void tells_what_it_skips(ContractRun&& run) {
  if (!run.server.put_bad_row(run.place)) return;
  run.feed(kRuleRows);
  run.resume(2, {"--stats", run.path("stats")});
  run.await("a warning", [&] { return run.has_printed("server: warning: 1 bad row of "); });
  run.await_all();
  run.stop();
  run.check();
  CHECK(content_of(run.path("stats")).find("bad_rows") != std::string::npos);
}

}  // namespace

void check_source_rules(ContractServer& server, const ContractTerms& terms) {
  SUBCASE("skipped rows are told while the job runs") { tells_what_it_skips({server, terms, "read-skipping"}); }
  if (!terms.all_clauses) return;
  SUBCASE("an outage is no silence") { is_not_idle_in_an_outage({server, terms, "read-timed"}); }
  if (terms.can_start_now) {
    SUBCASE("a start at the end is stored before the first read") { stores_its_start_first({server, terms, "read-from-now"}); }
  }
  SUBCASE("a place that was made again is named, and read anew under another name") { names_a_replaced_place({server, terms, "read"}); }
}

}  // namespace weir::testing
