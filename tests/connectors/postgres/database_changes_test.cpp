// The stream of a whole database, applied to a model and compared with the server. Each test reads a schema of its own.
#include <doctest/doctest.h>

#include <random>

#include <weir/base/text.hpp>
#include <weir/connectors/table_difference.hpp>
#include <weir/postgres/postgres_database_changes.hpp>

#include "postgres/capture_trial.hpp"
#include "support/seeds.hpp"

namespace weir::testing::capture {
namespace {

struct ModelTable {
  using Values = std::map<std::uint32_t, std::string>;  // by column ID

  void define(databases::TableDefinition altered) {
    for (const auto& column : altered.columns) {
      if (databases::find_column(definition, column)) continue;
      for (Values& row : rows) row[column.id] = column.backfill.value_or("null");
    }
    definition = std::move(altered);
  }

  Values overlay(Values row, std::string_view packed) const {
    for (const auto& column : definition.columns) {
      const databases::PackedValue value = databases::take_value(packed);
      REQUIRE((column.nullable || !value.is_null()));
      if (!value.is_absent()) row[column.id] = value.is_null() ? "null" : value.text;
    }
    REQUIRE(packed.empty());
    return row;
  }

  std::string line(const Values& row) const {
    return postgres::comma_list(definition.columns, [&](const auto& column) { return row.at(column.id); });
  }

  void change(const DatabaseChange& change) {
    const Values sought = overlay({}, (change.before.empty() ? change.after : change.before).view());
    const auto old = std::ranges::find_if(rows, [&](const Values& row) {
      const auto is_same = [&](std::uint32_t place) {
        return row.at(definition.columns[place].id) == sought.at(definition.columns[place].id);
      };
      return definition.key.empty() ? !change.before.empty() && line(row) == line(sought) : std::ranges::all_of(definition.key, is_same);
    });
    const Values before = old == rows.end() ? Values() : *old;
    if (old != rows.end()) rows.erase(old);
    if (change.action != DatabaseAction::Delete) rows.push_back(overlay(before, change.after.view()));
  }

  databases::TableDefinition definition;
  std::vector<Values> rows;
};

class SchemaTrial : public CaptureTrial {
 public:
  SchemaTrial(const std::string& schema, const std::string& tables) : CaptureTrial(prepare(schema, tables)), schema_(schema) {}

  void run(const std::string& sql) const { database().ask("SET search_path = " + schema_ + "; " + sql + "; RESET search_path"); }

  void await_records(std::size_t count) { apply(take<DatabaseChange>(count)); }

  /// Runs the statements while the task is down.
  void restart_around(const std::string& sql) {
    stop_and_run(sql);
    resume();
  }

  void stop_and_run(const std::string& sql) {
    stored = task->snapshot();
    apply(take_until_barrier<DatabaseChange>(*task));
    task.reset();
    run(sql);
    await_release(schema_);
  }

  void await_equal() {
    const std::string expected = server_text();
    INFO(expected, "\nbut the model has\n", model_text());
    while (model_text() != expected) await_records(1);
  }

  std::map<std::string, ModelTable> tables;
  int copies = 0;

 private:
  static OperatorFactory prepare(const std::string& schema, const std::string& tables) {
    database().ask("CREATE SCHEMA " + schema + "; SET search_path = " + schema + "; " + tables + "; RESET search_path");
    const PostgresDatabaseChanges source{.connection = database().connection(),
                                         .password = database().password(),
                                         .slot = schema,
                                         .tables = [schema](std::string_view own, std::string_view) { return own == schema; },
                                         .check_every = kQuickChecks};
    return [source] { return std::make_unique<ReadSplits>(source.make()); };
  }

  void apply(const std::vector<DatabaseChange>& changes) {
    using enum DatabaseAction;
    for (const DatabaseChange& change : changes) {
      const std::string id(change.table.view());
      if (change.action == Define) tables[id].define(change.definition());
      if (change.is_row()) tables.at(id).change(change);
      if (change.action == Rename) REQUIRE(tables.emplace(change.definition().id(), tables.at(id)).second);
      if (change.action == Rename || change.action == Drop) REQUIRE(tables.erase(id) == 1);
      if (change.action == Truncate || change.action == CopyBegin) tables.at(id).rows.clear();
      if (change.action == CopyBegin) ++copies;
    }
  }

