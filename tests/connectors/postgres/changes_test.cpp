// Change capture from a real server, a few records at a time, so that it can be interrupted anywhere.
#include <doctest/doctest.h>

#include <random>
#include <thread>

#include <weir/operators/changelog.hpp>
#include <weir/postgres/log_message.hpp>
#include <weir/postgres/postgres_changes.hpp>

#include "contract/relay.hpp"
#include "postgres/capture_trial.hpp"
#include "postgres/database.hpp"
#include "support/seeds.hpp"
#include "support/task_harness.hpp"

using namespace weir;
using namespace weir::testing;

namespace {

struct Stock {
  std::string shop;
  std::int64_t item = 0;
  std::int64_t count = 0;
  std::optional<std::string> note;
  friend bool operator==(const Stock&, const Stock&) = default;
};
WEIR_RECORD(Stock, shop, item, count, note);

/// The collation orders shops otherwise than their bytes do.
void create(const std::string& table) {
  database().ask("CREATE TABLE " + table +
                 " (count bigint, item int, shop text COLLATE \"en-x-icu\", note text, PRIMARY KEY (shop, item));" + "ALTER TABLE " +
                 table + " REPLICA IDENTITY FULL, ALTER note SET STORAGE EXTERNAL");
}

/// Applies changes to a copy of the table. Each must begin with the row as the copy has it, so none can be missing or come twice.
class Mirror {
 public:
  explicit Mirror(const std::string& table, PostgresStart start = PostgresStart::Snapshot)
      : source_{Database::connection_to(relay.port()), database().password(), table, table, start} {
    restore({});
  }

  void restore(const std::vector<const Snapshot*>& stored) {
    task.reset();
    const auto make = [this] { return std::make_unique<ReadSplits>(source_.make()); };
    task = std::make_unique<TaskHarness>(make, HarnessOptions{.inputs = 0, .batch_records = 3}, stored);
  }

  void read_until(const std::function<bool()>& holds) {
    for (const auto until = std::chrono::steady_clock::now() + 2min; !holds();) {
      if (std::chrono::steady_clock::now() > until) FAIL("waited in vain; changes: ", changes);
      task->task().on_wake();
      if (!task->step(2)) std::this_thread::sleep_for(2ms);
      for (const auto& [change, time] : task->take<Change<Stock>>()) apply(change);
    }
  }
  void read(std::size_t more) {
    read_until([this, wanted = changes + more] { return changes >= wanted; });
  }

  /// What the task reads behind the barrier is not applied.
  Snapshot snapshot() {
    Snapshot stored = task->snapshot();
    for (const auto& change : capture::take_until_barrier<Change<Stock>>(*task)) apply(change);
    return stored;
  }

  Relay relay{database().port()};
  std::unique_ptr<TaskHarness> task;
  std::map<std::pair<std::string, std::int64_t>, Stock> rows;
  std::size_t changes = 0;

 private:
  void apply(const Change<Stock>& change) {
    ++changes;
    const std::pair key(change.row().shop, change.row().item);
    const auto known = rows.extract(key);
    REQUIRE_MESSAGE((change.before == (known ? std::optional(known.mapped()) : std::nullopt)), describe(change));
    if (change.after) rows[key] = *change.after;
  }

  PostgresChanges<Stock> source_;
};

bool slot_is(const std::string& slot, const std::string& condition) {
  return !database().ask("SELECT FROM pg_replication_slots WHERE slot_name = '" + slot + "' AND " + condition).empty();
}

}  // namespace

TEST_CASE("a table that keeps changing is mirrored exactly, wherever the copy or a transaction is interrupted") {
  std::mt19937_64 random(Seeds(1).first);
  create("stock");
  database().ask("INSERT INTO stock SELECT 0, generate_series(-20, 39), unnest FROM unnest(ARRAY['a', 'B', 'ä''\\'])");
  Mirror mirror("stock");
  for (int round = 1; round <= 24; ++round) {
    const auto some = [&](std::uint64_t of) { return " WHERE abs(item) % " + std::to_string(of) + " = " + std::to_string(random() % of); };
    const std::string number = std::to_string(round);
    database().ask("UPDATE stock SET count = count + 1" + some(3) + "; DELETE FROM stock" + some(59));
    database().ask("UPDATE stock SET shop = translate(shop, 'aB', 'Ba') || '/" + number + "'" + some(31) +
                   "; INSERT INTO stock VALUES (0, 100 + " + number + ", 'a')");
    mirror.read(1 + random() % 40);
    if (random() % 4 == 0) {
      mirror.relay.cut();
    } else {
      const Snapshot stored = mirror.snapshot();
      mirror.restore({&stored});
    }
  }
  database().ask("INSERT INTO stock VALUES (0, 0, '')");
  mirror.read_until([&] { return mirror.rows.contains({"", 0}); });
  std::vector<std::string> rows;
  for (const auto& [key, row] : mirror.rows) rows.push_back(row.shop + "|" + std::to_string(row.item) + "|" + std::to_string(row.count));
  CHECK(rows == database().ask("SELECT shop, item, count FROM stock ORDER BY shop COLLATE \"C\", item"));
}

