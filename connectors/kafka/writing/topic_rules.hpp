// A broker refuses a whole batch for one message, and does not say for which. The settings of the topic predict this for the common
// faults: no key for a compacted topic, a time too far from now, a partition or a topic that is not there.
#pragma once

#include <map>
#include <mutex>

#include <weir/connectors/refusals.hpp>
#include <weir/kafka/client.hpp>
#include <weir/kafka/staged_message.hpp>

namespace weir {

/// Returns true if Kafka accepts the name for a topic.
bool is_topic_name(std::string_view name);

/// By name; empty when this user may not see them. Blocks, and throws as a Publisher does.
std::map<std::string, std::string> topic_settings(KafkaClient& client, const std::string& topic);

struct TopicRules {
  std::string title;          // "topic 'bids' of Kafka at localhost:9092"
  std::string unusable = {};  // why nothing can be written to it
  std::int32_t partitions = 0;
  bool needs_keys = false;
  std::size_t batch_bytes = SIZE_MAX;  // max.message.bytes
  std::int64_t before_ms = INT64_MAX;  // how far a message's time may be from now
  std::int64_t after_ms = INT64_MAX;

  /// What is wrong with the message's key or time.
  std::optional<RowFault> fault_of_content(const StagedKafkaMessage& message) const;
  /// The same, or with its topic or partition.
  std::optional<RowFault> fault_of(const StagedKafkaMessage& message) const;
};

/// Without the right to see the settings, only topic and partitions are checked. Blocks, and throws as a Publisher does.
TopicRules read_topic_rules(KafkaClient& client, const std::string& brokers, const std::string& topic);

/// Throws PermanentFailure when the user may not write one of the topics, and writes nothing. An answer that does not come proves nothing.
void require_right_to_write(KafkaCluster cluster, const std::vector<std::string>& topics);

/// What a sink's thread has found, for its task. Any thread.
class KnownRules {
 public:
  /// `topic`: as a staged message has it.
  void set(std::string_view topic, const TopicRules& rules);
  std::optional<RowFault> fault_of_content(const StagedKafkaMessage& message) const;

 private:
  mutable std::mutex mutex_;
  std::map<std::string, TopicRules, std::less<>> rules_;
};

}  // namespace weir
