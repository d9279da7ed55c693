#include <weir/kafka/kafka_mirror.hpp>

#include <weir/base/error_codes.hpp>
#include <weir/base/mapped.hpp>
#include <weir/connectors/task_keeper.hpp>
#include <weir/kafka/mirror_messages.hpp>
#include <weir/kafka/new_topic.hpp>
#include <weir/kafka/topic_keeper.hpp>
#include <weir/kafka/topic_rules.hpp>

namespace weir {
namespace {

/// Applies the policy and creates topics before another publisher sends the messages.
class MirrorTopicPublisher final : public Publisher {
 public:
  MirrorTopicPublisher(KafkaMirror options, databases::MirrorLinks links, std::unique_ptr<Publisher> messages)
      : options_(std::move(options)), links_(std::move(links)), messages_(std::move(messages)) {}

  std::uint64_t publish(const Parcel& parcel) override {
    std::vector<databases::SchemaChange> changes;
    std::map<std::string, kafka::NewTopic> topics;
    for (std::size_t at = 0; at < parcel.rows.size();) {
      const StagedKafkaMessage message = staged_message_at(parcel.rows, at, parcel.layout);
      at += message.bytes;
      if (!message.topic.empty()) continue;
      const kafka::SchemaHeaders headers = kafka::schema_headers_of(message);
      changes.push_back(headers.change);
      topics[headers.topic] = topic_of_table(headers);
    }
    if (!changes.empty() && !has_reached(parcel.lane, parcel.after + 1)) {
      for (const databases::SchemaChange& change : changes) links_.log->admit(change, links_.log->behavior());
      const bool creates_mirror = changes.front().version == links_.board->mirror();
      create(topics, MirrorPolicy{.table_errors = options_.table_errors}.holds_failed_tables(creates_mirror));
    }
    const std::uint64_t marker = messages_->publish(parcel);
    if (marker >= parcel.number) links_.log->published(changes, SchemaChangeBehavior::Lenient);  // topics always keep their data
    return marker;
  }

  std::vector<Refusal> take_refusals() override { return messages_->take_refusals(); }
  bool has_reached(const std::string& lane, std::uint64_t number) override { return messages_->has_reached(lane, number); }
  std::string peer() const override { return messages_->peer(); }

 private:
  kafka::NewTopic topic_of_table(const kafka::SchemaHeaders& table) const {
    kafka::NewTopic topic{table.topic, table.has_key ? options_.partitions : 1, options_.replicas, options_.topic_settings};
    if (!table.has_key) topic.settings["cleanup.policy"] = "delete";
    else if (options_.format == KafkaMirror::Format::Json) topic.settings.try_emplace("cleanup.policy", "compact");
    return topic;
  }

  /// If the user may not have the topic of a table that may be held, its messages are refused later.
  void create(const std::map<std::string, kafka::NewTopic>& topics, bool holds_tables) const {
    KafkaClient client(KafkaClient::Role::Writer, options_.cluster, {{"allow.auto.create.topics", "false"}});
    const auto require = [&](const kafka::NewTopic& topic) {
      if (kafka::has_topic(client, topic.name)) return;
      if (const Result<void> created = kafka::create_topic(client, topic); !created)
        throw Failure(created.error().with_context(peer() + ": topic '" + topic.name + "' cannot be created: "));
    };
    require({options_.prefix, 1, options_.replicas, {{"cleanup.policy", "delete"}, {"retention.ms", "-1"}}});
    for (const auto& [name, topic] : topics) {
      try {
        require(topic);
      } catch (const Failure& failure) {
        if (!holds_tables || !failure.is(error_codes::kAccessDenied)) throw;
      }
    }
    if (options_.table_errors == TableErrors::Fail) return;
    std::vector<std::string> required = holds_tables ? std::vector<std::string>() : map_keys(topics);
    required.push_back(options_.prefix);
    require_right_to_write(options_.cluster, required);
  }

  const KafkaMirror options_;
  const databases::MirrorLinks links_;
  const std::unique_ptr<Publisher> messages_;
};

}  // namespace

databases::MirrorWriterPtr KafkaMirror::writer() const {
  if (!kafka::is_topic_prefix(prefix))
    throw PermanentFailure("Kafka: .prefix must have 1 to 120 letters, digits, dots, hyphens and underscores");
  KafkaTopic topics{.brokers = cluster.brokers,
                    .topic = prefix,
                    .compression = compression,
                    .security = cluster.security,
                    .markers = markers,
                    .buffer_bytes = buffer_bytes,
                    .settings = cluster.settings,
                    .transactional_prefix = transactional_prefix,
                    .errors = {.rows = table_errors != TableErrors::Fail ? BadRows::Collect : BadRows::Fail},
                    .topic_field = "table"};
  const databases::MirrorLinks links(schema_changes);
  const auto halted = table_errors != TableErrors::Fail ? std::make_shared<kafka::HaltedTopics>() : nullptr;
  StagingOptions staging = topics.publishing({}, halted);
  if (halted) {
    staging.describe = [](std::string_view rows, const std::string& layout) {
      return std::string(rows.substr(0, staged_message_at(rows, 0, layout).bytes));
    };
  }
  staging.encode = [messages = kafka::MirrorMessages(prefix, format)](std::string& rows, const void* record) mutable {
    messages.stage(rows, *static_cast<const databases::MirroredChange*>(record));
  };
  staging.connect = [options = *this, links, connect = staging.connect](const PublisherContext& context) {
    return std::make_unique<MirrorTopicPublisher>(options, links, connect(context));
  };
  constexpr std::size_t kLetterRowBytes = 4'096;  // only a row that is too large becomes a letter, and a topic's limit may be low
  databases::MakeTableKeeper keeper = databases::task_keeper({.policy = {.invalid_values = invalid_values, .table_errors = table_errors},
                                                              .is_history = true,
                                                              .letters = {.most_row_bytes = kLetterRowBytes},
                                                              .refusal_text = kafka::topic_suffix});
  if (halted) keeper = kafka::topic_keeper({std::move(keeper), halted, prefix});
  return databases::make_mirror_writer({std::move(staging), links, std::move(keeper)});
}

}  // namespace weir
