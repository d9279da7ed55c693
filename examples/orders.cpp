// Which orders were paid? The same three orders and two payments, joined by nearness in time or window by window.
//
//   build/bin/orders --join interval
//   build/bin/orders --join window
#include <weir/weir.hpp>

namespace {

struct Order {
  std::int64_t id = 0;
  weir::EventTime at;
};
WEIR_RECORD(Order, id, at);

struct Payment {
  std::int64_t order = 0;
  weir::EventTime at;
};
WEIR_RECORD(Payment, order, at);

struct Status {
  std::int64_t order = 0;
  bool paid = false;
};
WEIR_RECORD(Status, order, paid);

weir::EventTime minute(std::int64_t number) { return weir::EventTime{0} + std::chrono::minutes(number); }

}  // namespace

WEIR_JOB(orders) {
  const auto join = options.get("join", {.help = "kind of join to use", .fallback = "interval", .choices = {"interval", "window"}});

  const auto orders = pipeline.source("orders", weir::collection<Order>({{1, minute(0)}, {2, minute(8)}, {3, minute(9)}}))
                          .event_time(&Order::at, {.out_of_orderness = 5s})
                          .key_by(&Order::id);
  const auto payments = pipeline.source("payments", weir::collection<Payment>({{1, minute(4)}, {2, minute(12)}}))
                            .event_time(&Payment::at, {.out_of_orderness = 5s})
                            .key_by(&Payment::order);
  const auto status = [](const Order* order, const Payment* payment) { return Status{order->id, payment != nullptr}; };

  if (join == "interval") {
    orders.interval_join("paid", payments, {.lower = 0min, .upper = 10min}, weir::JoinKind::Left, status)
        .sink("report", weir::Console{.style = weir::ConsoleStyle::Csv});
  } else {
    orders.window_join("paid", payments, weir::tumbling(10min), weir::JoinKind::Left, status)
        .sink("report", weir::Console{.style = weir::ConsoleStyle::Csv});
  }
}
