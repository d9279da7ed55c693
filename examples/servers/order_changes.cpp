// Mirrors the table "orders" of PostgreSQL in a topic of Kafka: first its rows, then each change. A message has the order's id as its key,
// and no value when the order was deleted, as a compacted topic wants it. deploy/demo --changes runs it on real servers.
//
//   build/bin/order_changes --database 'host=localhost dbname=shop' --brokers localhost:9092 --state-dir state
#include <weir/kafka/kafka.hpp>
#include <weir/postgres/postgres.hpp>
#include <weir/weir.hpp>

struct Order {
  std::int64_t id = 0;
  std::string item;
  std::string status;
};
WEIR_RECORD(Order, id, item, status);

WEIR_JOB(order_changes) {
  const auto database = options.get("database", {.help = "database with the table orders; password in PGPASSWORD"});
  const auto brokers = options.get("brokers", {.help = "Kafka brokers, as host:port"});
  const auto password = weir::Secret::environment("PGPASSWORD");

  pipeline
      .source("orders",
              weir::PostgresChanges<Order>{.connection = database, .password = password, .table = "orders", .slot = "order_changes"})
      .map([](const weir::Change<Order>& change) {
        return weir::KafkaMessage<std::optional<Order>>{.key = std::to_string(change.row().id), .value = change.after};
      })
      .sink("topic", weir::KafkaTopic{.brokers = brokers, .topic = "orders"});
}
