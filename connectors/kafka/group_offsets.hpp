// Commits the offsets of complete checkpoints to a consumer group, so that Kafka's tools see the job's lag and another consumer can take
// over. The job itself goes on from its checkpoints, so a commit that fails costs a warning and is tried again. The group is not joined,
// and Kafka refuses the commits while it has members. For the task's thread; only the destructor waits.
//
// It uses a consumer's commit, not AlterConsumerGroupOffsets: librdkafka 2.0 aborts when that cannot be sent because the coordinator has
// just gone. A client cannot be destroyed while a commit waits, so commits have a client of their own with short timeouts.
#pragma once

#include <optional>
#include <string>

#include <weir/kafka/client.hpp>
#include <weir/kafka/library.hpp>
#include <weir/kafka/topic_watch.hpp>

namespace weir::kafka {

class GroupOffsets {
 public:
  /// The watch must outlive this. `source` is its name in the pipeline.
  GroupOffsets(const KafkaCluster& cluster, const TopicWatch& watch, std::string group, std::string source);
  /// Gives the last commit a moment, unless the cluster is away.
  ~GroupOffsets();
  GroupOffsets(const GroupOffsets&) = delete;
  GroupOffsets& operator=(const GroupOffsets&) = delete;

  /// One commit is under way at a time, so that none overtakes a newer one.
  void commit(KafkaOffsets offsets);
  /// Takes the answer if it has come, and sends what waits.
  void proceed();

 private:
  void send();
  /// False when no answer has come in time.
  bool hear(Duration limit);

  KafkaClient client_;
  const TopicWatch& watch_;
  const std::string group_;
  const std::string source_;
  Queue answers_;
  KafkaOffsets newest_;
  bool unsent_ = false;  // the newest
  bool under_way_ = false;
  std::string warned_;  // the cause of the last warning
};

}  // namespace weir::kafka
