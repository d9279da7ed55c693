// Change capture while tables are altered, partitioned and replaced.
#include <doctest/doctest.h>

#include "postgres/capture_trial.hpp"

using namespace weir;
using namespace weir::testing;
using namespace weir::testing::capture;

namespace {

struct NextAccount {
  std::int64_t id = 0;
  std::optional<std::string> address;
  std::optional<std::string> country;
};
WEIR_RECORD(NextAccount, id, address, country);

void add_partition(const std::string& table, const std::string& name, int from) {
  database().ask("CREATE TABLE " + name + " PARTITION OF " + table + " FOR VALUES FROM (" + std::to_string(from) + ") TO (" +
                 std::to_string(from + 10) + "); ALTER TABLE " + name + " REPLICA IDENTITY FULL");
}

/// With the row (1, 'a', 10) in the partition TABLE_low.
void create_partitioned(const std::string& table) {
  database().ask("CREATE TABLE " + table + kAccountColumns + " PARTITION BY RANGE (id); ALTER TABLE " + table + " REPLICA IDENTITY FULL");
  add_partition(table, table + "_low", 0);
  database().ask("INSERT INTO " + table + " VALUES (1, 'a', 10)");
}

/// Reads the first row, and waits until the copy has let go of the table.
void read_first_row(CaptureTrial& trial, const std::string& table) {
  CHECK(trial.read(1) == Lines{"none > {1, a, 10}"});
  trial.run_until([&] { return is_streaming(table); });
}

}  // namespace

TEST_CASE("changes from before a column was widened keep their values, and the rewrite is told") {
  create_accounts("widened");
  CaptureTrial trial(changes_of("widened"));
  read_first_row(trial, "widened");
  trial.stop();
  database().ask("INSERT INTO widened VALUES (4, 'd', -40)");
  database().ask("ALTER TABLE widened ALTER cents TYPE bigint");
  database().ask("INSERT INTO widened VALUES (5, 'e', 5000000000)");
  trial.resume();
  CHECK(trial.read(2) == Lines{"none > {4, d, -40}", "none > {5, e, 5000000000}"});
  WEIR_CHECK_SAYS(trial.errors.text(), "the type of 'cents' has changed from integer to bigint, and the table was rewritten");
  CHECK(trial.metric("unlogged_changes") == 1);
}

struct Booking {
  Timestamp at;
  Decimal<30, 4> amount;
  std::optional<Date> due;
  std::vector<TimeOfDay> reminders;
};
WEIR_RECORD(Booking, at, amount, due, reminders);

TEST_CASE("decimals and microseconds are exact in the snapshot and in the log, also after the column got more digits") {
  database().ask(
      "CREATE TABLE bookings (at timestamptz PRIMARY KEY, amount numeric(22,2), due date, reminders time[]);"
      "ALTER TABLE bookings REPLICA IDENTITY FULL;"
      "INSERT INTO bookings VALUES ('2024-03-05 09:15:00.000251+01', 12345678901234567890.12, '2024-02-29', '{08:00:00.000001}')");
  CaptureTrial trial(changes_of<Booking>("bookings"));
  const auto booking = [](const std::string& amount) {
    return "{2024-03-05T08:15:00.000251Z, " + amount + ", 2024-02-29, [08:00:00.000001]}";
  };
  CHECK(trial.read<Booking>(1) == Lines{"none > " + booking("12345678901234567890.1200")});
  database().ask("ALTER TABLE bookings ALTER amount TYPE numeric");
  database().ask("UPDATE bookings SET amount = -0.0001");
  CHECK(trial.read<Booking>(1) == Lines{booking("12345678901234567890.1200") + " > " + booking("-0.0001")});
}

TEST_CASE("a column that is rewritten under a running job is told, and a table that is only compacted is not") {
  create_accounts("rewritten");
  CaptureTrial trial(changes_of("rewritten"));
  read_first_row(trial, "rewritten");
  database().ask("VACUUM FULL rewritten");
  database().ask("ALTER TABLE rewritten ALTER cents TYPE integer USING cents * 100");
  trial.await_warning("column 'cents' was altered, and the table was rewritten");
  CHECK(trial.metric("unlogged_changes") == 1);
}

