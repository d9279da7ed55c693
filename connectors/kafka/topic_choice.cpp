#include <weir/kafka/topic_choice.hpp>

#include <algorithm>
#include <regex>

#include <weir/base/hash.hpp>
#include <weir/connectors/number_text.hpp>

namespace weir::kafka {

std::string topic_of(const std::string& partition) { return partition.substr(0, partition.rfind('/')); }

std::int32_t number_in(const std::string& partition) {
  std::string_view number = std::string_view(partition).substr(partition.rfind('/') + 1);
  return take_number<std::int32_t>(number).value_or(0);
}

TopicChoice::TopicChoice(const KafkaReading& reading) : names_(reading.topics), pattern_(reading.pattern) {
  if (!reading.topic.empty()) names_.insert(names_.begin(), reading.topic);
  if (names_.empty() && pattern_.empty()) throw PermanentFailure("Kafka: no topic is named; set .topic");
  if (pattern_.empty()) return;
  if (!names_.empty()) throw PermanentFailure("Kafka: both topics and a pattern are given; leave out .pattern, or .topic and .topics");
  matches_ = reading.matches_pattern;
  if (matches_) return;
  try {
    matches_ = [pattern = std::regex(pattern_)](const std::string& topic) { return std::regex_match(topic, pattern); };
  } catch (const std::regex_error& error) {
    throw PermanentFailure("Kafka: .pattern is not a valid regular expression, such as 'bids-.*': '" + pattern_ + "': " + error.what());
  }
}

bool TopicChoice::has(const std::string& topic) const {
  if (!matches_) return std::ranges::find(names_, topic) != names_.end();
  return !topic.starts_with("__") && matches_(topic);  // those are Kafka's own
}

std::uint64_t TopicChoice::turn_of(const std::string& partition) const {
  const std::string topic = topic_of(partition);
  const auto first = matches_ ? hash_bytes(topic) / 2 : static_cast<std::uint64_t>(std::ranges::find(names_, topic) - names_.begin());
  return first + static_cast<std::uint64_t>(number_in(partition));
}

Result<PartitionNames> TopicChoice::find(KafkaClient& client, Duration timeout) const {
  std::vector<std::string> topics = names_;
  std::map<std::string, std::int32_t> counts;
  if (matches_) {
    const auto all = client.topics(timeout);
    if (!all) return all.error();
    for (const auto& [topic, count] : *all) {
      if (!has(topic)) continue;
      if (count > 0) counts[topic] = count;
      else topics.push_back(topic);  // it is being created, or has an error that a request by name reports
    }
  }
  for (const std::string& topic : topics) {
    const auto count = client.partitions(topic, timeout);
    if (!count) return count.error();
    counts[topic] = *count;
  }
  PartitionNames found;
  for (const auto& [topic, count] : counts) {
    for (std::int32_t partition = 0; partition < count; ++partition) found.insert(topic + "/" + std::to_string(partition));
  }
  return found;
}

void TopicChoice::require_in(const PartitionNames& found, const std::string& brokers) const {
  const auto missing = std::ranges::find_if(names_, [&](const std::string& topic) { return !found.contains(topic + "/0"); });
  if (missing != names_.end())
    throw PermanentFailure("Kafka at " + brokers + " has no topic '" + *missing + "'; create it or correct its name");
  if (found.empty())
    throw PermanentFailure("Kafka at " + brokers + " has no topic whose whole name matches '" + pattern_ + "'; create one or correct it");
}

}  // namespace weir::kafka
