// Records on their way through SQL and back: types, time, changes, functions and mistakes.
#include <random>
#include <set>
#include <unordered_map>
#include <unordered_set>

#include <doctest/doctest.h>

#include <weir/bridge/sql.hpp>
#include <weir/embedding/embedding.hpp>
#include <weir/testing/harness.hpp>

#include "support/temporary_directory.hpp"

using namespace weir;

namespace {

enum class Side : std::uint8_t { Buy, Sell };
WEIR_ENUM(Side, Buy, Sell);

struct Sale {
  std::string shop;
  std::int64_t qty = 0;
  auto operator<=>(const Sale&) const = default;
};
WEIR_RECORD(Sale, shop, qty);

struct Everything {
  bool flag = false;
  std::int8_t tiny = 0;
  std::uint32_t word = 0;
  std::uint64_t hash = 0;
  float real = 0;
  Text text;
  Side side = Side::Buy;
  Decimal<10, 2> price;
  Decimal<30, 4> total;
  Date day;
  TimeOfDay hour;
  EventTime at;
  std::chrono::system_clock::time_point instant;
  Duration length{0};
  std::vector<std::uint8_t> bytes;
  std::optional<Sale> sale;
  std::map<std::string, std::set<int>> sets;
  std::vector<std::pair<bool, std::optional<double>>> pairs;
  bool operator==(const Everything&) const = default;
};
WEIR_RECORD(Everything, flag, tiny, word, hash, real, text, side, price, total, day, hour, at, instant, length, bytes, sale, sets, pairs);

/// Has neither retract() nor merge().
struct DistinctValues {
  std::set<std::int64_t> seen;
  void add(std::int64_t value) { seen.insert(value); }
  std::int64_t result() const { return std::ssize(seen); }
};
WEIR_RECORD(DistinctValues, seen);

std::vector<Sale> result_of(const std::string& select, const SqlQueryOptions& options = {}) {
  Pipeline pipeline("query");
  Sql sql(pipeline);
  sql.table("sales", pipeline.source("sales", collection<Sale>({{"a", 1}, {"b", 2}})));
  sql.scalar("twice", [](int number) { return number == 13 ? throw std::range_error("unlucky") : 2 * number; });
  sql.table_function("copies", [](const Sale& sale) { return std::vector(static_cast<std::size_t>(sale.qty), sale); });
  const auto rows = collect(sql.query<Sale>("q", select, options));
  pipeline.run({.parallelism = 3});
  std::vector<Sale> sorted = rows.records();
  std::ranges::sort(sorted);
  return sorted;
}

}  // namespace

TEST_CASE("every type returns from SQL unchanged") {
  const Everything full{true,
                        -128,
                        UINT32_MAX,
                        UINT64_MAX,
                        0.5,
                        "Zürich, at some length",
                        Side::Sell,
                        Decimal<10, 2>("-4.90"),
                        Decimal<30, 4>("1e20"),
                        Date{-1},
                        TimeOfDay{5'000'000},
                        EventTime{-5},
                        std::chrono::system_clock::time_point(-7ns),
                        90s,
                        {0, 255},
                        Sale{"a", 1},
                        {{"x", {1, 2}}, {"y", {}}},
                        {{true, {}}, {false, 2.5}}};
  Harness job;
  const auto input = job.input<Everything>();
  Sql sql(input.graph());
  sql.table("t", input);
  const auto all = job.output(sql.query<Everything>("all", "SELECT * FROM t"));
  const auto texts = job.output(sql.query<std::string>("texts", "SELECT CONCAT_WS(' ', side, CAST(hash AS STRING), sale.shop) FROM t;"));
  input.push(full);
  input.push({});
  CHECK((all.take() == std::vector{full, Everything()}));
  CHECK(texts.take() == std::vector<std::string>{"Sell 18446744073709551615 a", "Buy 0"});
}