TEST_CASE("a value of an enum that is renamed is told, and a new one is not") {
  database().ask(R"(CREATE TYPE letter AS ENUM ('a'); CREATE TABLE labelled (id bigint PRIMARY KEY, mail letter, cents integer);
                    ALTER TABLE labelled REPLICA IDENTITY FULL; INSERT INTO labelled VALUES (1, 'a', 10))");
  CaptureTrial trial(changes_of("labelled"));
  read_first_row(trial, "labelled");
  trial.stop();
  database().ask("ALTER TYPE letter ADD VALUE 'b' BEFORE 'a'");
  database().ask("INSERT INTO labelled VALUES (2, 'b', 20)");
  trial.resume();
  CHECK(trial.read(1) == Lines{"none > {2, b, 20}"});
  CHECK(trial.metric("unlogged_changes") == 0);
  database().ask("ALTER TYPE letter RENAME VALUE 'a' TO 'z'");
  trial.await_warning("the value 'a' of column 'mail' was renamed");
}

TEST_CASE("a table that is replaced, renamed or no longer named fails the job by name") {
  create_accounts("swapped");
  create_accounts("fresh");
  CaptureTrial trial(changes_of("swapped"));
  read_first_row(trial, "swapped");
  trial.stored = trial.task->snapshot();
  database().ask("ALTER TABLE swapped RENAME TO aside");
  WEIR_CHECK_SAYS(trial.failure(), "is gone: it was dropped or renamed");
  database().ask("ALTER TABLE aside RENAME TO swapped; INSERT INTO swapped VALUES (2, 'b', 20)");

  auto other = changes_of("swapped");
  other.table = "fresh";
  trial.resume(other);
  WEIR_CHECK_SAYS(trial.failure(), "the source has read 'swapped' so far");

  trial.resume(changes_of("swapped"));
  CHECK(trial.read(1) == Lines{"none > {2, b, 20}"});
  database().ask("DROP TABLE swapped; ALTER TABLE fresh RENAME TO swapped");
  const std::string failure = trial.failure();
  WEIR_CHECK_SAYS(failure, "table 'swapped' of PostgreSQL at 127.0.0.1");
  WEIR_CHECK_SAYS(failure, "it was replaced by another table of that name");
  WEIR_CHECK_SAYS(failure, "first empty what the job has written from it");

  trial.task.reset();
  await_release("swapped");
  trial.stored.reset();
  trial.resume();
  CHECK(trial.read(1) == Lines{"none > {1, a, 10}"});
}

TEST_CASE("partitions whose rows come or go unseen fail the job by name, or are told if the job asks for that") {
  struct Case {
    std::string table;
    std::string statement;
    const char* said;
  };
  const std::string filled = std::string(" ") + kAccountColumns + "; INSERT INTO high VALUES (11, 'k', 5); ";
  const std::vector<Case> cases{
      {"emptied", "TRUNCATE emptied_low; INSERT INTO emptied VALUES (3, 'c', 3)", "partition 'emptied_low' was truncated"},
      {"detached", "ALTER TABLE detached DETACH PARTITION detached_low", "partition 'detached_low' was detached or dropped"},
      {"dropped", "DROP TABLE dropped_low", "partition 'dropped_low' was detached or dropped"},
      {"fleeting", "CREATE TABLE brief PARTITION OF fleeting DEFAULT; INSERT INTO fleeting VALUES (50, 'b', 5); DROP TABLE brief",
       "partition 'brief' was detached or dropped"},
      {"attached", "CREATE TABLE high" + filled + "ALTER TABLE attached ATTACH PARTITION high FOR VALUES FROM (10) TO (20)",
       "partition 'high' was attached with rows"},
      {"returned",
       "ALTER TABLE returned DETACH PARTITION returned_low; ALTER TABLE returned ATTACH PARTITION returned_low FOR VALUES FROM (0) TO (9)",
       "partition 'returned_low' was attached with rows"}};
  for (const Case& each : cases) {
    INFO(each.table);
    create_partitioned(each.table);
    add_partition(each.table, each.table + "_top", 90);
    auto source = changes_of(each.table);
    CaptureTrial trial(source);
    read_first_row(trial, each.table);
    trial.stored = trial.task->snapshot();
    database().ask(each.statement);
    const std::string failure = trial.failure();
    WEIR_CHECK_SAYS(failure, each.said);
    WEIR_CHECK_SAYS(failure, "set .unlogged = PostgresUnlogged::Warn and resume");

    source.unlogged = PostgresUnlogged::Warn;
    trial.resume(source);
    trial.await_warning(each.said);
    CHECK(trial.metric("unlogged_changes") == 1);
    database().ask("INSERT INTO " + each.table + " VALUES (91, 'z', 0)");
    while (trial.read(1).back() != "none > {91, z, 0}") {}
  }
}