TEST_CASE("changes from now on have large values that an update left alone, outlast a new column, and end at a truncation") {
  create("notes");
  database().ask("INSERT INTO notes VALUES (0, 0, 'old')");
  Mirror mirror("notes", PostgresStart::Now);
  mirror.read_until([] { return !database().ask("SELECT FROM pg_stat_activity WHERE query LIKE 'START_REPLICATION%notes%'").empty(); });
  database().ask("INSERT INTO notes VALUES (0, 1, 'a', repeat('x', 100000)); ALTER TABLE notes ADD more int");
  database().ask("UPDATE notes SET count = 1 WHERE item = 1");
  mirror.read(2);
  CHECK(mirror.rows.size() == 1);
  CHECK((mirror.rows.at({"a", 1}) == Stock{"a", 1, 1, std::string(100'000, 'x')}));
  database().ask("TRUNCATE notes");
  CHECK_THROWS_WITH(mirror.read(1), doctest::Contains("'notes' was truncated"));
}

TEST_CASE("the slot follows the checkpoints also while the table is idle, and state that it has passed is refused") {
  create("idle");
  database().ask("INSERT INTO idle VALUES (0, 0, 'a')");
  Mirror mirror("idle");
  mirror.read(1);
  const Snapshot old = mirror.task->snapshot();
  create("busy");
  const std::string now = database().ask("SELECT pg_current_wal_lsn()").at(0);
  mirror.read_until([&] {
    mirror.task->snapshot();
    mirror.task->complete();
    return slot_is("idle", "confirmed_flush_lsn >= '" + now + "'");
  });
  mirror.restore({&old});
  CHECK_THROWS_WITH(mirror.read(1), doctest::Contains("slot 'idle' has advanced"));
  database().ask("SELECT pg_drop_replication_slot('idle')");
  mirror.restore({&old});
  CHECK_THROWS_WITH(mirror.read(1), doctest::Contains("slot 'idle' is gone"));
}

TEST_CASE("the slot keeps the changes behind the last two complete checkpoints") {
  create("lagging");
  Mirror mirror("lagging");
  mirror.read_until([] { return capture::is_streaming("lagging"); });
  std::vector<Snapshot> stored;
  std::vector<std::string> before;  // the end of the log before each row
  for (int item = 0; item < 4; ++item) {
    before.push_back(database().ask("SELECT pg_current_wal_lsn()").at(0));
    database().ask("INSERT INTO lagging VALUES (0, " + std::to_string(item) + ", 'a')");
    mirror.read(1);
    stored.push_back(mirror.snapshot());
    if (item < 3) mirror.task->complete();
  }
  mirror.read_until([&] { return slot_is("lagging", "confirmed_flush_lsn > '" + before[1] + "'"); });
  mirror.rows.erase({"a", 2});
  mirror.rows.erase({"a", 3});
  mirror.restore({&stored[1]});
  mirror.read(2);
  CHECK(mirror.rows.size() == 4);
}

TEST_CASE("a table that cannot be captured is refused with what to do, and leaves no slot") {
  database().ask("CREATE TABLE plain (shop text)");
  CHECK_THROWS_WITH(Mirror("plain").read(1), doctest::Contains("run ALTER TABLE \"plain\" REPLICA IDENTITY FULL"));
  database().ask("ALTER TABLE plain REPLICA IDENTITY FULL");
  CHECK_THROWS_WITH(Mirror("plain").read(1), doctest::Contains("primary key"));
  database().ask("ALTER TABLE plain ADD PRIMARY KEY (shop)");
  CHECK_THROWS_WITH(Mirror("plain").read(1), doctest::Contains("column \"item\" does not exist"));
  CHECK_FALSE(slot_is("plain", "true"));
}

TEST_CASE("damaged messages of the log are read or refused, and so are their values") {
  create("fuzz");
  database().ask("CREATE PUBLICATION fuzz FOR TABLE fuzz");
  database().ask("SELECT pg_create_logical_replication_slot('fuzz', 'pgoutput')");
  database().ask("INSERT INTO fuzz VALUES (1, 2, '3', repeat('x', 2100)); UPDATE fuzz SET count = NULL; DELETE FROM fuzz; TRUNCATE fuzz");
  std::vector<std::string> samples;
  for (const std::string& hex : database().ask("SELECT encode(data, 'hex') FROM pg_logical_slot_get_binary_changes('fuzz', NULL, NULL, "
                                               "'proto_version', '1', 'publication_names', 'fuzz')")) {
    std::string& bytes = samples.emplace_back(25, 'w');
    for (std::size_t at = 0; at < hex.size(); at += 2) bytes += static_cast<char>(std::stoi(hex.substr(at, 2), nullptr, 16));
    CHECK((postgres::parse_log_message(bytes).kind != postgres::LogMessage::Kind::Other));
  }
  REQUIRE(samples.size() >= 7);
  std::mt19937_64 random(Seeds(1).first);
  postgres::TupleParser values(value_type<Stock>());
  int refused = 0;
  for (int round = 0; round < 100'000; ++round) {
    std::string bytes = samples[random() % samples.size()];
    for (auto hits = random() % 4; hits > 0; --hits) {
      const std::size_t at = random() % std::min<std::size_t>(bytes.size(), 80);
      bytes[random() % 2 == 0 ? at : bytes.size() - 1 - at] =
          random() % 2 == 0 ? "kBCRIUDTNOKnut"[random() % 15] : static_cast<char>(random());
    }
    if (random() % 4 == 0) bytes.resize(random() % bytes.size());
    const std::vector<char> exact(bytes.begin(), bytes.end());  // so that a sanitizer sees a read beyond them
    try {
      const auto after = postgres::parse_log_message({exact.data(), exact.size()}).after;
      if (Stock row; after && after->size() == 4) values.parse(*after, &row);
    } catch (const Failure&) {
      ++refused;
    }
  }
  CHECK(refused > 10'000);
  CHECK(refused < 90'000);
}
