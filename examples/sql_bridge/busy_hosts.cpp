// Typed steps, a SQL query with a C++ function, and typed steps again.
#include <weir/bridge/sql.hpp>
#include <weir/weir.hpp>

struct Reading {
  std::string host;
  double cpu = 0;
  weir::EventTime at;
};
WEIR_RECORD(Reading, host, cpu, at);

struct Load {
  std::string rack;
  double peak = 0;
};
WEIR_RECORD(Load, rack, peak);

WEIR_JOB(busy_hosts) {
  const auto readings = pipeline.source("input", weir::Csv<Reading>{.path = options.get("input")}).event_time(&Reading::at, {});
  weir::Sql sql(pipeline);
  sql.table("readings", readings, {.event_time = "at"});
  sql.scalar("rack_of", [](std::string_view host) { return host.substr(0, host.find('-')); });
  sql.query<Load>("loads", R"(SELECT rack_of(host) AS rack, MAX(cpu) AS peak
                              FROM TUMBLE(TABLE readings, DESCRIPTOR(`at`), INTERVAL '1' MINUTE)
                              GROUP BY rack_of(host), window_start, window_end)")
      .filter([](const Load& load) { return load.peak > 0.5; })
      .sink("report", weir::Console{});
}
