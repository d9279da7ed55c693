// A library with a scalar, a table and an aggregate function, for CREATE FUNCTION ... LANGUAGE CPP.
#include <weir/bridge/sql_functions.hpp>

struct WeightedPrice {
  double value = 0;
  std::int64_t volume = 0;

  void add(double price, std::int64_t size) { merge({price * static_cast<double>(size), size}); }
  void retract(double price, std::int64_t size) { add(price, -size); }
  void merge(const WeightedPrice& other) { *this = {value + other.value, volume + other.volume}; }
  std::optional<double> result() const { return volume == 0 ? std::nullopt : std::optional(value / static_cast<double>(volume)); }
};
WEIR_RECORD(WeightedPrice, value, volume);

WEIR_SQL_FUNCTIONS(price_functions) {
  functions.scalar("net", [](double gross, std::optional<double> rate) { return gross / (1 + rate.value_or(0)); });
  functions.table_function("lots", [](std::int64_t size) {
    std::vector<std::int64_t> lots;
    for (; size > 0; size -= 100) lots.push_back(std::min<std::int64_t>(size, 100));
    return lots;
  });
  functions.aggregate<WeightedPrice>("vwap");
}
