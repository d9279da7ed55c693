// librdkafka is silent both when a partition is read to its end and when it cannot be read. So a thread of each source task asks the cluster
// where the task's partitions end, four times a second. From the answers come idleness, the metric `lag_messages`, and the warning that the
// cluster is away. The thread also looks for new partitions, and notices those that are gone.
//
// It has a client of its own, whose requests do not queue up after fetches. All functions are for the task's thread.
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

struct Fetcher;

/// The state that the watch and the reader of a partition share. All offsets except `written` are negative while they are unknown.
struct PartitionView {
  using Clock = std::chrono::steady_clock;

  // Written by the reader.
  std::atomic<std::int64_t> next{-1};
  std::atomic<bool> bounds_wanted{false};     // the watch clears it when `first` and `end` are newer than the wish
  std::atomic<bool> policy_wanted{false};     // with them
  std::atomic<std::int64_t> fetched_end{-1};  // with open transactions, as the direct path last heard it; negative: librdkafka fetches

  // Written by the watch.
  std::atomic<std::int64_t> first{-1};
  std::atomic<std::int64_t> end{-1};             // up to which it can be read
  std::atomic<std::int64_t> written{INT64_MAX};  // the same with open transactions; at first what the task knows otherwise
  std::atomic<Clock::time_point> seen{};         // when the cluster last reported these
  std::atomic<std::uint64_t> doubts{0};          // how often it may have been replaced since: after an outage, or when it has shrunk
  std::atomic<bool> gone{false};
  std::atomic<bool> has_no_gaps{false};  // the topic is known not to be compacted

  /// Whether the cluster has reported the offsets recently.
  bool is_fresh() const;
  /// Whether the cluster has said a moment ago that nothing follows this offset.
  bool ends_at(std::int64_t offset) const;
  /// Whether the reader has all that the partition is known to have had, however long ago.
  bool is_read_to_end() const { return next >= written; }
};

struct WatchOptions {
  const TopicChoice& choice;
  KafkaClient& client;
  std::string brokers;
  Duration look_every;     // for new partitions
  PartitionNames found;    // so far
  PartitionNames present;  // of these, as far as that is known
  std::string problem;     // why the cluster does not answer at the start; empty: it does
  bool shows_lag = true;
};

class TopicWatch {
 public:
  /// What the options refer to must outlive this.
  TopicWatch(WatchOptions options, std::shared_ptr<Fetcher> fetcher, OperatorContext& context);
  ~TopicWatch();
  TopicWatch(const TopicWatch&) = delete;
  TopicWatch& operator=(const TopicWatch&) = delete;

  /// All that were ever found.
  PartitionNames partitions() const;
  /// The partitions that were found most recently.
  PartitionNames present() const;
  /// The partition is watched for as long as its reader holds the view.
  void add(const std::string& partition, std::shared_ptr<PartitionView> view);
  /// Empty unless it was added.
  std::optional<bool> is_read_to_end(const std::string& partition) const;
  void replace(std::shared_ptr<Fetcher> fetcher);
  bool away() const { return away_; }

 private:
  using Clock = PartitionView::Clock;
  using Views = std::map<std::string, std::shared_ptr<PartitionView>>;

  void run();
  Views held_views() const;
  void look(const Views& views, KafkaClient& fetcher);
  Result<void> search(const Views& views);
  Result<void> measure(const Views& views, KafkaClient& fetcher);
  Result<void> ask_policies(const Views& views, const PartitionNames& wanted);
  void lose(const Views& views, const std::string& why);

  const WatchOptions options_;
  const Waker waker_;
  std::shared_ptr<MetricCell> lag_;  // owned with the operator's metrics; may be null
  std::atomic<bool> away_{false};

  // Used only by the watch's thread.
  ServerWait wait_;
  Clock::time_point next_search_;
  int failures_ = 0;                                  // of measure(), in a row
  std::map<std::string, Clock::time_point> missing_;  // partitions that are read and not found, and since when

  mutable std::mutex mutex_;
  std::condition_variable stop_;
  bool stopping_ = false;
  PartitionNames partitions_;
  PartitionNames present_;
  Views views_;
  std::shared_ptr<Fetcher> fetcher_;  // reads the partitions; owned with their queues and the TopicReader
  std::thread thread_;
};

}  // namespace weir::kafka
