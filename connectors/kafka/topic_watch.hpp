// librdkafka is silent both when a partition is read to its end and when it cannot be read. So a thread of each source task asks the cluster
// where the task's partitions end, four times a second. From the answers come idleness, the metric `lag_messages`, and the warning that the
// cluster is away. The thread also looks for new partitions, and notices those that are gone.
//
// It has a client of its own, whose questions do not wait behind fetches. All functions are for the task's thread.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <thread>

#include <weir/connectors/server_wait.hpp>
#include <weir/kafka/topic_choice.hpp>

namespace weir::kafka {

/// What the watch and the reader of a partition tell each other. Offsets are negative while they are not known.
struct PartitionView {
  using Clock = std::chrono::steady_clock;

  // Written by the reader.
  std::atomic<std::int64_t> next{-1};
  std::atomic<bool> bounds_wanted{false};  // the watch clears it when `first` and `end` are newer than the wish

  // Written by the watch.
  std::atomic<std::int64_t> first{-1};
  std::atomic<std::int64_t> end{-1};      // up to which it can be read
  std::atomic<std::int64_t> written{-1};  // the same with open transactions
  std::atomic<Clock::time_point> seen{};  // when the cluster last told these
  std::atomic<std::uint64_t> doubts{0};   // how often it may have been replaced since: after an outage, or when it has shrunk
  std::atomic<bool> gone{false};

  /// Whether the cluster has said a moment ago that nothing follows this offset.
  bool ends_at(std::int64_t offset) const;
};

struct WatchOptions {
  const TopicChoice& choice;
  KafkaClient& client;
  KafkaClient& fetcher;  // the client that reads the partitions
  std::string brokers;
  Duration look_every;   // for new partitions
  PartitionNames found;  // so far
  std::string problem;   // why the cluster does not answer at the start; empty: it does
  bool shows_lag = true;
};

class TopicWatch {
 public:
  /// What the options refer to must outlive this.
  TopicWatch(WatchOptions options, OperatorContext& context);
  ~TopicWatch();
  TopicWatch(const TopicWatch&) = delete;
  TopicWatch& operator=(const TopicWatch&) = delete;

  /// All that were ever found.
  PartitionNames partitions() const;
  /// The partition is watched for as long as its reader holds this.
  std::shared_ptr<PartitionView> view(const std::string& partition);
  bool away() const { return away_; }

 private:
  using Clock = PartitionView::Clock;
  using Views = std::map<std::string, std::shared_ptr<PartitionView>>;

  void run();
  Views take_views();
  void look(const Views& views);
  Result<void> search(const Views& views);
  Result<void> measure(const Views& views);
  void lose(const Views& views, const std::string& why);

  const WatchOptions options_;
  const Waker waker_;
  std::shared_ptr<MetricCell> lag_;  // owned with the operator's metrics; may be null
  std::atomic<bool> away_{false};

  // Of the thread.
  ServerWait wait_;
  Clock::time_point next_search_;
  int failures_ = 0;                                  // of measure(), in a row
  std::map<std::string, Clock::time_point> missing_;  // partitions that are read and not found, and since when

  mutable std::mutex mutex_;
  std::condition_variable stop_;
  bool stopping_ = false;
  PartitionNames partitions_;
  std::map<std::string, std::weak_ptr<PartitionView>> views_;
  std::thread thread_;
};

}  // namespace weir::kafka
