// The topics that a source reads, by their names or by a pattern, and the names of their partitions: "bids/3". Any thread.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include <weir/kafka/client.hpp>
#include <weir/kafka/kafka_reading.hpp>

namespace weir::kafka {

using PartitionNames = std::set<std::string>;

std::string topic_of(const std::string& partition);
std::int32_t number_in(const std::string& partition);

class TopicChoice {
 public:
  /// Throws PermanentFailure unless the options name topics or have a pattern.
  explicit TopicChoice(const KafkaReading& reading);

  bool is_pattern() const { return !pattern_.empty(); }
  bool has(const std::string& topic) const;
  /// The partitions of a topic are assigned to tasks round-robin, starting at a task that depends on the topic.
  std::uint64_t turn_of(const std::string& partition) const;
  /// The partitions that the cluster has now. Waits for the answer; the error says why none came.
  Result<PartitionNames> find(KafkaClient& client, Duration timeout) const;
  /// For a new job: throws PermanentFailure when a topic is missing, or none matches.
  void require_in(const PartitionNames& found, const std::string& brokers) const;

 private:
  std::vector<std::string> names_;
  std::string pattern_;
  std::function<bool(const std::string&)> matches_;
};

}  // namespace weir::kafka
