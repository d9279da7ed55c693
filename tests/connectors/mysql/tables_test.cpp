// The C++ API and the sink's transactions, against a real server.
#include <future>

#include <doctest/doctest.h>

#include <weir/connectors/database_session.hpp>
#include <weir/mysql/mysql.hpp>
#include <weir/weir.hpp>

#include "mysql/test_server.hpp"
#include "support/converted_record.hpp"

namespace weir::testing::mysql_tables {

using Lines = std::vector<std::string>;

enum class Size : std::uint8_t { Small, Large };
WEIR_ENUM(Size, Small, Large);

struct Item {
  std::uint64_t id = 0;
  Size word = Size::Small;
  Size code = Size::Small;
  Duration took{0};
  std::optional<EventTime> at = {};
  friend bool operator==(const Item&, const Item&) = default;
};
WEIR_RECORD(Item, id, word, code, took, at);

struct Reply {
  std::promise<Item>* result;
  void operator()(const Item& item) const { result->set_value(item); }
  void fail(const std::string& message) const { result->set_exception(std::make_exception_ptr(Failure(message))); }
};

TEST_CASE("changes are written to MySQL, and queried and looked up again") {
  const MySqlServer server = test_mysql().server();
  test_mysql().ask(
      "CREATE TABLE sized (id bigint unsigned PRIMARY KEY, word enum('Small', 'Large'), code int, took time(3), at timestamp(3) NULL)");
  const Item large{UINT64_MAX, Size::Large, Size::Large, Duration(-90'000'005), EventTime{1'700'000'000'123}};
  const std::vector<Change<Item>> changes{{{}, Item{0}}, {{}, Item{1}}, {{}, Item{2}}, {Item{1}, large}, {Item{2}, {}}};
  Pipeline writing("write");
  writing.source("changes", collection(changes)).sink("table", MySqlTable{.server = server, .table = "sized", .key = {"id"}});
  writing.run();
  CHECK(test_mysql().ask("SELECT * FROM sized") ==
        Lines{"0|Small|0|00:00:00.000|NULL", "18446744073709551615|Large|1|-25:00:00.005|2023-11-14 22:13:20.123"});

  Pipeline reading("read");
  const auto read =
      collect(reading.source("items", MySqlQuery<Item>{.server = server, .query = "SELECT 7, sized.* FROM sized ORDER BY id DESC;"}));
  reading.run();
  CHECK(read.records() == std::vector{large, Item{}});

  std::promise<Item> found;
  auto call = MySqlLookup<Item>{.server = server, .table = "sized", .key_columns = {"word", "took"}}.join(
      [](const Item& item) { return std::tuple(item.word, item.took); }, [](const Item&, const Item* row) { return row ? *row : Item{}; });
  call(large, Reply{&found});
  CHECK(found.get_future().get() == large);
}

TEST_CASE("converted fields are keys and values in MySQL") {
  const MySqlServer server = test_mysql().server();
  test_mysql().ask(
      "CREATE TABLE holdings (isin char(12), parent char(12), hedge text, peers json, bounds json, at datetime, day date, "
      "PRIMARY KEY (isin, parent))");
  const std::vector<Change<Holding>> changes{{{}, holding("A")}, {{}, holding("B")}, {holding("A"), holding("C")}};
  Pipeline writing("write");
  writing.source("changes", collection(changes))
      .sink("table", MySqlTable{.server = server, .table = "holdings", .key = {"isin", "parent"}});
  writing.run();
  Pipeline reading("read");
  const auto read = collect(reading.source("rows", MySqlQuery<Holding>{.server = server, .query = "SELECT * FROM holdings ORDER BY isin"}));
  reading.run();
  CHECK((read.records() == std::vector{holding("B"), holding("C")}));
}

/// Two sinks in one session, of which the first refers to the second by a foreign key.
struct Group {
  Group() {
    test_mysql().ask(
        "DROP TABLE IF EXISTS child, parent, weir_markers; "
        "CREATE TABLE parent (id bigint PRIMARY KEY, word text, code int, took int, at datetime); CREATE TABLE child LIKE parent; "
        "ALTER TABLE child ADD FOREIGN KEY (id) REFERENCES parent (id)");
    child = staging("child").connect({stop, "child", {}});
    parent = staging("parent").connect({stop, "parent", {}, child->session()});
  }
  static StagingOptions staging(const std::string& table) {
    return MySqlTable{.server = test_mysql().server(), .table = table}.staging_of_rows(value_type<Item>());
  }
  void publish(Publisher& publisher) const {
    const Item item{1};
    Parcel parcel{&publisher == child.get() ? "a" : "b", 0, 1, "", staging("child").layout};
    staging("child").encode(parcel.rows, &item);
    CHECK(publisher.publish(parcel) == 1);
  }
  static Lines visible() { return test_mysql().ask("SELECT id FROM child UNION ALL SELECT id FROM parent"); }

  StopSignal stop;
  std::unique_ptr<Publisher> child;
  std::unique_ptr<Publisher> parent;
};

TEST_CASE_FIXTURE(Group, "MySQL sinks in one session commit together and once, also after a deadlock") {
  // The rival has changed more rows, so the server rolls back the sinks.
  mysql::Connection rival(test_mysql().server(), stop);
  rival.run("BEGIN");
  for (int id = 1; id < 50; ++id) rival.run("INSERT INTO parent (id) VALUES (" + std::to_string(id) + ")");
  std::future<void> blocked;
  int calls = 0;
  child->session()->transact([&](Publisher& publisher) {
    if (++calls == 2) blocked = std::async(std::launch::async, [&] { rival.run("DELETE FROM child; ROLLBACK"); });
    publish(publisher);
    CHECK(visible().empty());
  });
  blocked.get();
  CHECK(calls >= 4);
  child->session()->transact([&](Publisher& publisher) { publish(publisher); });
  CHECK(visible() == Lines{"1", "1"});
}

TEST_CASE_FIXTURE(Group, "a MySQL session spills more than fits into one statement") {
  DatabaseSession& session = *child->session();
  std::string bytes(6 << 20, '\0');
  for (std::size_t i = 0; i < bytes.size(); ++i) bytes[i] = static_cast<char>(i % 251);
  CHECK(!session.read_spilled({"a", 0, 1}));
  CHECK(session.spill({"a", 0, 1}, bytes));
  CHECK(session.spill({"a", 1, 2}, "kept"));
  CHECK(session.spill({"a", 1, 2}, "kept"));
  CHECK((session.read_spilled({"a", 0, 1}) == bytes));
  session.drop_spilled({"a", 0, 1});
  CHECK(!session.read_spilled({"a", 0, 1}));
  CHECK(session.read_spilled({"a", 1, 2}) == "kept");
}

TEST_CASE("a MySQL connection sends no local file, and its waits end with a timeout or a signal") {
  StopSignal stop;
  mysql::Connection first(test_mysql().server(), stop);
  mysql::Connection second(test_mysql().server(), stop);
  first.run("SET GLOBAL local_infile = 1; CREATE TEMPORARY TABLE loaded (line text)");
  const std::string file = source_dir() + "/LICENSE";
  CHECK_THROWS_AS(first.run("LOAD DATA LOCAL INFILE " + mysql::quote_text(file) + " INTO TABLE loaded"), mysql::ServerError);
  first.expect_answers_within(Duration(10));
  CHECK_THROWS_WITH(first.run("DO SLEEP(600)"), doctest::Contains("it does not answer"));
  stop.raise();
  CHECK_THROWS_WITH(second.run("DO SLEEP(600)"), doctest::Contains("the task is stopping"));
}

}  // namespace weir::testing::mysql_tables