TEST_CASE("partitions that are created, attached empty or compacted are no loss") {
  create_partitioned("growing");
  CaptureTrial trial(changes_of("growing"));
  read_first_row(trial, "growing");
  trial.stop();
  database().ask("VACUUM FULL growing");
  database().ask("BEGIN");
  add_partition("growing", "growing_next", 10);
  database().ask("INSERT INTO growing VALUES (11, 'k', 5); COMMIT");
  database().ask(std::string("CREATE TABLE growing_late") + kAccountColumns + "; ALTER TABLE growing_late REPLICA IDENTITY FULL");
  database().ask("ALTER TABLE growing ATTACH PARTITION growing_late FOR VALUES FROM (20) TO (30); INSERT INTO growing VALUES (21, 'u', 5)");
  database().ask("ALTER PUBLICATION growing SET (publish = 'insert, update, delete, truncate')");  // its warning shows a check
  trial.resume();
  CHECK(trial.read(2) == Lines{"none > {11, k, 5}", "none > {21, u, 5}"});
  trial.await_warning("its publication was altered");
  CHECK(trial.metric("unlogged_changes") == 1);
}

TEST_CASE("an empty partition that is dropped while the job inspects it does not fail the job") {
  create_partitioned("inspected");
  CaptureTrial trial(changes_of("inspected"));
  read_first_row(trial, "inspected");
  trial.stop();
  add_partition("inspected", "inspected_next", 10);
  resume_during(trial, "DROP TABLE inspected_next");
  database().ask("INSERT INTO inspected VALUES (2, 'b', 20)");
  CHECK(trial.read(1) == Lines{"none > {2, b, 20}"});
}

TEST_CASE("rows that an older transaction writes to a partition that was attached empty are no loss") {
  create_partitioned("hot");
  CaptureTrial trial(changes_of("hot"));
  read_first_row(trial, "hot");
  trial.stop();
  const std::unique_ptr<PGconn, decltype(&PQfinish)> older(
      PQconnectdb((database().connection() + " password=" + Database::kPassword).c_str()), PQfinish);
  const auto attach_during_insert = [&](const std::string& name, int id) {
    PQclear(PQexec(older.get(), "BEGIN; SELECT txid_current()"));
    database().ask("ALTER TABLE hot ATTACH PARTITION " + name + " FOR VALUES FROM (" + std::to_string(id) + ") TO (" +
                   std::to_string(id + 10) + ")");
    PQclear(PQexec(older.get(), ("INSERT INTO hot VALUES (" + std::to_string(id) + ", 'k', 5); COMMIT").c_str()));
  };
  database().ask("CREATE TABLE hot_empty (LIKE hot); CREATE TABLE hot_filled (LIKE hot); INSERT INTO hot_filled VALUES (21, 'u', 5)");
  attach_during_insert("hot_empty", 10);
  trial.resume();
  CHECK(trial.read(1) == Lines{"none > {10, k, 5}"});
  trial.await_warning("partition 'hot_empty' was added");
  database().ask("INSERT INTO hot VALUES (2, 'b', 20)");
  CHECK(trial.read(1) == Lines{"none > {2, b, 20}"});
  trial.stop();

  attach_during_insert("hot_filled", 20);
  trial.resume();
  WEIR_CHECK_SAYS(trial.failure(), "partition 'hot_filled' was attached with rows");
}

TEST_CASE("an empty partition that moves to another tablespace does not fail the job") {
  create_partitioned("moved");
  add_partition("moved", "moved_top", 90);
  database().ask("SET allow_in_place_tablespaces = on");
  database().ask("CREATE TABLESPACE elsewhere LOCATION ''");
  CaptureTrial trial(changes_of("moved"));
  read_first_row(trial, "moved");
  database().ask("ALTER TABLE moved_low SET TABLESPACE elsewhere; ALTER TABLE moved_top SET TABLESPACE elsewhere");
  trial.await_warning("partition 'moved_top' was rewritten or truncated");
  database().ask("INSERT INTO moved VALUES (91, 'z', 0)");
  CHECK(trial.read(1) == Lines{"none > {91, z, 0}"});
}

