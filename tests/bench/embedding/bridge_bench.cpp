// Nexmark queries in pure SQL, across the bridge and with a C++ function, in turns. Bids come from JSON lines or from the generator.
// usage: bridge_bench DIRECTORY [ROUNDS]
//
// The generator is the worst case for the bridge: it produces rows, so the bids cross an extra time. An existing DIRECTORY/bids is used as
// it is. FlinkBridge.java runs the same jobs on Flink from that directory, and prints the same checksums:
//
//   mvn --quiet --file tests/bench/flink-sql/pom.xml -Dbuild="$PWD/build/peers/flink-sql" package
//   export CLASSPATH='build/peers/flink-sql/flink-sql.jar:build/peers/flink-sql/lib/*:build/peers/bridge'
//   javac -proc:none -d build/peers/bridge tests/bench/embedding/FlinkBridge.java && java FlinkBridge DIRECTORY 7
#include <cstdio>

#include <weir/bridge/sql.hpp>
#include <weir/weir.hpp>

struct Bid {
  std::int64_t auction = 0;
  std::int64_t bidder = 0;
  std::int64_t price = 0;
  weir::EventTime ts;
  weir::Text extra;
};
WEIR_RECORD(Bid, auction, bidder, price, ts, extra);

namespace {

constexpr const char* kGenerated = R"(
  CREATE TABLE events (event_type INT, person ROW<id BIGINT>, auction ROW<id BIGINT>,
    bid ROW<auction BIGINT, bidder BIGINT, price BIGINT, `dateTime` TIMESTAMP(3), extra STRING>,
    ts AS COALESCE(bid.`dateTime`, TIMESTAMP '2000-01-01 00:00:00'), WATERMARK FOR ts AS ts - INTERVAL '4' SECOND)
  WITH ('connector' = 'nexmark', 'events.num' = '3000000');
  CREATE VIEW source AS SELECT bid.auction, bid.bidder, bid.price, ts, bid.extra FROM events WHERE event_type = 2;)";

// All results have the columns of a bid.
constexpr const char* kQ1 = "SELECT auction, bidder, price * 908 / 1000 AS price, ts, extra FROM bids";
constexpr const char* kQ5 = R"(
  WITH counts AS (SELECT window_start, window_end, auction, COUNT(*) AS num
    FROM HOP(TABLE bids, DESCRIPTOR(ts), INTERVAL '2' SECOND, INTERVAL '10' SECOND) GROUP BY window_start, window_end, auction)
  SELECT c.auction, 0 AS bidder, c.num AS price, c.window_end AS ts, '' AS extra
  FROM counts c JOIN (SELECT window_start, window_end, MAX(num) AS num FROM counts GROUP BY window_start, window_end) m
  ON c.window_start = m.window_start AND c.window_end = m.window_end AND c.num >= m.num)";
constexpr const char* kQ14 =
    "SELECT auction, bidder, count_char(extra, 'c') AS price, ts, extra FROM bids WHERE price * 0.908 > 1000000 AND price * 0.908 < "
    "50000000";
constexpr const char* kQ1Call = "SELECT auction, bidder, euros(price) AS price, ts, extra FROM bids";

using Build = std::function<void(weir::Pipeline&, weir::Sql&)>;

double cpu_seconds(const Build& build) {
  const std::clock_t began = std::clock();
  weir::Pipeline pipeline("bench");
  weir::Sql sql(pipeline);
  build(pipeline, sql);
  pipeline.run({.limit = std::nullopt});
  return static_cast<double>(std::clock() - began) / CLOCKS_PER_SEC;
}

void compare(const std::string& name, std::size_t rounds, const Build& pure, const Build& other) {
  std::vector<std::pair<double, double>> ratios;
  while (ratios.size() < rounds) {
    const double base = cpu_seconds(pure);
    ratios.emplace_back(cpu_seconds(other) / base, base);
  }
  std::ranges::sort(ratios);
  std::printf("%-36s %.2f times (%.2f to %.2f) of %.2f s\n", name.c_str(), ratios[rounds / 2].first, ratios.front().first,
              ratios.back().first, ratios[rounds / 2].second);
}

