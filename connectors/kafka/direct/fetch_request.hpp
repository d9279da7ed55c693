// Kafka's Fetch in version 10, without sessions. Nothing here knows of sockets or threads.
#pragma once

#include <string>
#include <vector>

#include <weir/kafka/broker_connection.hpp>
#include <weir/kafka/record_batch.hpp>

namespace weir::kafka {

inline constexpr Api kFetch{1, 10};

struct WantedPartition {
  std::string topic;
  std::int32_t number = 0;
  std::int64_t offset = 0;
};

struct FetchRequest {
  std::vector<WantedPartition> partitions;  // only the first that has messages gets a batch that is beyond `partition_bytes`
  std::size_t partition_bytes = 0;
  Duration wait{0};  // for messages, if there are none
  bool committed_only = true;
};

struct FetchedPartition {
  bool is_good = false;  // otherwise the broker has refused it or left it out, or its batches are malformed
  Block bytes;
  CommittedBatches committed;  // in these bytes
  std::int64_t written = 0;    // where the partition ends
  std::int64_t readable = 0;   // the same before open transactions, if these count
};

struct FetchAnswer {
  Duration throttle{0};
  std::vector<FetchedPartition> partitions;  // in the order of the request; none for a client that is beyond its quota
};

Fields body_of(const FetchRequest& request);
/// Throws Failure unless a fault is that of single partitions.
FetchAnswer read_answer(const FetchRequest& request, Answer answer);

}  // namespace weir::kafka