TEST_CASE("a partition without the old rows is named when it appears, and a job that goes by key goes on") {
  create_partitioned("weak");
  auto source = changes_of("weak");
  CaptureTrial trial(source);
  read_first_row(trial, "weak");
  database().ask(
      "CREATE TABLE weak_high PARTITION OF weak FOR VALUES FROM (10) TO (20); INSERT INTO weak VALUES (11, 'k', 5), (12, 'l', 5)");
  trial.await_warning("run ALTER TABLE weak_high REPLICA IDENTITY FULL");
  database().ask("UPDATE weak SET cents = 11 WHERE id = 1");
  CHECK(trial.read(3).back() == "{1, a, 10} > {1, a, 11}");
  trial.stored = trial.task->snapshot();
  database().ask("DELETE FROM weak WHERE id = 12; UPDATE weak SET cents = 6 WHERE id = 11");  // the first claims to have the old row
  WEIR_CHECK_SAYS(trial.failure(), "'weak_high' did not have REPLICA IDENTITY FULL");
  source.identity = PostgresIdentity::Key;
  trial.resume(source);
  CHECK(trial.read(2) == Lines{"{12, , none} > none", "none > {11, k, 6}"});

  auto another = changes_of("weak");
  another.slot = "weak_again";
  trial.stop();
  CaptureTrial(another).await_warning("partition 'weak_high' of 'weak'");
}

TEST_CASE("a field is empty in changes that are older than its column, follows a renamed one, and does not outlast a dropped one") {
  create_accounts("extended");
  CaptureTrial trial(changes_of("extended"));
  read_first_row(trial, "extended");
  trial.stop();
  database().ask("INSERT INTO extended VALUES (4, 'd', 40)");
  database().ask("ALTER TABLE extended ADD country text; ALTER TABLE extended RENAME mail TO address");
  database().ask("INSERT INTO extended VALUES (5, 'e', 50, 'NZ')");
  trial.resume(changes_of<NextAccount>("extended"));
  CHECK(trial.read<NextAccount>(2) == Lines{"none > {4, d, none}", "none > {5, e, NZ}"});
  trial.stored = trial.task->snapshot();
  database().ask("ALTER TABLE extended DROP country; INSERT INTO extended VALUES (6, 'f', 60)");
  WEIR_CHECK_SAYS(trial.failure(), "column 'country' of 'extended' is gone");
  CHECK(trial.task->take<Change<NextAccount>>().empty());
  database().ask("ALTER TABLE extended ADD country text DEFAULT 'AU'");
  trial.resume();
  WEIR_CHECK_SAYS(trial.failure(), "column 'country' was replaced by another of that name");
}

TEST_CASE("a new field is told if rows that were read have a value for it") {
  const auto told_after = [](const std::string& table, const std::string& at_first, const std::string& later) {
    create_accounts(table);
    database().ask("ALTER TABLE " + table + " ADD " + at_first);
    CaptureTrial trial(changes_of(table));
    read_first_row(trial, table);
    trial.stop();
    database().ask("ALTER TABLE " + table + " ADD " + later + "; ALTER TABLE " + table + " RENAME mail TO address");
    database().ask("INSERT INTO " + table + " VALUES (2, 'b')");
    trial.resume(changes_of<NextAccount>(table));
    trial.read<NextAccount>(1);
    CHECK(trial.errors.has("the field 'country' is new") == (trial.metric("unlogged_changes") > 0));
    return trial.metric("unlogged_changes");
  };
  CHECK(told_after("unread", "country text", "other int") == 1);
  CHECK(told_after("filled", "other int", "country text DEFAULT 'NZ'") == 1);
  CHECK(told_after("blank", "other int", "country text") == 0);
}

TEST_CASE("a publication that leaves changes out is told at the start") {
  create_accounts("narrow");
  database().ask("CREATE PUBLICATION narrow FOR TABLE narrow WITH (publish = 'insert, update')");
  CaptureTrial trial(changes_of("narrow"));
  read_first_row(trial, "narrow");
  WEIR_CHECK_SAYS(trial.errors.text(), "publication 'narrow' has no deletes");
  database().ask("TRUNCATE narrow");
  WEIR_CHECK_SAYS(trial.failure(), "it was truncated");
}

TEST_CASE("a deferrable key is told at the start") {
  database().ask("CREATE TABLE shifted (id int PRIMARY KEY DEFERRABLE, mail text, cents int); ALTER TABLE shifted REPLICA IDENTITY FULL");
  database().ask("INSERT INTO shifted VALUES (1, 'a', 10)");
  CaptureTrial trial(changes_of("shifted"));
  read_first_row(trial, "shifted");
  WEIR_CHECK_SAYS(trial.errors.text(), "its key is deferrable");
}

