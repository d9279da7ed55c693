// An ordinary week. A job on three nodes joins PostgreSQL's changes with Kafka's messages and writes windows to both, while all that
// happens to such a job happens in a seeded order. Its results must equal a plain model's. No sink has a key that would hide a doubled row.
#include <doctest/doctest.h>

#include <functional>

#include <nlohmann/json.hpp>

#include "contract/server_process.hpp"
#include "kafka/topic_events.hpp"
#include "shop.hpp"
#include "support/daemons.hpp"
#include "support/seeds.hpp"

using namespace weir::testing;

namespace {

using Rows = std::vector<std::string>;

Rows in_order(Rows rows) {
  std::ranges::sort(rows);
  return rows;
}

class Week {
 public:
  explicit Week(std::uint64_t seed) : random_(seed), shop_(broker_, database_, seed) {
    trade();  // for the snapshot
    submit({});
    await("the first totals", [&] { return !in_topic("totals").empty(); }, [&] { trade(); });
    shop_.note_captured();
  }

  void live() {
    using Event = std::pair<const char*, void (Week::*)()>;
    const std::vector<Event> day{
        {"the broker is away", &Week::lose_broker},     {"the database restarts", &Week::restart_database},
        {"the database crashes", &Week::kill_database}, {"retention deletes", &Week::expire},
        {"a partition is added", &Week::add_partition}, {"columns change", &Week::migrate},
        {"bad rows come", &Week::send_bad_rows},        {"the job is paused", &Week::pause},
        {"the job is rescaled", &Week::rescale},        {"the job is upgraded", &Week::upgrade},
        {"a node is killed", &Week::kill_node},         {"the job moves by a savepoint", &Week::move_by_savepoint}};
    std::vector<Event> events;
    for (int i = 0; i < 3; ++i) events.insert(events.end(), day.begin(), day.end());
    std::ranges::shuffle(events, random_);
    for (const auto& [name, event] : events) {
      INFO(std::string(name));
      trade();
      (this->*event)();
      // Half of the events meet a job that has not yet recovered from the one before.
      if (random_() % 2 == 0) await_progress();
    }
  }

  void check_results() {
    shop_.close();
    deliver();
    Rows all;
    Rows accepted;
    Rows refused;
    for (const Shop::Total& total : shop_.totals()) {
      all.push_back(std::to_string(total.shop) + "|" + std::to_string(total.end_ms) + "|" + std::to_string(total.cents));
      (total.shop == Shop::kRefusedShop ? refused : accepted).push_back(all.back());
    }
    await("all totals", [&] {
      return in_topic("totals").size() >= all.size() && in_table().size() >= accepted.size() &&
             in_topic("refused").size() >= refused.size();
    });
    nodes_.ask({"stop", id()});
    CHECK(nodes_.await_end(job_).status == "stopped");
    CHECK((in_topic("totals") == in_order(all)));
    CHECK((in_table() == in_order(accepted)));
    CHECK((in_topic("refused") == in_order(refused)));
    CHECK((unreadable() == in_order(shop_.unreadable())));
    MESSAGE(all.size(), " totals, of which the table refused ", refused.size());
  }

