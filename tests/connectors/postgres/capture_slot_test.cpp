// Several tables by one slot, events, and tables that log only their keys.
#include <doctest/doctest.h>

#include <random>

#include <weir/postgres/postgres_slot.hpp>
#include <weir/weir.hpp>

#include "postgres/capture_trial.hpp"
#include "support/seeds.hpp"

using namespace weir;
using namespace weir::testing;
using namespace weir::testing::capture;

namespace {

using Event = PostgresEvent<Account>;

constexpr std::uint32_t kSecondPort = 2;  // the first table has 0, and bad rows have 1

PostgresSlotOptions slot_named(const std::string& slot) {
  return {.connection = database().connection(), .password = database().password(), .slot = slot, .check_every = kQuickChecks};
}

OperatorFactory slot_reader(const PostgresSlotOptions& options, const std::function<void(PostgresSlot&)>& add_tables) {
  Pipeline pipeline("slot");
  PostgresSlot slot(pipeline, "shop", options);
  add_tables(slot);
  return pipeline.graph().nodes.at(0).make;
}

OperatorFactory reader_of(const std::string& slot, const Lines& tables, PostgresCaptureOptions options = {}) {
  return slot_reader(slot_named(slot), [&](PostgresSlot& shop) {
    for (const std::string& table : tables) shop.changes<Account>(table, options);
  });
}

/// Of one table. Where changes have the old row, each must begin with the row as this has it.
struct Copy {
  void apply(const Change<Account>& change, PostgresIdentity identity) {
    const auto known = rows.extract(change.row().id);
    if (identity == PostgresIdentity::Full) REQUIRE(describe(change.before) == (known ? describe(known.mapped()) : "none"));
    if (change.after) rows[change.after->id] = *change.after;
  }
  Lines lines() const {
    Lines all;
    for (const auto& [id, row] : rows) all.push_back(std::to_string(id) + "|" + row.mail + "|" + describe(row.cents));
    return all;
  }

  std::map<std::int64_t, Account> rows;
};

}  // namespace

