// Fetches a task's partitions on the direct path (direct_choice.hpp). One thread asks librdkafka for their leaders, and one for each leader
// fetches and verifies batches. They stay compressed until the task reads them, and a message is a view into its batch.
//
// At any trouble a partition's queue ends with the event kGaveUp. All functions are for the task's thread.
#pragma once

#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include <weir/kafka/fetch_request.hpp>
#include <weir/kafka/partition_queue.hpp>

namespace weir::kafka {

class DirectFetcher {
 public:
  /// Fetches at most `share_bytes` ahead for each partition. Borrows the client.
  DirectFetcher(KafkaCluster cluster, KafkaClient& client, std::size_t share_bytes);
  ~DirectFetcher();
  DirectFetcher(const DirectFetcher&) = delete;
  DirectFetcher& operator=(const DirectFetcher&) = delete;

  /// `fetcher` has this. The offset must not be negative.
  std::unique_ptr<PartitionQueue> open(std::shared_ptr<Fetcher> fetcher, PartitionQueue::Start start);

 private:
  class Queue;
  struct Feed;
  using Feeds = std::vector<std::shared_ptr<Feed>>;  // each owned with its queue
  struct Leader {
    Feeds feeds;  // those first that have waited longest for a batch
    std::thread thread;
  };

  void find_leaders();
  void fetch_from(const TcpAddress& address, Feeds& feeds);
  /// The feeds to fetch for now; none when the fetcher ends.
  Feeds await_room(Feeds& feeds, FetchRequest& request);
  bool has_room(const Feed& feed) const;

  const KafkaCluster cluster_;
  KafkaClient& client_;
  const std::size_t partition_bytes_;  // of one fetch
  const std::size_t queue_bytes_;      // a partition that has so many is not fetched
  StopSignal stop_;

  std::mutex mutex_;  // also guards the feeds
  std::condition_variable changed_;
  bool stopping_ = false;
  Feeds without_leader_;
  std::map<std::string, Leader> leaders_;  // by address
  std::thread finder_;
};

}  // namespace weir::kafka
