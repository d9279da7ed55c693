// From Kafka through windows to Kafka and to PostgreSQL on a cluster, while workers, nodes and the broker are killed. Other clients read the
// results, of Kafka the committed ones. Nothing there would swallow a row that came twice.
#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <random>
#include <thread>

#include <weir/base/text.hpp>

#include "kafka/broker.hpp"
#include "kafka/topic.hpp"
#include "postgres/database.hpp"
#include "support/daemons.hpp"
#include "support/seeds.hpp"

using namespace weir::testing;

namespace {

constexpr int kPartitions = 4;
constexpr std::int64_t kWindowMs = 10'000;

/// Writes bids, and counts them as the job should.
class Site {
 public:
  explicit Site(const Broker& broker) : broker_(broker) {}

  void bid_for_a_window(std::mt19937_64& random) {
    std::vector<TestMessage> messages;
    for (int i = 0; i < 1'000; ++i, now_ms_ += kWindowMs / 1'000) {
      const std::uint64_t auction = random() % 200;
      ++counts_[{auction, (now_ms_ / kWindowMs + 1) * kWindowMs}];
      messages.push_back(bid(auction, i % kPartitions));
    }
    write_topic(broker_.address(), "bids", messages);
  }
  /// By later bids, whose own window stays open.
  void close_windows() {
    now_ms_ += 2 * kWindowMs;
    for (int partition = 0; partition < kPartitions; ++partition) write_topic(broker_.address(), "bids", {bid(0, partition)});
  }
  std::vector<std::string> reference() const {
    std::vector<std::string> rows;
    for (const auto& [key, count] : counts_) {
      std::string row = "{\"auction\":" + std::to_string(key.first) + ",\"window_end\":\"";
      append_text(row, weir::EventTime{key.second});
      rows.push_back(row + "\",\"bids\":" + std::to_string(count) + "}");
    }
    std::ranges::sort(rows);
    return rows;
  }

 private:
  TestMessage bid(std::uint64_t auction, int partition) const {
    return {.value = "{\"auction\":" + std::to_string(auction) + ",\"date_time\":" + std::to_string(now_ms_) + "}", .partition = partition};
  }

  const Broker& broker_;
  std::int64_t now_ms_ = 1'700'000'000'000;
  std::map<std::pair<std::uint64_t, std::int64_t>, int> counts_;
};

std::vector<std::string> in_topic(const Broker& broker) {
  std::vector<std::string> rows;
  for (const TestMessage& message : read_topic(broker.address(), "counts")) rows.push_back(message.value.value());
  std::ranges::sort(rows);
  return rows;
}

std::vector<std::string> in_table() {
  return database().ask("SELECT replace(to_json(t)::text, '+00:00', 'Z') FROM auction_bids t ORDER BY 1");
}

}  // namespace

TEST_CASE("topic and table equal the reference after 20 kills of workers, nodes and the broker") {
  WEIR_NEEDS_BROKER();
  std::mt19937_64 random(Seeds(1).first);
  Broker broker({.controller_apart = true});
  broker.create("bids", kPartitions);
  broker.create("counts", 3);
  database().ask("CREATE TABLE auction_bids (auction bigint, window_end timestamptz, bids bigint)");
  const TemporaryDirectory directory;
  Daemons nodes(directory.path(),
                std::vector(3, DaemonSetup{.launcher = {"/usr/bin/env", std::string("PGPASSWORD=") + Database::kPassword}}));
  const auto job =
      nodes.submit("auction_bids", {"--parallelism", "3", "--checkpoint-interval", "100ms", "--set", "brokers=" + broker.address(), "--set",
                                    "results=counts", "--set", "database=" + database().connection()});
  const auto await_rows = [&](std::size_t rows) {
    for (const auto until = std::chrono::steady_clock::now() + std::chrono::minutes(3);
         in_table().size() < rows || in_topic(broker).size() < rows;) {
      const JobStatus status = nodes.await_checkpoint(job, nodes.status(job).checkpoint);
      REQUIRE_MESSAGE((!status.ended() && std::chrono::steady_clock::now() < until), status.message);
    }
  };

  Site site(broker);
  std::string victims = "wwwwwwwwnnnnnnnbbbbb";
  std::ranges::shuffle(victims, random);
  for (const char victim : victims) {
    // The job is publishing again before the next kill, and has more to publish at that moment.
    const std::size_t rows = site.reference().size();
    for (int window = 0; window < 2; ++window) site.bid_for_a_window(random);
    await_rows(rows + 1);
    const std::set<std::size_t> working = nodes.nodes_of(job);
    REQUIRE_FALSE(working.empty());
    const std::size_t node = *std::next(working.begin(), static_cast<int>(random() % working.size()));
    for (int window = 0; window < 8; ++window) {
      site.bid_for_a_window(random);
      std::this_thread::sleep_for(std::chrono::milliseconds(random() % 60));
    }
    if (victim == 'w') {
      CHECK(nodes.kill_worker(node));
    } else if (victim == 'n') {
      nodes.kill(node);
      nodes.start(node);
      nodes.await_up(nodes.size());
    } else {
      broker.kill();
      broker.start();
    }
  }
  site.close_windows();
  const std::vector<std::string> reference = site.reference();
  await_rows(reference.size());
  nodes.ask({"stop", std::to_string(job)});
  const JobStatus end = nodes.await_end(job);
  CHECK(end.status == "stopped");
  CHECK((in_topic(broker) == reference));
  CHECK((in_table() == reference));
  MESSAGE(reference.size(), " rows in ", end.attempt, " attempts");
}
