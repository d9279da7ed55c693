#include <weir/kafka_tables/topic_sink.hpp>

#include <algorithm>
#include <atomic>
#include <utility>

#include <weir/base/text.hpp>
#include <weir/connectors/server_wait.hpp>
#include <weir/kafka/kafka_topic.hpp>
#include <weir/kafka/staged_message.hpp>
#include <weir/kafka/topic_choice.hpp>
#include <weir/kafka_tables/client_properties.hpp>
#include <weir/kafka_tables/kafka_options.hpp>

namespace weir::rows {
namespace {

struct TopicWriting {
  TableOptions options;
  std::string topic = {};  // empty if each row names its own
  bool exactly_once = false;
  bool fixed_partitions = false;  // each task writes to one
};

TopicWriting writing_of(const TableSpec& table) {
  const TableOptions& options = table.options;
  TopicWriting writing{options};
  if (const std::vector<std::string> topics = topics_of(options); topics.size() == 1) writing.topic = topics.front();
  writing.exactly_once = options.is("sink.delivery-guarantee", "exactly-once");
  writing.fixed_partitions = options.has("sink.partitioner") && options.is("sink.partitioner", "fixed");
  if (writing.topic.empty() && !written_metadata(table, "topic"))
    throw TableError("a table of several topics needs a column for the metadata 'topic' to be written to");
  if (writing.topic.empty() && writing.fixed_partitions) options.refuse_unsupported("sink.partitioner", "as 'fixed' for several topics");
  return writing;
}

class TopicWriter final : public StagingWriter {
 public:
  explicit TopicWriter(TopicWriting writing)
      : writing_(std::move(writing)), topics_(topics_or_pattern_of(writing_.options)), cluster_(cluster_for_writing(writing_.options)) {}

  StagingOptions open(OperatorContext& context, const BadRowOptions& errors) override {
    KafkaTopic sink{.brokers = cluster_.brokers, .topic = writing_.topic, .security = cluster_.security, .settings = cluster_.settings};
    sink.markers = writing_.options.required("sink.markers-topic");
    sink.transactional_prefix = writing_.options.required("sink.transactional-id-prefix") + "-";
    sink.errors = errors;
    sink.topic_field = writing_.topic.empty() ? "topic" : "";
    sink.delivery = writing_.exactly_once ? KafkaDelivery::ExactlyOnce : KafkaDelivery::AtLeastOnce;
    sink.fencing = writing_.options.enabled("sink.fencing");
    if (!writing_.exactly_once) sink.buffer_bytes = kUnsentBytes;
    // The option lists its choices in the order of the enum.
    if (const auto codec = writing_.options.choice(property("compression.type"))) sink.compression = static_cast<KafkaCompression>(*codec);
    StagingOptions options = sink.publishing();
    creates_topics_ = is_first_start(context) && writing_.options.enabled(property("allow.auto.create.topics"));
    options.connect = [this, task = context.task(), connect = options.connect](const PublisherContext& publishing) {
      if (std::exchange(creates_topics_, false)) ask_for_topics(publishing.stop);
      auto publisher = connect(publishing);
      if (writing_.fixed_partitions && partition_ < 0) partition_ = static_cast<std::int32_t>(task % count_partitions());
      return publisher;
    };
    options.can_encode = [this] { return !writing_.fixed_partitions || partition_ >= 0; };
    return options;
  }

  void stage(std::string& staged, const OutgoingMessage& message) override {
    stage_field(staged, message.key);
    stage_field(staged, message.value);
    stage_field_by(staged, [&] { stage_extras(staged, message); });
    const auto topic = message.topic();
    if (topic) require_topic(*topic);
    if (!writing_.topic.empty()) return;
    if (!topic) throw PermanentFailure("its metadata 'topic' is NULL, and the table has several topics");
    stage_field(staged, topic);
  }

