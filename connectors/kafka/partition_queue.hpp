// The messages of one partition as they are fetched, from an offset on and for as long as this lives. Each partition has a queue of its own,
// so that one that has to wait for others in event time holds up none. Only for the task of the source.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include <weir/connectors/raw_message.hpp>
#include <weir/dataflow/operator.hpp>
#include <weir/kafka/client.hpp>
#include <weir/kafka/library.hpp>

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
  static constexpr int kGaveUp = INT32_MIN;  // the last event on the direct path

  explicit PartitionQueue(std::shared_ptr<Fetcher> fetcher) : fetcher_(std::move(fetcher)) {}
  virtual ~PartitionQueue() = default;
  PartitionQueue(const PartitionQueue&) = delete;
  PartitionQueue& operator=(const PartitionQueue&) = delete;

  /// True if the next pending() refills the buffer and invalidates earlier entries.
  bool is_used_up() const { return next_ == entries_.size(); }
  /// The entries that were fetched and not yet popped. An entry is a message, or an event with its offset and with its text as the value.
  messaging::Messages pending() {
    if (is_used_up()) {
      entries_.clear();
      events_.clear();
      next_ = 0;
      take();
    }
    return messaging::Messages(entries_).subspan(next_);
  }
  /// The event code of a pending entry: an error code of librdkafka, kGaveUp, or 0 for a message.
  int event_at(std::size_t index) const { return events_[next_ + index]; }
  void pop(std::size_t count) { next_ += count; }
  /// After a message was popped and pending() gave none: the offset after the transaction markers that followed it.
  virtual std::int64_t passed() const = 0;
  bool is_filled_by(const Fetcher& fetcher) const { return fetcher_.get() == &fetcher; }

 protected:
  void add(const messaging::Message& entry, int event = 0) {
    entries_.push_back(entry);
    events_.push_back(event);
  }
  std::size_t added() const { return entries_.size(); }

 private:
  /// Adds a few of the entries that have come.
  virtual void take() = 0;

  const std::shared_ptr<Fetcher> fetcher_;  // owned with the task's other queues, its TopicReader and its watch
  std::vector<messaging::Message> entries_;
  std::vector<int> events_;  // for each entry
  std::size_t next_ = 0;
};

/// A queue that librdkafka fills.
std::unique_ptr<PartitionQueue> open_library_queue(const std::shared_ptr<Fetcher>& fetcher, PartitionQueue::Start start);

}  // namespace weir::kafka
