// The C++ API of change data capture. tests/connectors/mysql/mysql_cdc_test.py covers the capture itself.
#include <doctest/doctest.h>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/mysql/mysql_changes.hpp>
#include <weir/mysql/mysql_database_changes.hpp>
#include <weir/operators/changelog.hpp>
#include <weir/record/logical_value.hpp>

#include "contract/contract.hpp"
#include "contract/driven.hpp"
#include "mysql/test_server.hpp"

namespace weir::testing {
namespace {

class CapturedMySql final : public ContractServer {
 public:
  Relay& relay() override { return relay_; }
  void kill() override { test_mysql().kill(); }
  void start() override { test_mysql().start(); }
  void create(const std::string& place) override {
    test_mysql().ask("CREATE TABLE " + place + " (arrival SERIAL PRIMARY KEY, n BIGINT, `key` BIGINT, text LONGTEXT)");
  }
  void put(const std::string& place, const std::vector<ContractRow>& rows) override {
    const auto values = [](const ContractRow& row) {
      return std::to_string(row.n) + "," + std::to_string(row.key) + "," + mysql::quote_text(row.text);
    };
    test_mysql().ask("INSERT INTO " + place + " (n, `key`, text) VALUES (" + joined(mapped(rows, values), "),(") + ")");
  }
  std::vector<ContractRow> get(const std::string& /*place*/) override { return {}; }
  bool put_bad_row(const std::string& place) override {
    test_mysql().ask("INSERT INTO " + place + " VALUES ()");
    return true;
  }
  bool replace(const std::string& place) override {
    test_mysql().ask("DROP TABLE " + place);
    create(place);
    return true;
  }

 private:
  Relay relay_{test_mysql().port()};
};

TEST_CASE("MySQL's change capture keeps the contract") {
  CapturedMySql server;
  check_source_contract(server,
                        {.job = "mysql_cdc_contract", .password = TestMySql::kPassword, .keeps_order = true, .can_start_now = true});
}

TEST_CASE("a changed key is a delete and an insert, and TRUNCATE fails a stream of changes") {
  test_mysql().ask("CREATE TABLE typed (n INT PRIMARY KEY, `key` BIT(9), text TEXT); INSERT INTO typed VALUES (1, 257, 'a')");
  DrivenSource source(MySqlChanges<ContractRow>{.server = test_mysql().server(), .table = "typed"});
  CHECK(source.read(1).at(0).after->key == 257);
  test_mysql().ask("UPDATE typed SET text = 'b'; UPDATE typed SET n = 2; TRUNCATE typed");
  const auto sides = [](const Change<ContractRow>& change) {
    return (change.before ? change.before->text : "") + ">" + (change.after ? change.after->text : "");
  };
  CHECK(joined(mapped(source.read(3), sides), " ") == "a>b b> >b");
  WEIR_CHECK_REFUSED("MySqlUnlogged::Warn", source.read());
}

std::string summary_of(const DatabaseChange& change) {
  std::string text = std::string(*symbol_of(value_type<DatabaseAction>(), &change.action)) + " " + std::string(change.table.view());
  if (change.action == DatabaseAction::Rename) text.append(" ").append(change.definition().name);
  if (change.action == DatabaseAction::Define) {
    const databases::TableDefinition table = change.definition();
    for (const auto& column : table.columns)
      text.append(" ").append(column.name).append(std::to_string(column.id)).append(column.backfill ? "=" + *column.backfill : "");
  }
  for (const auto& value : databases::unpack(change.is_row() ? change.after.view() : "")) text.append(" ").append(value.text);
  return text;
}

MySqlDatabaseChanges new_database(const std::string& name) {
  test_mysql().ask("CREATE DATABASE " + name);
  MySqlDatabaseChanges changes{test_mysql().server(), [](std::string_view, std::string_view table) { return table != "hidden"; }};
  changes.server.database = name;
  return changes;
}

TEST_CASE("the stream of a database has its schema changes in order") {
  const MySqlDatabaseChanges changes = new_database("whole");
  test_mysql().ask("CREATE TABLE whole.t (a INT PRIMARY KEY); INSERT INTO whole.t VALUES (1)");
  Stored stored;
  const auto expect = [&](const std::string& statements, const std::string& wanted) {
    test_mysql().ask("USE whole; " + statements + "; USE shop");
    DrivenSource source(changes, stored);
    CHECK(joined(mapped(source.read(1 + std::ranges::count(wanted, ';')), summary_of), "; ") == wanted);
    stored = source.snapshot();
  };
  expect("DO 0", "Define t a1; CopyBegin t; Read t 1; CopyEnd t");
  expect("ALTER TABLE t ADD b DECIMAL(4, 2) DEFAULT -1.5 FIRST, ADD c INT NOT NULL", "Define t b2=-1.50 a1 c3=0");
  expect("ALTER TABLE t DROP b, DROP c, CHANGE a d BIGINT; UPDATE t SET d = 2", "Define t d1; Update t 2");
  expect("ALTER TABLE t ADD e INT DEFAULT (d + 1)", "Define t d1 e4; CopyBegin t; Read t 2 3; CopyEnd t");
  expect("CREATE TABLE u SELECT d FROM t; TRUNCATE u; RENAME TABLE u TO v; DROP TABLE v",
         "Define u d1; Insert u 2; Truncate u; Rename u v; Define v d1; Drop v");
  expect("RENAME TABLE t TO hidden, hidden TO w", "Drop t; Define w d1 e4; CopyBegin w; Read w 2 3; CopyEnd w");
  expect("SET binlog_format = STATEMENT; DELETE FROM w; SET binlog_format = ROW", "CopyBegin w; CopyEnd w");
}

TEST_CASE("a definition from the log equals the one from the catalog") {
  const MySqlDatabaseChanges changes = new_database("defined");
  test_mysql().ask("CREATE TABLE defined.z (id INT PRIMARY KEY)");
  DrivenSource source(changes);
  source.read(3);
  test_mysql().ask(R"(CREATE TABLE defined.t (a SERIAL, b BOOL, c INTEGER(4) KEY, d NUMERIC, e FLOAT(30), f DOUBLE PRECISION(7, 2), g BIT,
      h NATIONAL CHAR, i CHARACTER VARYING(3) BINARY, j VARCHAR(3) CHARSET binary, k TEXT(300), l BLOB(70000), m LONG VARBINARY, n JSON,
      o ENUM("x ", 'y''z') COLLATE utf8_bin NOT NULL, p TIME(2), q YEAR, r GEOMETRYCOLLECTION, s TINYTEXT ASCII, u INT UNIQUE KEY,
      CONSTRAINT FOREIGN KEY (u) REFERENCES z (id) ON DELETE SET NULL ON UPDATE CASCADE) CHARSET latin2)");
  for (const char* next : {"ALTER TABLE defined.t DROP n, DROP o, CONVERT TO CHARSET utf8mb4",
                           "ALTER TABLE defined.t DROP FOREIGN KEY t_ibfk_1, DROP b", "DO 0"}) {
    const databases::TableDefinition logged = source.read(1).at(0).definition();
    databases::TableDefinition current = DrivenSource(changes).read(1).at(0).definition();
    for (std::size_t index = 0; index < current.columns.size(); ++index) {
      const databases::ColumnDefinition& column = logged.columns.at(index);
      current.columns[index].id = column.id;
      CHECK_MESSAGE((current.columns[index] == column), column.name, " ", column.type.native, " ", column.type.collation);
    }
    CHECK((logged == current));
    test_mysql().ask(next);
  }
}

}  // namespace
}  // namespace weir::testing