  static std::string table_text(const std::string& name, const std::string& columns, Lines rows) {
    std::ranges::sort(rows);
    return name + " (" + columns + "): " + joined(rows, "; ") + "\n";
  }

  std::string model_text() const {
    std::string text;
    for (const auto& [id, table] : tables) {
      Lines rows;
      for (const auto& row : table.rows) rows.push_back(table.line(row));
      text += table_text(id, postgres::comma_list(table.definition.columns, [](const auto& column) { return column.name; }), rows);
    }
    return text;
  }

  std::string server_text() const {
    const auto text_of = [](const std::string& table) {
      const Lines columns = database().ask("SELECT attname FROM pg_attribute WHERE attnum > 0 AND NOT attisdropped AND attrelid = '" +
                                           table + "'::regclass ORDER BY attnum");
      const auto values = postgres::comma_list(columns, [](const std::string& name) { return "coalesce(" + name + "::text, 'null')"; });
      return table_text(table, joined(columns, ", "), database().ask("SELECT concat_ws(', ', " + values + ") FROM " + table));
    };
    const Lines names = database().ask("SELECT oid::regclass FROM pg_class WHERE relkind IN ('r', 'p') AND NOT relispartition AND " +
                                       ("relnamespace = '" + schema_ + "'::regnamespace ORDER BY relname"));
    return postgres::comma_list(names, text_of, "");
  }

  const std::string schema_;
};

constexpr const char* kMigratedTables = R"(
  CREATE TYPE mood AS ENUM ('sad');
  CREATE TABLE a (id int PRIMARY KEY, n int NOT NULL, s varchar(3), m mood); INSERT INTO a VALUES (1, 1, 'a', 'sad'), (2, 2, 'b', NULL);
  CREATE TABLE heap (n int); ALTER TABLE heap REPLICA IDENTITY FULL; INSERT INTO heap VALUES (1), (1);
  CREATE TABLE p (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1); INSERT INTO p VALUES (1))";

/// With the number of tables that each causes to be copied.
constexpr auto kMigrations = std::to_array<std::pair<const char*, int>>({
    {"ALTER TABLE a ADD d text DEFAULT 'old'; ALTER TABLE a ALTER d SET DEFAULT 'new'; ALTER TABLE p ADD l int[] DEFAULT '{1,2}'", 0},
    {"INSERT INTO a VALUES (3, 3); ALTER TABLE a ADD e int DEFAULT 7, ALTER s TYPE text; UPDATE a SET e = 8, s = 'longer' WHERE id = 1", 0},
    {"UPDATE a SET n = 4; ALTER TABLE a RENAME d TO f; ALTER TABLE a DROP e, ALTER n DROP NOT NULL; INSERT INTO a VALUES (4)", 0},
    {"ALTER TABLE a ALTER n TYPE int USING n * 2; DELETE FROM a WHERE id = 2", 1},
    {"ALTER TABLE a ADD g serial", 1},
    {"ALTER TABLE a DROP g; ALTER TABLE a ADD g int; UPDATE a SET g = 9 WHERE id = 1", 1},
    {"ALTER TABLE a RENAME g TO h; UPDATE a SET h = 5 WHERE id = 3; ALTER TABLE a RENAME h TO g; ALTER TABLE a ADD h int", 1},
    {"ALTER TABLE a ADD i int; UPDATE a SET i = 6 WHERE id = 3; ALTER TABLE a DROP i; ALTER TABLE a ADD i int, ADD j int", 1},
    {"ALTER TYPE mood RENAME VALUE 'sad' TO 'glad'", 1},
    {"DELETE FROM heap WHERE ctid = '(0,1)'; UPDATE heap SET n = 2; CREATE TABLE b (id int PRIMARY KEY); INSERT INTO b VALUES (1)", 1},
    {"ALTER TABLE a RENAME TO c; ALTER TABLE b RENAME TO a; ALTER TABLE c RENAME TO b; INSERT INTO a VALUES (2)", 0},
    {"INSERT INTO a VALUES (3); DROP TABLE a; CREATE TABLE a (k text PRIMARY KEY); INSERT INTO a VALUES ('x')", 1},
    {"TRUNCATE heap; INSERT INTO heap VALUES (5)", 0},
    {"CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2); INSERT INTO p VALUES (2)", 0},
    {"DROP TABLE p2", 1},
    {"DROP TABLE a, b, p, heap", 0},
    {"CREATE TABLE z (id int PRIMARY KEY); INSERT INTO z VALUES (1)", 1},
});

TEST_CASE("a database stream follows migrations, also while it is down, and copies only the tables that it must") {
  for (const bool is_down : {false, true}) {
    SchemaTrial trial(is_down ? "migrated_down" : "migrated_live", kMigratedTables);
    trial.await_equal();
    for (const auto& [migration, copies] : kMigrations) {
      const std::string sql = migration;
      INFO(sql);
      trial.copies = 0;
      if (is_down) trial.restart_around(sql);
      else trial.run(sql);
      trial.await_equal();
      CHECK(trial.copies == copies);
    }
  }
}

TEST_CASE("a database stream continues if a partition is dropped while it inspects that partition") {
  SchemaTrial trial("dropping", kMigratedTables);
  trial.await_equal();
  trial.stop_and_run("CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2); INSERT INTO p VALUES (2)");
  resume_during(trial, "DROP TABLE dropping.p2");
  trial.run("INSERT INTO heap VALUES (7)");
  trial.await_equal();
}

TEST_CASE("a database stream resumes its copies between changes of keys, columns and rows with large values") {
  const Seeds seeds(1);
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    INFO("WEIR_SEED=", seed);
    std::mt19937_64 random(seed);
    SchemaTrial trial("resumed_" + std::to_string(seed), R"(
      CREATE TABLE t (k text PRIMARY KEY, n int, body text); ALTER TABLE t ALTER body SET STORAGE EXTERNAL;
      INSERT INTO t SELECT md5(n::text), n, repeat(n::text, CASE WHEN n % 3 = 0 THEN 2100 ELSE 1 END) FROM generate_series(1, 60) n;
      CREATE TABLE heap AS SELECT n % 5 AS n FROM generate_series(1, 40) n; ALTER TABLE heap REPLICA IDENTITY FULL)");
    const auto some = [&] { return " WHERE n % 20 = " + std::to_string(random() % 20) + "; "; };
    for (int round = 0; round < 8; ++round) {
      trial.await_records(1);
      trial.restart_around("UPDATE t SET n = n + 1" + some() + "UPDATE t SET k = md5(k)" + some() + "DELETE FROM t" + some() +
                           "UPDATE heap SET n = n + 1; ALTER TABLE t ADD c" + std::to_string(round) + " int DEFAULT 1");
    }
    trial.await_equal();
  }
}

