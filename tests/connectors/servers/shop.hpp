// The business behind tests/connectors/servers/jobs/shop_totals.cpp, and a plain model of that job. Orders go to a table and payments to a topic. Both
// wait here until they are delivered, so that trade goes on while a server is down.
#pragma once

#include <algorithm>
#include <map>
#include <random>

#include "kafka/broker.hpp"
#include "kafka/topic.hpp"
#include "postgres/database.hpp"

namespace weir::testing {

class Shop {
 public:
  /// The table of totals refuses this shop's rows.
  static constexpr std::int64_t kRefusedShop = 13;

  struct Total {
    std::int64_t shop = 0;
    std::int64_t end_ms = 0;
    std::int64_t cents = 0;
  };

  Shop(const Broker& broker, const Database& database, std::uint64_t seed) : broker_(broker), database_(database), random_(seed) {
    broker.create("payments", partitions_);
    broker.create("totals", 3);
    broker.create("refused", 1);
    database.ask(
        "CREATE TABLE orders (id bigint PRIMARY KEY, shop integer, quantity smallint, placed timestamptz, status text);"
        "ALTER TABLE orders REPLICA IDENTITY FULL;"
        "CREATE TABLE unreadable (text text);"
        "CREATE TABLE totals (shop bigint, end_ms bigint, cents bigint, CHECK (shop <> " +
        std::to_string(kRefusedShop) + "))");
  }

  /// One window's orders. Each is a basket first, is then placed, and is shipped and deleted in later windows.
  void trade() {
    const std::int64_t first = next_order_;
    std::string baskets;
    for (int i = 0; i < kOrdersInWindow; ++i, now_ms_ += kWindowMs / kOrdersInWindow) baskets += (i > 0 ? "," : "") + take_order();
    const std::string placed_ms =
        std::to_string(now_ms_ - kWindowMs) + " + (id - " + std::to_string(first) + ") * " + std::to_string(kWindowMs / kOrdersInWindow);
    statements_.push_back("INSERT INTO orders (id, shop, quantity) VALUES " + baskets);
    statements_.push_back("UPDATE orders SET placed = 'epoch'::timestamptz + (" + placed_ms + ") * interval '1 ms' WHERE placed IS NULL");
    if (captured_) {
      statements_.push_back("UPDATE orders SET status = 'shipped' WHERE status IS NULL AND id < " + std::to_string(first));
      statements_.push_back("DELETE FROM orders WHERE id < " + std::to_string(first - std::int64_t{3} * kOrdersInWindow));
    }
  }
  /// From now on the job sees every change, so old orders may be deleted.
  void note_captured() { captured_ = true; }

  void deliver_orders() {
    for (const std::string& statement : std::exchange(statements_, {})) database_.ask(statement);
  }
  void deliver_payments() { write_topic(broker_.address(), "payments", std::exchange(messages_, {})); }

  /// Returns the number of the new partition.
  std::int32_t add_partition() {
    broker_.grow("payments", partitions_ + 1);
    return partitions_++;
  }
  void send_unreadable(std::int32_t partition) {
    unreadable_.push_back("payment " + std::to_string(unreadable_.size()) + " in words");
    messages_.push_back({.value = unreadable_.back(), .partition = partition});
  }
  /// An order and payments far ahead close all windows so far. They match nothing.
  void close() {
    now_ms_ += 10 * kWindowMs;
    statements_.push_back("INSERT INTO orders (id, shop, quantity, placed) VALUES (" + std::to_string(next_order_++) +
                          ", 0, 0, to_timestamp(" + std::to_string(now_ms_ / 1000) + "))");
    for (std::int32_t partition = 0; partition < partitions_; ++partition) messages_.push_back(payment(-1, 0, now_ms_, partition));
  }

  std::vector<Total> totals() const {
    std::vector<Total> rows;
    rows.reserve(cents_.size());
    for (const auto& [key, cents] : cents_) rows.push_back({key.first, key.second, cents});
    return rows;
  }
  const std::vector<std::string>& unreadable() const { return unreadable_; }

 private:
  static constexpr std::int64_t kWindowMs = 10'000;
  static constexpr std::int64_t kPaidWithinMs = 5'000;
  static constexpr int kOrdersInWindow = 200;

  std::int64_t below(std::int64_t bound) { return static_cast<std::int64_t>(random_() % static_cast<std::uint64_t>(bound)); }

  static TestMessage payment(std::int64_t order, std::int64_t cents, std::int64_t at_ms, std::int32_t partition) {
    return {.value =
                R"({"order":)" + std::to_string(order) + R"(,"cents":)" + std::to_string(cents) + R"(,"at":)" + std::to_string(at_ms) + "}",
            .partition = partition};
  }

  /// Its values in SQL. Some orders lack their shop and so are bad rows, some are returns, and some are paid twice, too late or never.
  std::string take_order() {
    const std::int64_t id = next_order_++;
    const bool has_shop = below(50) > 0;
    const std::int64_t shop = below(20);
    const std::int64_t quantity = below(12) - 3;
    for (std::int64_t payments = below(3); payments > 0; --payments) {
      const std::int64_t cents = 1 + below(100'000);
      const std::int64_t at_ms = now_ms_ + below(kPaidWithinMs + 2'000);
      messages_.push_back(payment(id, cents, at_ms, static_cast<std::int32_t>(below(partitions_))));
      if (has_shop && at_ms <= now_ms_ + kPaidWithinMs) cents_[{shop, (at_ms / kWindowMs + 1) * kWindowMs}] += quantity * cents;
    }
    return "(" + std::to_string(id) + "," + (has_shop ? std::to_string(shop) : "NULL") + "," + std::to_string(quantity) + ")";
  }

  const Broker& broker_;
  const Database& database_;
  std::mt19937_64 random_;
  std::int32_t partitions_ = 2;
  std::int64_t now_ms_ = 1'700'000'000'000;
  std::int64_t next_order_ = 1;
  bool captured_ = false;

  std::vector<std::string> statements_;  // not yet delivered
  std::vector<TestMessage> messages_;    // likewise

  std::map<std::pair<std::int64_t, std::int64_t>, std::int64_t> cents_;  // by shop and window's end
  std::vector<std::string> unreadable_;
};

}  // namespace weir::testing