 private:
  static constexpr Duration kTimeout{10'000};  // for an answer of the cluster
  /// At least once, messages wait for no checkpoint, and each checkpoint must store those that are unsent. So the buffer holds only the
  /// parcel that is being sent and the next one.
  static constexpr std::size_t kUnsentBytes = 8 << 20;

  /// For the sink's thread. A broker with auto.create.topics.enable makes a missing topic when a producer asks for it, as Java's does.
  /// Other brokers answer as if they were still at it, so a topic that does not come is left to the publisher to report.
  void ask_for_topics(const StopSignal& stop) const {
    constexpr int kTries = 50;
    constexpr Duration kBetweenTries{100};
    KafkaClient client(KafkaClient::Role::Writer, cluster_, {{"allow.auto.create.topics", "true"}});
    int tries = 0;
    for (const std::string& topic : topics_of(writing_.options)) {
      auto count = client.partitions(topic, kTimeout);
      while (count && *count == 0 && ++tries < kTries && stop.sleep(kBetweenTries)) count = client.partitions(topic, kTimeout);
      if (!count && (client.lost() || client.refused())) throw Failure(count.error().message);
    }
  }

  /// For the sink's thread.
  std::uint32_t count_partitions() const {
    const auto count = KafkaClient(KafkaClient::Role::Writer, cluster_, {}).partitions(writing_.topic, kTimeout);
    if (!count || *count == 0) throw Failure(count ? "Kafka has no topic '" + writing_.topic + "'" : count.error().message);
    return static_cast<std::uint32_t>(*count);
  }

  void require_topic(std::string_view topic) {
    if (allowed_topics_.contains(topic)) return;
    if (!topics_.has(std::string(topic)))
      throw PermanentFailure("its metadata 'topic' is not one of the table's topics: " + quoted_excerpt(topic));
    allowed_topics_.emplace(topic);
  }

  void stage_extras(std::string& staged, const OutgoingMessage& message) const {
    if (message.times == nullptr && message.headers == nullptr && !writing_.fixed_partitions) return;
    const std::size_t row = message.row;
    const std::int64_t time_ms = message.times == nullptr || message.times->is_null(row) ? 0 : message.times->values<std::int64_t>()[row];
    if (time_ms < 0) throw PermanentFailure("its metadata 'timestamp' is before 1970");
    stage_number(staged, time_ms);
    stage_number(staged, partition_);
    if (message.headers == nullptr || message.headers->is_null(row)) return;
    const Vector& headers = *message.headers;
    for (std::uint32_t entry = headers.begin_of(row); entry < headers.end_of(row); ++entry) {
      const auto name = bytes_or_none(headers.child().child(0), entry);
      if (!name) continue;
      stage_field(staged, name);
      stage_field(staged, bytes_or_none(headers.child().child(1), entry));
    }
  }

  const TopicWriting writing_;
  const kafka::TopicChoice topics_;
  const KafkaCluster cluster_;
  std::set<std::string, std::less<>> allowed_topics_;
  std::atomic<std::int32_t> partition_{-1};  // set by the sink's thread; -1: by key
  bool creates_topics_ = false;              // at the job's first start: a topic that is deleted later is waited for
};

}  // namespace

/// A commit group has one task, which with the 'fixed' partitioner would write to only one partition.
std::optional<std::string> topic_commit_group(const TableSpec& table) {
  const TopicWriting writing = writing_of(table);
  return writing.exactly_once && !writing.fixed_partitions ? std::optional<std::string>("") : std::nullopt;
}

MessageSink topic_sink_of(const TableSpec& table, MessageShape shape) {
  const TopicWriting writing = writing_of(table);
  return {.shape = std::move(shape),
          .topic = writing.topic,
          .metadata = {{"topic", MessageField::Topic}, {"headers", MessageField::Headers}, {"timestamp", MessageField::Timestamp}},
          .writer = [writing] { return std::make_unique<TopicWriter>(writing); }};
}

}  // namespace weir::rows
