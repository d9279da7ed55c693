// The job of tests/connectors/servers/week_long.cpp. It joins a table's orders with a topic's payments, adds them up per shop and window, and writes
// the totals to a table and to a topic. Rows that cannot be read or written go to the other server.
#include <weir/kafka/kafka.hpp>
#include <weir/postgres/postgres.hpp>
#include <weir/weir.hpp>

namespace {

struct Order {
  std::int64_t id = 0;
  std::int64_t shop = 0;
  std::int64_t quantity = 0;
  std::optional<weir::EventTime> placed;  // empty while it is a basket
};
WEIR_RECORD(Order, id, shop, quantity, placed);

struct Payment {
  std::int64_t order = 0;
  std::int64_t cents = 0;  // for each piece
  weir::EventTime at;
};
WEIR_RECORD(Payment, order, cents, at);

struct Sale {
  std::int64_t shop = 0;
  std::int64_t cents = 0;
};
WEIR_RECORD(Sale, shop, cents);

struct Total {
  std::int64_t shop = 0;
  std::int64_t end_ms = 0;
  std::int64_t cents = 0;
};
WEIR_RECORD(Total, shop, end_ms, cents);

struct Unreadable {
  std::string text;
};
WEIR_RECORD(Unreadable, text);

bool is_placed_now(const weir::Change<Order>& change) {
  return change.after && change.after->placed && !(change.before && change.before->placed);
}

}  // namespace

WEIR_JOB(shop_totals) {
  const auto brokers = options.get("brokers");
  const auto database = options.get("database");
  const auto edition = options.number("edition");
  const auto password = weir::Secret::environment("PGPASSWORD");

  const weir::PostgresChanges<Order> changes{
      .connection = database, .password = password, .table = "orders", .slot = "shop_totals", .errors = {weir::BadRows::Skip}};
  const auto orders =
      pipeline.source("orders", changes)
          .filter(is_placed_now)
          .map([](const weir::Change<Order>& change) { return change.row(); })
          .event_time([](const Order& order) { return order.placed.value_or(weir::EventTime{}); }, {.out_of_orderness = 10s});
  const auto messages = pipeline.source(
      "payments", weir::Kafka<Payment>{
                      .brokers = brokers, .topic = "payments", .group = "shop", .errors = {weir::BadRows::Collect}, .look_every = 500ms});
  const auto payments = messages.event_time(&Payment::at, {.out_of_orderness = 10s});

  const auto sale = [](const Order& order, const Payment& payment) { return Sale{order.shop, order.quantity * payment.cents}; };
  const auto totals = orders.key_by(&Order::id)
                          .interval_join("paid", payments.key_by(&Payment::order), {.lower = 0s, .upper = 5s}, weir::JoinKind::Inner, sale)
                          .key_by(&Sale::shop)
                          .window(weir::tumbling(10s))
                          .aggregate("sum", weir::sum(&Sale::cents))
                          .map([](const auto& window) { return Total{window.key, window.end.ms, window.value}; });

  totals.sink("topic", weir::KafkaTopic{.brokers = brokers, .topic = "totals", .key = "shop"});
  totals
      .sink_with_bad_rows(
          "table", weir::PostgresTable{.connection = database, .password = password, .table = "totals", .errors = {weir::BadRows::Collect}})
      .map([](const weir::RefusedRow& row) { return row.text; })
      .sink("refused", weir::KafkaTopic{.brokers = brokers, .topic = "refused"});
  messages.bad_rows()
      .map([](const weir::BadRow& row) { return Unreadable{row.text}; })
      .sink("unreadable", weir::PostgresTable{.connection = database, .password = password, .table = "unreadable"});
  if (edition % 2 == 0) totals.rebalance().sink("audit", weir::Blackhole{});
}