 private:
  void lose_broker() {
    broker_.kill();
    for (int i = 0; i < 5; ++i) shop_.trade();
    shop_.deliver_orders();
    broker_.start();
    shop_.deliver_payments();
  }
  void restart_database() {
    REQUIRE(database_.shut_down());
    trade_without_database();
  }
  void kill_database() {
    database_.kill();
    trade_without_database();
  }
  void trade_without_database() {
    for (int i = 0; i < 5; ++i) shop_.trade();
    shop_.deliver_payments();
    database_.start();
    shop_.deliver_orders();
  }
  /// Deletes all that the job has told its group to be done with, and so just what retention may delete.
  void expire() {
    std::int64_t offset = -1;
    await("a committed offset", [&] { return (offset = committed_offset(broker_, "shop", "payments")) > 0; });
    expire_before(broker_, "payments", offset);
  }
  /// Event time here runs far ahead of the clock. A bad row shows when the job has found the partition, and only then trade goes on.
  void add_partition() {
    shop_.send_unreadable(shop_.add_partition());
    deliver();
    await("the new partition is read", [&] { return unreadable().size() >= shop_.unreadable().size(); });
  }
  void migrate() {
    const std::string column = "added_" + std::to_string(++migrations_);
    database_.ask("ALTER TABLE orders ADD COLUMN " + column + " text DEFAULT 'none'");
    database_.ask("ALTER TABLE totals ADD COLUMN " + column + " timestamptz DEFAULT now()");
    trade();
    database_.ask(std::string("ALTER TABLE orders ALTER COLUMN quantity TYPE ") + (migrations_ == 1 ? "integer" : "bigint"));
  }
  void send_bad_rows() {
    for (int i = 0; i < 10; ++i) shop_.send_unreadable(i % 2);
    deliver();
  }
  void pause() {
    nodes_.ask(random_() % 2 == 0 ? Rows{"pause", id()} : Rows{"pause", id(), "payments"});
    for (int i = 0; i < 5; ++i) trade();
    nodes_.ask({"resume", id()});
  }
  void rescale() {
    parallelism_ = 1 + (parallelism_ + random_() % 3) % 4;  // another one of 1 to 4
    nodes_.ask({"rescale", id(), std::to_string(parallelism_)});
  }
  void upgrade() { nodes_.ask({"upgrade", id(), Daemons::bundle("shop_totals"), "--set", "edition=" + std::to_string(++edition_)}); }
  void kill_node() {
    const std::size_t node = random_() % nodes_.size();
    nodes_.kill(node);
    trade();
    nodes_.start(node);
    nodes_.await_up(nodes_.size());
  }
  void move_by_savepoint() {
    const std::string savepoint = directory_ / ("savepoint-" + id());
    nodes_.ask({"savepoint", id(), savepoint, "--wait"});
    trade();
    submit({"--from-savepoint", savepoint});
  }

  void submit(Rows options) {
    options.insert(options.end(), {"--parallelism", std::to_string(parallelism_), "--checkpoint-interval", "200ms", "--set",
                                   "brokers=" + broker_.address(), "--set", "database=" + database_.connection(), "--set",
                                   "edition=" + std::to_string(edition_)});
    job_ = nodes_.submit("shop_totals", options);
  }
  void trade() {
    shop_.trade();
    deliver();
  }
  void deliver() {
    shop_.deliver_orders();
    shop_.deliver_payments();
  }
  void await_progress() {
    const std::size_t rows = in_table().size();
    await("more totals", [&] { return in_table().size() > rows; }, [&] { trade(); });
  }
  /// Does something `meanwhile` after each checkpoint.
  void await(const std::string& what, const std::function<bool()>& holds, const std::function<void()>& meanwhile = [] {}) {
    eventually(what, [&] {
      if (holds()) return true;
      const JobStatus status = nodes_.await_checkpoint(job_, nodes_.status(job_).checkpoint);
      REQUIRE_MESSAGE(!status.ended(), status.message);
      meanwhile();
      return false;
    });
  }

  std::string id() const { return std::to_string(job_); }
  Rows in_table() const { return in_order(database_.ask("SELECT shop, end_ms, cents FROM totals")); }
  Rows unreadable() const { return in_order(database_.ask("SELECT text FROM unreadable")); }
  /// As in_table() has them. A refused row has its numbers as texts.
  Rows in_topic(const std::string& topic) const {
    const auto digits = [](const nlohmann::json& value) { return value.is_string() ? value.get<std::string>() : value.dump(); };
    Rows rows;
    for (const TestMessage& message : read_topic(broker_.address(), topic)) {
      const auto total = nlohmann::json::parse(message.value.value_or(""));
      rows.push_back(digits(total.at("shop")) + "|" + digits(total.at("end_ms")) + "|" + digits(total.at("cents")));
    }
    return in_order(std::move(rows));
  }

  std::mt19937_64 random_;
  TemporaryDirectory directory_;
  Broker broker_{{.controller_apart = true}};
  Database database_;
  Shop shop_;
  Daemons nodes_{directory_ / "cluster",
                 std::vector(3, DaemonSetup{.launcher = {"/usr/bin/env", std::string("PGPASSWORD=") + Database::kPassword}})};
  std::uint64_t job_ = 0;
  std::uint64_t parallelism_ = 3;
  int edition_ = 1;
  int migrations_ = 0;
};

}  // namespace

TEST_CASE("after an ordinary week the topic and the table equal the model") {
  WEIR_NEEDS_BROKER();
  const std::uint64_t seed = Seeds(1).first;
  INFO("WEIR_SEED=", seed);
  Week week(seed);
  week.live();
  week.check_results();
}
