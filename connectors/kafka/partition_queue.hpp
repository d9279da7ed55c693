// The messages of one partition as librdkafka fetches them, from an offset on and for as long as this lives. Each partition has a queue of
// its own, so that one that has to wait for others in event time holds up none. Only for the task of the source.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/kafka/client.hpp>
#include <weir/kafka/library.hpp>

namespace weir::kafka {

/// A client that fetches at most `share_bytes` ahead for each partition. librdkafka cannot change that later, so a task that gets more
/// partitions makes a new one.
struct Fetcher {
  Fetcher(const KafkaCluster& cluster, const std::string& group, std::size_t share);

  const std::size_t share_bytes;
  KafkaClient client;
};

class PartitionQueue {
 public:
  struct Start {
    std::string partition;
    std::int64_t offset = -1;  // negative: the beginning
    Waker waker;               // called when messages come
  };

  PartitionQueue(std::shared_ptr<Fetcher> fetcher, Start start);
  ~PartitionQueue();
  PartitionQueue(const PartitionQueue&) = delete;
  PartitionQueue& operator=(const PartitionQueue&) = delete;

  /// The next message or event; null when none has come.
  const rd_kafka_message_t* front() { return next_ < taken_.size() || take() ? taken_[next_] : nullptr; }
  Message pop();
  /// After a message was popped and front() gave none: the offset behind the markers of transactions that followed it.
  std::int64_t passed() const;
  bool is_filled_by(const Fetcher& fetcher) const { return fetcher_.get() == &fetcher; }

 private:
  bool take();
  Places place(std::int64_t offset) const;

  const std::shared_ptr<Fetcher> fetcher_;  // owned with the task's other queues, its TopicReader and its watch
  KafkaClient& client_;
  Start start_;
  Queue handle_;
  std::vector<rd_kafka_message_t*> taken_;  // owned from next_ on
  std::size_t next_ = 0;
  std::size_t room_bytes_ = 0;  // popped since the client was last told
};

}  // namespace weir::kafka
