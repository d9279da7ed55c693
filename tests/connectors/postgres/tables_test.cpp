// Writing, querying and looking up tables of a real server.
#include <doctest/doctest.h>

#include <weir/postgres/postgres.hpp>
#include <weir/weir.hpp>

#include "contract/failure_of.hpp"
#include "contract/relay.hpp"
#include "postgres/database.hpp"
#include "support/converted_record.hpp"
#include "support/task_harness.hpp"

using namespace weir;
using namespace weir::testing;

namespace {

using Lines = std::vector<std::string>;

struct Everything {
  bool flag = false;
  std::int16_t small = 0;
  std::uint64_t large = 0;
  double real = 0;
  std::optional<std::string> select;
  EventTime at;
  Duration took{0};
  std::vector<std::string> list;
  friend bool operator==(const Everything&, const Everything&) = default;
};
WEIR_RECORD(Everything, flag, small, large, real, select, at, took, list);

struct Total {
  std::string shop;
  std::int64_t sum = 0;
};
WEIR_RECORD(Total, shop, sum);

template <class Description>
Description here(Description description) {
  if (description.connection.empty()) description.connection = database().connection();
  description.password = database().password();
  return description;
}

template <class T>
void write(std::vector<T> records, const PostgresTable& table) {
  Pipeline pipeline("write");
  pipeline.source("records", collection(std::move(records))).sink("table", here(table));
  pipeline.run();
}

template <class T>
OperatorFactory reader(const PostgresQuery<T>& query) {
  return [query] { return std::make_unique<ReadSplits>(here(query).make()); };
}

template <class T>
std::vector<T> rest_of(TaskHarness& task) {
  for (task.run(); !task.finished();) task.await_wake();
  std::vector<T> rows;
  for (auto& row : task.take<T>()) rows.push_back(row.record);
  return rows;
}

template <class T>
std::vector<T> read(const PostgresQuery<T>& query) {
  TaskHarness task(reader(query), {.inputs = 0});
  return rest_of<T>(task);
}

/// Gives a shop's sum, or -1.
class Sums {
 public:
  explicit Sums(const PostgresLookup<Total>& lookup)
      : task_(operator_of<Total>([&](auto asked) {
          const auto combine = [](const Total&, const Total* row) { return row != nullptr ? *row : Total{"", -1}; };
          return asked.template async<Total>("sum", here(lookup).join(&Total::shop, combine));
        })) {}

  void ask(const std::string& shop) { task_.push<Total>({{{shop, 0}, 0}}); }
  std::int64_t answer() {
    for (;; task_.await_wake()) {
      if (const auto rows = task_.take<Total>(); !rows.empty()) return rows[0].record.sum;
    }
  }
  std::int64_t operator()(const std::string& shop) { return ask(shop), answer(); }

 private:
  TaskHarness task_;
};

}  // namespace