TEST_CASE("tables that keep changing are mirrored by one slot, with old rows or by key, wherever the reading is interrupted") {
  const std::array<std::string, 2> tables{"with_rows", "with_keys"};
  const std::array ports{0U, kSecondPort};
  const std::array identities{PostgresIdentity::Full, PostgresIdentity::Key};
  std::ranges::for_each(tables, [](const std::string& table) {
    database().ask("CREATE TABLE " + table + kAccountColumns + "; ALTER TABLE " + table + " ALTER mail SET STORAGE EXTERNAL; INSERT INTO " +
                   table + " SELECT n, repeat('x', n % 2 * 3000), 0 FROM generate_series(1, 60) n");
  });
  database().ask("ALTER TABLE with_rows REPLICA IDENTITY FULL");
  const auto add_tables = [&](PostgresSlot& shop) {
    for (std::size_t i = 0; i < tables.size(); ++i) shop.changes<Account>(tables[i], {.identity = identities[i]});
  };
  CaptureTrial trial(slot_reader(slot_named("both"), add_tables), 3);
  std::array<Copy, 2> copies;
  std::size_t changes = 0;
  const auto read_until = [&](const std::function<bool()>& holds) {
    trial.run_until([&] {
      for (std::size_t i = 0; i < copies.size(); ++i) {
        for (const auto& [change, time] : trial.task->take<Change<Account>>(ports[i])) {
          copies[i].apply(change, identities[i]);
          ++changes;
        }
      }
      return holds();
    });
  };

  std::mt19937_64 random(Seeds(1).first);
  for (int round = 1; round <= 20; ++round) {
    const auto some = [&](std::uint64_t of) { return " WHERE id % " + std::to_string(of) + " = " + std::to_string(random() % of) + "; "; };
    std::string transaction;
    for (const std::string& table : tables) {
      transaction += "UPDATE " + table + " SET cents = cents + 1" + some(3);
      transaction += "UPDATE " + table + " SET mail = mail || 'y'" + some(7);
      transaction += "UPDATE " + table + " SET id = id + " + std::to_string(1'000LL << round) + some(23);
      transaction += "DELETE FROM " + table + some(59);
    }
    database().ask(transaction);
    read_until([&, wanted = changes + 1 + random() % 14] { return changes >= wanted; });
    trial.stored = trial.task->snapshot();
    for (std::size_t i = 0; i < copies.size(); ++i) {
      for (const auto& change : take_until_barrier<Change<Account>>(*trial.task, ports[i])) copies[i].apply(change, identities[i]);
    }
    trial.resume();
  }
  database().ask("INSERT INTO with_rows VALUES (0, '', 0); INSERT INTO with_keys VALUES (0, '', 0)");
  read_until([&] { return copies[0].rows.contains(0) && copies[1].rows.contains(0); });
  for (std::size_t i = 0; i < tables.size(); ++i) CHECK(copies[i].lines() == database().ask("TABLE " + tables[i] + " ORDER BY id"));
  CHECK(database().ask("SELECT FROM pg_replication_slots WHERE active AND NOT temporary").size() == 1);
}

TEST_CASE("a later version of a job adds a table to its slot and leaves one out") {
  create_accounts("first");
  create_accounts("second");
  CaptureTrial trial(reader_of("evolving", {"first"}), 3);
  trial.read(1);
  trial.stop();
  database().ask("UPDATE first SET cents = 11; UPDATE second SET cents = 12");
  trial.resume(reader_of("evolving", {"second", "first"}));
  CHECK(trial.read(1) == Lines{"none > {1, a, 12}"});
  CHECK(trial.read(1, kSecondPort) == Lines{"{1, a, 10} > {1, a, 11}"});
  trial.stop();
  trial.resume(reader_of("evolving", {"second", "public.first"}));
  WEIR_CHECK_SAYS(trial.failure(), "'public.first' is the table that the source reads as 'first'");
  database().ask("DELETE FROM first; DELETE FROM second");
  trial.resume(reader_of("evolving", {"second"}));
  CHECK(trial.read(1) == Lines{"{1, a, 12} > none"});
  WEIR_CHECK_SAYS(trial.errors.text(), "table 'first' is no longer read");
  CHECK_THROWS_WITH(reader_of("evolving", {"second", "second"}), doctest::Contains("already reads table 'second'"));
}

TEST_CASE("events have the time and number of their transaction, and a truncation is one") {
  database().ask(std::string("CREATE TABLE events") + kAccountColumns +
                 " PARTITION BY HASH (id); ALTER TABLE events REPLICA IDENTITY FULL;" +
                 "CREATE TABLE all_events PARTITION OF events FOR VALUES WITH (MODULUS 1, REMAINDER 0);" +
                 "ALTER TABLE all_events REPLICA IDENTITY FULL; INSERT INTO events VALUES (1, 'a', 10)");
  const auto server_time = [] {
    return EventTime{std::stoll(database().ask("SELECT floor(extract(epoch FROM clock_timestamp()) * 1000)").at(0))};
  };
  const EventTime began = server_time();
  CaptureTrial trial(slot_reader(slot_named("events"), [](PostgresSlot& shop) { shop.events<Account>("events"); }));
  const Event copied = trial.take<Event>(1).at(0);
  CHECK((copied.action == PostgresAction::Snapshot));
  CHECK(copied.transaction == 0);
  const std::string xid = database()
                              .ask(
                                  "UPDATE events SET cents = 11; UPDATE events SET id = 2; TRUNCATE events;"
                                  "INSERT INTO events VALUES (3, 'c', 30); SELECT txid_current()")
                              .at(0);
  const EventTime ended = server_time();
  Lines lines;
  const std::vector<Event> events = trial.take<Event>(5);
  for (const Event& event : events) {
    lines.push_back(describe(event.action) + " " + describe(event.change));
    CHECK(std::to_string(event.transaction) == xid);
    CHECK((event.lsn == events[0].lsn && event.lsn >= copied.lsn));
    CHECK((began <= copied.committed && copied.committed <= event.committed && event.committed <= ended));
  }
  CHECK(lines ==
        Lines{"2 {{1, a, 10}, {1, a, 11}}", "3 {{1, a, 11}, none}", "1 {none, {2, a, 11}}", "4 {none, none}", "1 {none, {3, c, 30}}"});
  database().ask("ALTER PUBLICATION events SET (publish = 'insert, update, delete, truncate')");  // its warning shows a check
  trial.await_warning("its publication was altered");
  database().ask("TRUNCATE all_events");
  WEIR_CHECK_SAYS(trial.failure(), "partition 'all_events' was truncated");
}

TEST_CASE("an upsert has the large value that the log omits, and is never made of two versions of a row") {
  database().ask(std::string("CREATE TABLE large") + kAccountColumns + "; ALTER TABLE large ALTER mail SET STORAGE EXTERNAL");
  database().ask("INSERT INTO large VALUES (1, repeat('a', 3000), 0)");
  const auto row = [](char letter, int cents) { return "none > {1, " + std::string(3'000, letter) + ", " + std::to_string(cents) + "}"; };
  auto source = changes_of("large");
  source.identity = PostgresIdentity::Key;
  source.errors = {BadRows::Collect};
  CaptureTrial trial(source);
  trial.read(1);
  database().ask("UPDATE large SET cents = 1");
  CHECK(trial.read(1) == Lines{row('a', 1)});
  trial.stop();
  database().ask("UPDATE large SET cents = 2");
  database().ask("UPDATE large SET cents = 3, mail = repeat('b', 3000)");
  trial.resume();
  CHECK(trial.read(1) == Lines{row('b', 3)});
  CHECK(trial.metric("superseded_changes") == 1);
  WEIR_CHECK_SAYS(trial.errors.text(), "an update is skipped");
  database().ask("UPDATE large SET mail = NULL");
  CHECK(trial.read(1) == Lines{"{1, , none} > none"});
  CHECK(trial.take<BadRow>(1, 1).at(0).text == "1\tNULL\t3");

  database().ask("ALTER TABLE large REPLICA IDENTITY NOTHING");
  source.slot = "large_again";
  WEIR_CHECK_SAYS(CaptureTrial(source).failure(), "the log lacks the keys of 'large'");
}

TEST_CASE("the streams of a slot reach their operators at any parallelism") {
  create_accounts("left_side");
  create_accounts("right_side");
  database().ask("INSERT INTO right_side VALUES (2, NULL, 0)");
  for (const std::uint32_t parallelism : {1U, 3U}) {
    Pipeline pipeline("slot");
    PostgresSlotOptions options = slot_named("sides_" + std::to_string(parallelism));
    options.errors = {BadRows::Collect};
    PostgresSlot shop(pipeline, "shop", options);
    const auto left = shop.changes<Account>("left_side").map([](const Change<Account>& change) { return change.row().cents.value_or(0); });
    const auto right = shop.events<Account>("right_side").map([](const Event& event) { return 10 * event.change.row().cents.value_or(0); });
    const auto bad = shop.bad_rows().map([](const BadRow&) { return std::int64_t{1}; });
    const auto sum = std::make_shared<std::atomic<std::int64_t>>(0);
    const auto end_at_all = [sum](std::int64_t more) {
      if (sum->fetch_add(more) + more == 111) throw PermanentFailure("all have come");
      return more;
    };
    left.merge(right).merge(bad).map(end_at_all).sink("nowhere", Blackhole{});
    CHECK_THROWS_WITH(pipeline.run({.parallelism = parallelism}), doctest::Contains("all have come"));
  }
}
