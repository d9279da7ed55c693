// The messages of one partition as librdkafka fetches them, from an offset on and for as long as this lives. Each partition has a queue of
// its own, so that one that has to wait for others in event time holds up none. Only for the task of the source.
#pragma once

#include <string>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/kafka/client.hpp>
#include <weir/kafka/library.hpp>

namespace weir::kafka {

/// The settings that keep what librdkafka fetches ahead for one partition within `bytes`.
KafkaClient::Settings prefetch_settings(std::size_t bytes);

class PartitionQueue {
 public:
  struct Start {
    std::string partition;
    std::int64_t offset = -1;        // negative: the beginning
    std::size_t prefetch_bytes = 0;  // as the client's settings have them
    Waker waker;                     // called when messages come
  };

  /// The client must outlive this.
  PartitionQueue(KafkaClient& client, Start start);
  ~PartitionQueue();
  PartitionQueue(const PartitionQueue&) = delete;
  PartitionQueue& operator=(const PartitionQueue&) = delete;

  /// The next message or event; null when none has come.
  const rd_kafka_message_t* front() { return next_ < taken_.size() || take() ? taken_[next_] : nullptr; }
  Message pop();
  /// After a message was popped and front() gave none: the offset behind the markers of transactions that followed it.
  std::int64_t passed() const;

 private:
  bool take();
  Places place(std::int64_t offset) const;

  KafkaClient& client_;
  Start start_;
  Queue handle_;
  std::vector<rd_kafka_message_t*> taken_;  // owned from next_ on
  std::size_t next_ = 0;
  std::size_t room_bytes_ = 0;  // popped since the client was last told
};

}  // namespace weir::kafka