TEST_CASE("tables that inherit from the captured one are told at the start") {
  database().ask("CREATE TABLE elder (id int PRIMARY KEY, mail text, cents int); ALTER TABLE elder REPLICA IDENTITY FULL");
  database().ask("CREATE TABLE heir () INHERITS (elder); ALTER TABLE heir REPLICA IDENTITY FULL; INSERT INTO elder VALUES (1, 'a', 10)");
  CaptureTrial trial(changes_of("elder"));
  read_first_row(trial, "elder");
  WEIR_CHECK_SAYS(trial.errors.text(), "other tables inherit from it");
}

TEST_CASE("a row that has taken a deferrable key comes again when the other row leaves it") {
  database().ask(
      "CREATE TABLE shifting (id bigint PRIMARY KEY DEFERRABLE, mail text, cents integer); ALTER TABLE shifting REPLICA IDENTITY FULL;"
      "INSERT INTO shifting VALUES (1, 'a', 10), (2, 'b', 20)");
  CaptureTrial trial(changes_of("shifting"));
  trial.read(2);
  database().ask("UPDATE shifting SET id = id + 1");
  CHECK(trial.read(5) ==
        Lines{"{1, a, 10} > none", "none > {2, a, 10}", "{2, b, 20} > none", "{2, a, 10} > {2, a, 10}", "none > {3, b, 20}"});
  database().ask("INSERT INTO shifting VALUES (7, 'c', 0); UPDATE shifting SET cents = 1 WHERE id = 7; DELETE FROM shifting WHERE id = 7");
  database().ask("DELETE FROM shifting WHERE id = 3");
  CHECK(trial.read(4) == Lines{"none > {7, c, 0}", "{7, c, 0} > {7, c, 1}", "{7, c, 1} > none", "{3, b, 20} > none"});
}

TEST_CASE("changes from a time without the publication fail the job with the way on") {
  create_accounts("republished");
  CaptureTrial trial(changes_of("republished"));
  read_first_row(trial, "republished");
  trial.stop();
  for (const char* sql :
       {"DROP PUBLICATION republished", "DELETE FROM republished", "CREATE PUBLICATION republished FOR TABLE republished"})
    database().ask(sql);
  trial.resume();
  WEIR_CHECK_SAYS(trial.failure(), "did not exist when changes were made that the job has yet to read; to read it again");
}

TEST_CASE("a publication that lacks a column is refused before there is a slot") {
  create_accounts("partial");
  database().ask("CREATE PUBLICATION partial FOR TABLE partial (id, mail)");
  WEIR_CHECK_SAYS(CaptureTrial(changes_of("partial")).failure(), "column 'cents' of 'partial' is not in the log");
  CHECK(database().ask("SELECT FROM pg_replication_slots WHERE slot_name = 'partial'").empty());
}

TEST_CASE("the copy keeps to the publication's row filter, and a publication that is narrowed later fails the job") {
  create_accounts("filtered");
  database().ask("INSERT INTO filtered VALUES (0, 'zero', 0); CREATE PUBLICATION filtered FOR TABLE filtered WHERE (id > 0)");
  CaptureTrial trial(changes_of("filtered"));
  read_first_row(trial, "filtered");
  database().ask("ALTER PUBLICATION filtered SET (publish = 'insert')");
  WEIR_CHECK_SAYS(trial.failure(), "publication 'filtered' has no updates, deletes");
}

TEST_CASE("a bad row that is mended is an insert, and a row that turns bad is a delete") {
  create_accounts("mended");
  database().ask("INSERT INTO mended VALUES (2, NULL, 20)");
  auto source = changes_of("mended");
  source.errors = {BadRows::Skip};
  CaptureTrial trial(source);
  read_first_row(trial, "mended");
  database().ask("UPDATE mended SET mail = 'b' WHERE id = 2; UPDATE mended SET mail = NULL WHERE id = 1; DELETE FROM mended");
  CHECK(trial.read(3) == Lines{"none > {2, b, 20}", "{1, a, 10} > none", "{2, b, 20} > none"});
  trial.run_until([&] { return trial.metric("bad_rows") == 3; });
  trial.task->advance(std::chrono::seconds(2));
  trial.await_warning("bad rows of mended skipped; the first: mended:2: column 'mail' is NULL");
}
