#include <weir/kafka/topic_rules.hpp>

#include <algorithm>
#include <charconv>
#include <span>

#include <weir/base/text.hpp>
#include <weir/kafka/library.hpp>

namespace weir {
namespace {

constexpr Duration kRulesPatience{8'000};  // a wrong address is told within ten seconds

bool is_topic_name(std::string_view name) {
  constexpr std::size_t kLongestName = 249;  // Kafka's limit
  const auto is_allowed = [](unsigned char c) { return (c < 0x80 && std::isalnum(c) != 0) || c == '.' || c == '_' || c == '-'; };
  return !name.empty() && name.size() <= kLongestName && name != "." && name != ".." && std::ranges::all_of(name, is_allowed);
}

}  // namespace

std::map<std::string, std::string> topic_settings(KafkaClient& client, const std::string& topic) {
  const std::unique_ptr<rd_kafka_ConfigResource_t, kafka::Destroyer<rd_kafka_ConfigResource_destroy>> wanted(
      rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, topic.c_str()));
  const kafka::Queue answers(rd_kafka_queue_new(client.handle()));
  rd_kafka_ConfigResource_t* list = wanted.get();
  rd_kafka_DescribeConfigs(client.handle(), &list, 1, nullptr, answers.get());
  const std::unique_ptr<rd_kafka_event_t, kafka::Destroyer<rd_kafka_event_destroy>> answer(
      rd_kafka_queue_poll(answers.get(), static_cast<int>(kRulesPatience.count())));
  std::map<std::string, std::string> settings;
  if (answer && rd_kafka_event_error(answer.get()) == RD_KAFKA_RESP_ERR__UNSUPPORTED_FEATURE) return settings;
  if (!answer || rd_kafka_event_error(answer.get()) != RD_KAFKA_RESP_ERR_NO_ERROR) throw Failure(client.problem());
  std::size_t count = 0;
  const auto** results = rd_kafka_DescribeConfigs_result_resources(rd_kafka_event_DescribeConfigs_result(answer.get()), &count);
  if (count != 1 || rd_kafka_ConfigResource_error(results[0]) != RD_KAFKA_RESP_ERR_NO_ERROR) return settings;
  const auto** entries = rd_kafka_ConfigResource_configs(results[0], &count);
  for (const rd_kafka_ConfigEntry_t* entry : std::span(entries, count)) {
    if (const char* value = rd_kafka_ConfigEntry_value(entry)) settings[rd_kafka_ConfigEntry_name(entry)] = value;
  }
  return settings;
}

TopicRules read_topic_rules(KafkaClient& client, const std::string& brokers, const std::string& topic) {
  const std::string cluster = "Kafka at " + brokers;
  TopicRules rules{"topic " + quoted_excerpt(topic, topic.size()) + " of " + cluster};
  if (!is_topic_name(topic)) {
    rules.unusable = "Kafka: a topic's name has up to 249 letters, digits, dots, underscores and hyphens, not " + quoted_excerpt(topic);
    return rules;
  }
  const Result<std::int32_t> partitions = client.partitions(topic, kRulesPatience);
  if (!partitions && !partitions.error().message.ends_with(rd_kafka_err2str(RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED)))
    throw Failure(partitions.error().message);
  if (!partitions || *partitions == 0) {
    rules.unusable = partitions ? cluster + " has no topic '" + topic + "'; create it or correct its name" : partitions.error().message;
    return rules;
  }
  rules.partitions = *partitions;
  std::map<std::string, std::string> settings = topic_settings(client, topic);
  const auto limit_by = [&](const char* name, auto& limit) {
    const std::string& text = settings[name];
    auto number = limit;
    std::from_chars(text.data(), text.data() + text.size(), number);
    limit = std::min(limit, number);
  };
  rules.needs_keys = settings["cleanup.policy"].find("compact") != std::string::npos;
  limit_by("max.message.bytes", rules.batch_bytes);
  if (settings["message.timestamp.type"] == "LogAppendTime") return rules;
  const bool has_two_limits = settings.contains("message.timestamp.after.max.ms");  // since Kafka 3.6
  limit_by(has_two_limits ? "message.timestamp.before.max.ms" : "message.timestamp.difference.max.ms", rules.before_ms);
  limit_by(has_two_limits ? "message.timestamp.after.max.ms" : "message.timestamp.difference.max.ms", rules.after_ms);
  return rules;
}

std::optional<RowFault> TopicRules::fault_of_content(const StagedKafkaMessage& message) const {
  if (needs_keys && !message.key) return RowFault{"key", title + " is compacted, and takes no message without a key"};
  if (message.time_ms <= 0) return std::nullopt;
  const std::int64_t ahead =
      message.time_ms - std::chrono::duration_cast<Duration>(std::chrono::system_clock::now().time_since_epoch()).count();
  if (ahead <= after_ms && -ahead <= before_ms) return std::nullopt;
  std::string reason = title + ": Invalid timestamp, more than " +
                       (ahead > 0 ? to_text(Duration(after_ms)) + " ahead (message.timestamp.after.max.ms): "
                                  : to_text(Duration(before_ms)) + " behind (message.timestamp.before.max.ms): ");
  append_text(reason, EventTime{message.time_ms});
  return RowFault{"time", reason};
}

std::optional<RowFault> TopicRules::fault_of(const StagedKafkaMessage& message) const {
  if (!unusable.empty()) return RowFault{"topic", unusable};
  if (message.partition < -1 || message.partition >= partitions)
    return RowFault{"partition",
                    title + " has " + std::to_string(partitions) + " partitions, and no number " + std::to_string(message.partition)};
  return fault_of_content(message);
}

void KnownRules::set(std::string_view topic, const TopicRules& rules) {
  const std::lock_guard lock(mutex_);
  rules_.insert_or_assign(std::string(topic), rules);
}

std::optional<RowFault> KnownRules::fault_of_content(const StagedKafkaMessage& message) const {
  const std::lock_guard lock(mutex_);
  const auto rules = rules_.find(message.topic);
  return rules == rules_.end() ? std::nullopt : rules->second.fault_of_content(message);
}

}  // namespace weir