TEST_CASE("a database stream has the same canonical values in a snapshot, a backfill and the log") {
  const std::string columns = "y bytea DEFAULT 'ab', t timestamptz(3) DEFAULT '2024-02-29 14:00+01', d price DEFAULT 1.5";
  SchemaTrial trial("typed",
                    "CREATE DOMAIN price AS numeric(6, 2); CREATE TABLE v (id int PRIMARY KEY, " + columns + "); INSERT INTO v VALUES (1)");
  trial.await_records(4);
  trial.run("ALTER TABLE v ADD z bytea DEFAULT 'cd'; INSERT INTO v VALUES (2)");
  trial.await_records(2);
  const ModelTable& table = trial.tables.at("typed.v");
  CHECK(table.line(table.rows.at(0)) == "1, ab, 2024-02-29 13:00:00, 1.50, cd");
  CHECK(table.line(table.rows.at(1)) == "2, ab, 2024-02-29 13:00:00, 1.50, cd");
  CHECK((table.definition.columns[3].type == databases::ColumnType{databases::TypeKind::Decimal, 6, 2, "numeric(6,2)"}));
}

TEST_CASE("a table without a replica identity is not published, so its writers continue") {
  SchemaTrial trial("keyless", "CREATE TABLE t AS SELECT 1 AS n");
  WEIR_CHECK_SAYS(trial.failure(), R"(run ALTER TABLE "keyless"."t" REPLICA IDENTITY FULL; or leave it out)");
  trial.run("UPDATE t SET n = 2; ALTER TABLE t ADD PRIMARY KEY (n)");
  trial.resume();
  trial.await_equal();
  trial.run("ALTER TABLE t DROP CONSTRAINT t_pkey");
  trial.run_until([] { return database().ask("SELECT FROM pg_publication_tables WHERE pubname = 'keyless'").empty(); });
  trial.run("UPDATE t SET n = 3; ALTER TABLE t ADD PRIMARY KEY (n)");
  trial.await_equal();
}

}  // namespace
}  // namespace weir::testing::capture