Build in_sql(const std::string& source, const std::string& query) {
  return [=](weir::Pipeline&, weir::Sql& sql) {
    sql.execute(source + "CREATE VIEW bids AS SELECT * FROM source; CREATE TABLE results WITH ('connector' = 'blackhole') AS " + query);
  };
}

Build with_cpp_functions(const Build& build) {
  return [=](weir::Pipeline& pipeline, weir::Sql& sql) {
    sql.scalar("euros", [](std::int64_t price) { return price * 908 / 1000; });
    sql.scalar("count_char", [](std::string_view text, std::string_view letter) { return std::ranges::count(text, letter.at(0)); });
    build(pipeline, sql);
  };
}

/// Without a file, generated rows become records first, so they cross the bridge three times.
weir::Stream<Bid> typed_results(weir::Pipeline& pipeline, weir::Sql& sql, const std::string& file, const std::string& query) {
  if (file.empty()) sql.execute(kGenerated);
  const auto bids =
      file.empty()
          ? sql.query<Bid>("typed", "SELECT * FROM source", {.event_time = "ts"})
          : pipeline.source("json", weir::JsonLines<Bid>{.path = file}).event_time(&Bid::ts, {.out_of_orderness = std::chrono::seconds(4)});
  sql.table("bids", bids, {.event_time = "ts"});
  return sql.query<Bid>("results", query);
}

Build across_bridge(const std::string& file, const std::string& query) {
  return [=](weir::Pipeline& pipeline, weir::Sql& sql) { typed_results(pipeline, sql, file, query).sink("discard", weir::Blackhole{}); };
}

/// FlinkBridge.java must print the same.
void print_checksum(const std::string& file, const std::string& query) {
  std::size_t rows = 0;
  std::size_t checksum = 0;
  const auto add = [&](const Bid& bid) {
    ++rows;
    checksum += static_cast<std::size_t>(bid.auction) * (bid.bidder + bid.ts.ms) * (bid.price + 1) + bid.extra.size();
    return false;
  };
  cpu_seconds(with_cpp_functions([&](weir::Pipeline& pipeline, weir::Sql& sql) {
    typed_results(pipeline, sql, file, query).filter(add).sink("discard", weir::Blackhole{});
  }));
  std::printf("%zu rows, checksum %zx\n", rows, checksum);
}

}  // namespace

int main(int argc, char** argv) {
  const std::string file = std::filesystem::absolute(argc > 1 ? argv[1] : ".") / "bids";
  const std::size_t rounds = argc > 2 ? std::stoul(argv[2]) : 7;
  const std::string in_file =
      " WITH ('connector' = 'filesystem', 'format' = 'json', 'sink.rolling-policy.file-size' = '10GB', 'path' = '" + file + "')";
  if (!std::filesystem::exists(file))
    cpu_seconds(
        [&](weir::Pipeline&, weir::Sql& sql) { sql.execute(kGenerated + ("CREATE TABLE file" + in_file) + " AS SELECT * FROM source"); });
  const std::string json =
      "CREATE TABLE source (auction BIGINT, bidder BIGINT, price BIGINT, ts TIMESTAMP(3), extra STRING, WATERMARK FOR ts AS ts - INTERVAL "
      "'4' SECOND)" +
      in_file + ";";
  for (const char* query : {kQ1, kQ5, kQ1Call, kQ14}) print_checksum(file, query);
  for (const bool is_json : {true, false}) {
    const std::string input = is_json ? "JSON, " : "generated, ";
    const std::string source = is_json ? json : kGenerated;
    const std::string built_in = source + "CREATE FUNCTION count_char AS 'com.github.nexmark.flink.udf.CountChar';";
    compare(input + "q1 across the bridge", rounds, in_sql(source, kQ1), across_bridge(is_json ? file : "", kQ1));
    compare(input + "q5 across the bridge", rounds, in_sql(source, kQ5), across_bridge(is_json ? file : "", kQ5));
    compare(input + "q1 with a C++ function", rounds, in_sql(source, kQ1), with_cpp_functions(in_sql(source, kQ1Call)));
    compare(input + "q14 with a C++ function", rounds, in_sql(built_in, kQ14), with_cpp_functions(in_sql(source, kQ14)));
  }
}
