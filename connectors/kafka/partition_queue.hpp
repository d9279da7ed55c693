// The messages of one partition as they are fetched, from an offset on and for as long as this lives. Each partition has a queue of its own,
// so that one that has to wait for others in event time holds up none. Only for the task of the source.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/kafka/client.hpp>
#include <weir/kafka/library.hpp>
#include <weir/kafka/message_taker.hpp>

namespace weir::kafka {

class DirectFetcher;

/// Fetches at most `share_bytes` ahead for each partition. librdkafka cannot change that later, so a task that gets more partitions makes
/// a new one.
struct Fetcher {
  Fetcher(const KafkaCluster& cluster, const std::string& group, std::size_t share);
  ~Fetcher();

  const std::size_t share_bytes;
  KafkaClient client;
  const std::unique_ptr<DirectFetcher> direct;  // null unless the cluster suits it
};

class PartitionQueue {
 public:
  struct Start {
    std::string partition;
    std::int64_t offset = -1;            // negative: the beginning
    Waker waker;                         // called when messages come
    std::atomic<std::int64_t>* written;  // see PartitionView::fetched_end; outlives the queue
  };
  /// A message, or an event with its offset, and with its words as the value.
  struct Entry {
    FetchedMessage message;
    int event = 0;  // an error code of librdkafka, or kGaveUp
  };
  static constexpr int kGaveUp = INT32_MIN;  // the last event on the direct path

  explicit PartitionQueue(std::shared_ptr<Fetcher> fetcher) : fetcher_(std::move(fetcher)) {}
  virtual ~PartitionQueue() = default;
  PartitionQueue(const PartitionQueue&) = delete;
  PartitionQueue& operator=(const PartitionQueue&) = delete;

  /// Whether front() takes new entries, which ends the life of those before.
  bool is_used_up() const { return next_ == entries_.size(); }
  /// Null when nothing has come.
  const Entry* front() {
    if (is_used_up()) {
      entries_.clear();
      next_ = 0;
      take(entries_);
    }
    return is_used_up() ? nullptr : &entries_[next_];
  }
  void pop() { ++next_; }
  /// After a message was popped and front() gave none: the offset behind the markers of transactions that followed it.
  virtual std::int64_t passed() const = 0;
  bool is_filled_by(const Fetcher& fetcher) const { return fetcher_.get() == &fetcher; }

 private:
  /// Adds a few of those that have come.
  virtual void take(std::vector<Entry>& entries) = 0;

  const std::shared_ptr<Fetcher> fetcher_;  // owned with the task's other queues, its TopicReader and its watch
  std::vector<Entry> entries_;
  std::size_t next_ = 0;
};

/// A queue that librdkafka fills.
std::unique_ptr<PartitionQueue> open_library_queue(const std::shared_ptr<Fetcher>& fetcher, PartitionQueue::Start start);

}  // namespace weir::kafka