TEST_CASE("values of every kind come back as they were written, and names stay names") {
  const std::string table = R"("a b"."x""; DROP TABLE y; --'\")";
  database().ask(
      "CREATE SCHEMA \"a b\"; CREATE TABLE " + table +
      " (list jsonb, flag boolean, small smallint, large numeric(22,2), real float8, \"select\" text, at timestamptz, took bigint)");
  const std::vector<Everything> rows{
      {true, -7, UINT64_MAX, 0.1, "\\.\r\n\t'ü", EventTime{1'700'000'000'120}, Duration(1'500), {"a\"\\", ""}},
      {false, 1, 0, -std::numeric_limits<double>::infinity(), std::nullopt, EventTime::min(), {}, {}},
      {false, 2, 0, 1e300, "", EventTime{-1}, {}, {}}};
  write(rows, {.table = R"(a b.x"; DROP TABLE y; --'\)"});
  CHECK(database().ask("SELECT at, took, list->>0 FROM " + table + " WHERE flag") == Lines{"2023-11-14 22:13:20.12+00|1500|a\"\\"});
  database().ask("UPDATE " + table + " SET at = at + '7 microseconds' WHERE flag");
  CHECK((read<Everything>({.query = "SELECT * FROM " + table + " ORDER BY small;\n"}) == rows));
}

TEST_CASE("with a key the last record of each key holds, and changes delete rows") {
  database().ask(
      "CREATE TABLE totals (shop text PRIMARY KEY, sum bigint NOT NULL, note text DEFAULT 'new');"
      "INSERT INTO totals VALUES ('a', 0, 'old')");
  const PostgresTable table{.table = "totals", .key = {"shop"}};
  write<Total>({{"a", 1}, {"b", 2}, {"a", 3}, {std::string("z\0ü\xff", 5), 4}}, table);
  CHECK(database().ask("TABLE totals ORDER BY 1") == Lines{"a|3|old", "b|2|new", "z\uFFFDü\uFFFD|4|new"});
  using C = Change<Total>;
  write<C>({C::remove({"a", 3}), C::remove({"b", 2}), C::insert({"b", 5}), C::update({"b", 5}, {"b", 6}), C::insert({"c", 1}),
            C::remove({"c", 1})},
           table);
  CHECK(database().ask("SELECT shop, sum FROM totals WHERE shop < 'z'") == Lines{"b|6"});
}

TEST_CASE("a table that does not fit is refused with the reason") {
  database().ask("CREATE TABLE sumless (shop text); CREATE TABLE strict (shop text, sum bigint CHECK (sum > 0))");
  const std::string server = "PostgreSQL at 127.0.0.1:" + std::to_string(database().port());
  const auto said = [](const PostgresTable& table) { return failure_of([&] { write<Total>({{"a", 0}}, table); }); };
  CHECK(said({.table = "sumless"}) == server + ": column \"sum\" of relation \"sumless\" does not exist");
  CHECK(said({.table = "strict", .key = {"shop"}}).starts_with(server + ": there is no unique"));
  CHECK(said({.table = "strict"}).starts_with(server + ": column 'sum': new row for relation \"strict\" violates check constraint"));
  CHECK(said({.table = "strict"}).find(R"(Failing row contains (a, 0); the row: '{"shop":"a","sum":"0"}')") != std::string::npos);
  CHECK(said({.table = "strict", .key = {"id"}}) == "the records have no field 'id'; they have shop, sum");
  CHECK(said({.connection = database().connection() + " password=x"}).starts_with("PostgreSQL: .connection has a password"));
  CHECK(failure_of([] { write<Change<Total>>({}, {.table = "strict"}); }).ends_with("set .key"));
}

TEST_CASE("a row that does not fit its record is a bad row") {
  const std::string query = "SELECT * FROM (VALUES ('a', 1), ('b', 2.5), (NULL, 3)) t (shop, sum)";
  CHECK(failure_of([&] { read<Total>({.query = query}); }) == "query:2: column 'sum' does not fit its field (int64): '2.5'");
  CHECK(read<Total>({.query = query, .errors = {BadRows::Skip}}).size() == 1);
}

TEST_CASE("bytes that are not UTF-8 in a database without an encoding make a bad row") {
  database().ask("CREATE DATABASE raw ENCODING 'SQL_ASCII' LOCALE 'C' TEMPLATE template0");
  PostgresQuery<Total> query{.connection = database().connection() + " dbname=raw",
                             .query = R"(SELECT * FROM (VALUES (E'caf\xe9', 1), ('café', 2)) t (shop, sum))"};
  CHECK(failure_of([&] { read<Total>(query); }).starts_with("query:1: column 'shop' is not UTF-8"));
  query.errors = {BadRows::Skip};
  CHECK(read<Total>(query).at(0).shop == "café");
}

TEST_CASE("an interrupted query goes on behind the rows it has read, unless they have changed") {
  database().ask("CREATE TABLE many AS SELECT repeat('x', 1000) shop, generate_series(0, 19999) sum");
  Relay relay(database().port());
  const auto make = reader<Total>({.connection = Database::connection_to(relay.port()), .query = "TABLE many ORDER BY sum"});
  TaskHarness first(make, {.inputs = 0, .batch_records = 10});
  std::size_t before = 0;
  for (; before == 0; before = first.take<Total>().size()) {
    first.task().on_wake();
    first.step(3);
  }
  const Snapshot stored = first.snapshot();
  relay.cut();
  const auto check_rest = [](TaskHarness& task) {
    const auto rows = rest_of<Total>(task);
    REQUIRE(rows.size() < 20'000);
    for (std::int64_t next = 20'000 - std::ssize(rows); const Total& row : rows) REQUIRE(row.sum == next++);
    return rows.size();
  };
  TaskHarness second(make, {.inputs = 0}, {&stored});
  CHECK(before + check_rest(first) == 20'000);
  CHECK(before + check_rest(second) == 20'000);

  database().ask("DELETE FROM many WHERE sum = 0");
  const std::string failure = failure_of([&] {
    TaskHarness third(make, {.inputs = 0}, {&stored});
    rest_of<Total>(third);
  });
  CHECK_MESSAGE(failure.find("now begins with other rows") != std::string::npos, failure);
}

TEST_CASE("a lookup keeps the rows that were used last, and waits for a server that is away") {
  database().ask("CREATE TABLE shops (shop varchar(4), sum bigint); INSERT INTO shops VALUES ('it''s', 1), ('b', 2), ('c', 3), ('c', 4)");
  Relay relay(database().port());
  Sums sums({.connection = Database::connection_to(relay.port()), .table = "shops", .key = "shop", .cache_rows = 2, .cache_for = 24h});
  Sums fresh({.table = "shops", .key = "shop", .cache_for = 0s});
  CHECK(sums("it's") == 1);
  CHECK(sums("b") == 2);
  CHECK(fresh("b") == 2);
  database().ask("UPDATE shops SET sum = 10 * sum");
  CHECK(fresh("b") == 20);
  CHECK(sums("it's") == 1);
  CHECK(sums("it's\\'); --") == -1);
  relay.close();
  CHECK(sums("it's") == 1);
  CHECK(sums("it's\\'); --") == -1);
  sums.ask("b");
  relay.open();
  CHECK(sums.answer() == 20);
  CHECK_THROWS_WITH(sums("c"), doctest::Contains("table 'shops', key 'c': several rows have this key"));
  CHECK_THROWS_WITH(Sums({.table = "shops", .key = "id"})("a"), doctest::Contains("'shops' has no column 'id'"));
}

TEST_CASE("converted fields are keys and values in PostgreSQL, and do not accept NULL") {
  database().ask(
      "CREATE TABLE holdings (isin text, parent text, hedge text, peers text[], bounds float8[], at timestamptz, day date, "
      "PRIMARY KEY (isin, parent))");
  write<Change<Holding>>({{{}, holding("A")}, {{}, holding("B")}, {holding("A"), holding("C")}},
                         {.table = "holdings", .key = {"isin", "parent"}});
  const PostgresQuery<Holding> query{.query = "SELECT * FROM holdings ORDER BY isin"};
  CHECK((read(query) == std::vector{holding("B"), holding("C")}));
  database().ask("UPDATE holdings SET peers = '{X,NULL}'");
  CHECK_THROWS_WITH(read(query), doctest::Contains("an element is NULL"));
}