TEST_CASE("watermarks pass into SQL and out again") {
  Harness job(3);
  const auto sales = job.input<Sale>();
  Sql sql(sales.graph());
  sql.table("sales", sales, {.event_time = "ts"});
  const auto seconds =
      sql.query<Sale>("seconds",
                      "SELECT SUM(qty) AS qty, shop, window_time FROM TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '1' SECOND) "
                      "GROUP BY shop, window_start, window_end, window_time",
                      {.event_time = "window_time"});
  const auto sums = job.output(seconds);
  const auto minutes = job.output(seconds.key_by(&Sale::shop).window(tumbling(1min)).count("minutes"));
  for (const std::int64_t ms : {0, 999, 1000}) sales.push({"a", 2}, EventTime{ms});
  job.advance_watermark(EventTime{998});
  CHECK(sums.take().empty());
  job.advance_watermark(EventTime{999});
  CHECK((sums.take_timed() == std::vector{std::pair(Sale{"a", 4}, EventTime{999})}));
  job.restore(job.snapshot(), 2);
  job.advance_watermark(EventTime{59'999});
  CHECK(minutes.take().at(0).value == 2);
  CHECK_THROWS_WITH(sql.query<Sale>("timeless", "SELECT * FROM sales").key_by(&Sale::shop).window(tumbling(1min)).count("c"),
                    doctest::Contains("requires event time"));
}

TEST_CASE("random changes give the rows of a reference, through two queries and restores") {
  Harness job(2);
  const auto changes = job.input<Change<Sale>>();
  Sql sql(changes.graph());
  sql.aggregate<DistinctValues>("kinds");
  sql.table("stock", changes, {.primary_key = {"shop"}});
  const auto groups =
      sql.query<Change<Sale>>("by letter", "SELECT LEFT(shop, 1) AS shop, kinds(qty) AS qty FROM stock GROUP BY LEFT(shop, 1)");
  sql.table("letters", groups);
  const auto total = sql.query<Change<Sale>>("total", "SELECT 'all' AS shop, SUM(qty) AS qty FROM letters");
  const std::array outputs{job.output(groups), job.output(total)};
  std::map<std::string, Sale> stock;
  std::multiset<Sale> result;
  std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed): tests are replayable
  for (std::uint32_t step = 1; step <= 400; ++step) {
    const Sale sale{std::to_string(10 + random() % 40), static_cast<std::int64_t>(random() % 6)};
    Change<Sale> change;
    if (const auto old = stock.extract(sale.shop)) change.before = old.mapped();
    if (!change.before || step < 20 || random() % 3 != 0) change.after = stock[sale.shop] = sale;
    changes.push(change);
    for (const auto& output : outputs) {
      for (const Change<Sale>& one : output.take()) {
        if (one.before) REQUIRE(!result.extract(*one.before).empty());
        if (one.after) result.insert(*one.after);
      }
    }
    std::map<std::string, DistinctValues> kinds;
    for (const auto& [shop, held] : stock) kinds[shop.substr(0, 1)].add(held.qty);
    Sale sum{"all", 0};
    std::multiset<Sale> expected;
    for (const auto& [letter, values] : kinds) sum.qty += expected.insert({letter, values.result()})->qty;
    expected.insert(sum);
    REQUIRE((result == expected));
    if (step % 100 == 0) job.restore(job.snapshot(), 1 + step / 100);
  }
}

TEST_CASE("the changes of a table with a primary key need no old rows") {
  Pipeline pipeline("upserts");
  Sql sql(pipeline);
  std::vector<Change<Sale>> changes(4);
  changes[0].after = {"a", 1};
  changes[1].after = {"a", 20};
  changes[2].after = {"b", 300};
  changes[3].before = {"b", 0};
  sql.table("stock", pipeline.source("changes", collection(changes)), {.primary_key = {"shop"}});
  sql.scalar("or_all", [](std::optional<std::string_view> shop) { return shop.value_or("all"); });
  const auto sums = collect(sql.query<Change<Sale>>("sum", "SELECT or_all(NULL) AS shop, SUM(qty) AS qty FROM stock"));
  pipeline.run();
  CHECK((sums.records().back().after == Sale{"all", 20}));
}

TEST_CASE("equal hash tables are equal in SQL") {
  using Tables = std::tuple<std::unordered_set<std::string>, std::unordered_map<int, int>, std::unordered_multimap<int, int>>;
  Pipeline pipeline("sets");
  Sql sql(pipeline);
  const std::vector<Tables> rows{{{"a", "b", "c"}, {{1, 1}, {2, 2}}, {{1, 1}, {1, 2}}},
                                 {{"c", "b", "a"}, {{2, 2}, {1, 1}}, {{1, 2}, {1, 1}}}};
  sql.table("sets", pipeline.source("rows", collection(rows)));
  const auto pairs = collect(
      sql.query<Tables>("pairs", "SELECT x.* FROM sets x, sets y WHERE x.f0 = y.f0 AND MAP_KEYS(x.f1) = MAP_KEYS(y.f1) AND x.f2 = y.f2"));
  pipeline.run();
  CHECK((pairs.records() == std::vector(4, rows[0])));
}

TEST_CASE("functions skip NULL and the rows that CASE excludes") {
  CHECK((result_of("SELECT shop, COALESCE(twice(CAST(NULLIF(qty, 1) AS INT)), twice(NULL), -1) AS qty FROM sales") ==
         std::vector<Sale>{{"a", -1}, {"b", 4}}));
  CHECK((result_of("SELECT shop, CASE WHEN qty > 5 THEN twice(13) ELSE 0 END AS qty FROM sales") == std::vector<Sale>{{"a", 0}, {"b", 0}}));
  CHECK((result_of("SELECT c.* FROM sales s, LATERAL TABLE(copies(CAST(ROW(s.shop, s.qty) AS ROW<shop STRING, qty BIGINT>))) AS c") ==
         std::vector<Sale>{{"a", 1}, {"b", 2}, {"b", 2}}));
  CHECK(result_of("SELECT * FROM sales LIMIT 1").size() == 1);
  CHECK(result_of("SELECT a.shop, b.qty FROM sales a, sales b").size() == 4);
}

TEST_CASE("a mistake is reported with the name of its field") {
  using doctest::Contains;
  CHECK_THROWS_WITH(result_of("SELECT shop, qty AS quantity FROM sales"),
                    "query 'q': field 'qty' has no column of that name; the columns are shop, quantity");
  CHECK_THROWS_WITH(result_of("SELECT shop, qty * 0.5 AS qty FROM sales"), Contains("field 'qty' is BIGINT, which cannot hold DECIMAL"));
  CHECK_THROWS_WITH(result_of("SELECT shop, NULLIF(qty, 1) AS qty FROM sales"), Contains("field 'qty' cannot hold NULL"));
  CHECK_THROWS_WITH(result_of("SELECT shop, SUM(qty) AS qty FROM sales GROUP BY shop"), Contains("query<weir::Change<T>>"));
  CHECK_THROWS_WITH(result_of("SELECT 'a' AS shop, 1 AS qty"), Contains("no statement reads the table 'sales'"));
  CHECK_THROWS_WITH(result_of("SELECT shop, qtx FROM sales"), Contains("qtx"));
  CHECK_THROWS_WITH(result_of("SELECT * FROM sales", {.event_time = "qty"}), Contains("'qty' is not an event-time attribute"));
  CHECK_THROWS_WITH(result_of("SELECT shop, twice(qty) AS qty FROM sales"), Contains("parameter '1' is INT, which cannot hold BIGINT"));
  CHECK_THROWS_WITH(result_of("SELECT shop, twice(13) AS qty FROM sales"),
                    Contains("the function twice failed: std::range_error: unlucky"));
}

TEST_CASE("edited SQL keeps its state only with consent, in an upgrade and in a new start") {
  const testing::TemporaryDirectory state;
  const Inlet<Sale> sales;
  std::int64_t newest = 0;
  const auto with_bound = [&](const std::string& bound) -> BuildPipeline {
    return [&, bound](Pipeline& pipeline, const Options&) {
      Sql sql(pipeline);
      sql.table("sales", pipeline.source("inlet", sales));
      sql.query<Change<Sale>>("sums", "SELECT shop, SUM(qty) AS qty FROM sales WHERE qty > " + bound + " GROUP BY shop")
          .sink("out", Callback([&](const Change<Sale>& change) { newest = change.row().qty; }));
    };
  };
  const std::string name = "sums/group by sales.shop";
  const auto start = [&](const std::string& bound, const std::vector<std::string>& arguments) {
    return Admin::start("edits", with_bound(bound),
                        {.state_dir = state.path(), .on_warning = [](const std::string&) {}, .arguments = arguments});
  };
  auto job = start("0", {});
  sales.await_durable(sales.push({"a", 1}));
  CHECK(job->upgrade(with_bound("0 /* the same */"), {}).status == "done");
  CHECK_THROWS_WITH(job->upgrade(with_bound("5"), {}), doctest::Contains(name.c_str()));
  CHECK(job->upgrade(with_bound("5"), {.accept = std::vector{name}}).status == "done");
  job.reset();
  CHECK_THROWS_WITH(start("7", {}), doctest::Contains(name.c_str()));
  job = start("7", {"--accept", name});
  sales.push_all(std::vector<Sale>{{"a", 7}, {"a", 8}});
  job->stop();
  CHECK(newest == 9);
}
