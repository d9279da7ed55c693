// The program of the C++ tutorial: the sales of each shop per minute, from a CSV file to the screen or from Kafka to Kafka.
//
//   build/bin/sales_totals --input sales.csv
//   build/bin/sales_totals --brokers localhost:9092 --state-dir state
#include <weir/kafka/kafka.hpp>
#include <weir/weir.hpp>

struct Sale {
  std::string shop;
  std::int64_t amount = 0;
  weir::EventTime ts;
};
WEIR_RECORD(Sale, shop, amount, ts);

struct Total {
  weir::EventTime window_end;
  std::string shop;
  std::int64_t total = 0;
};
WEIR_RECORD(Total, window_end, shop, total);

weir::Stream<Total> totals_of(const weir::Stream<Sale>& sales) {
  using namespace std::chrono_literals;
  return sales.event_time(&Sale::ts, {.out_of_orderness = 5s})
      .key_by(&Sale::shop)
      .window(weir::tumbling(1min))
      .aggregate("per_minute", weir::sum(&Sale::amount))
      .map([](const auto& window) { return Total{window.end, window.key, window.value}; });
}

WEIR_JOB(sales_totals) {
  const auto input = options.get("input", {.help = "CSV file with the sales", .fallback = "sales.csv"});
  const auto brokers = options.get("brokers", {.help = "read and write Kafka at host:port instead", .fallback = ""});

  if (brokers.empty()) {
    const auto sales = pipeline.source("sales", weir::Csv<Sale>{.path = input});
    totals_of(sales).sink("totals", weir::Console{});
  } else {
    const auto sales = pipeline.source("sales", weir::Kafka<Sale>{.brokers = brokers, .topic = "sales", .format = weir::RowFormat::Csv});
    totals_of(sales).sink("totals", weir::KafkaTopic{.brokers = brokers, .topic = "totals", .format = weir::RowFormat::Csv});
  }
}
