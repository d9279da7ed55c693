#include <weir/kafka_tables/topic_sink.hpp>

#include <algorithm>
#include <atomic>
#include <utility>

#include <weir/base/text.hpp>
#include <weir/kafka/kafka_topic.hpp>
#include <weir/kafka/staged_message.hpp>
#include <weir/kafka/topic_choice.hpp>
#include <weir/tables/row_stager.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

struct TopicWriting {
  TableOptions options;
  MessageShape shape;
  std::string topic = {};  // empty if each row names its own
  // In the batches:
  ColumnList key_places = {};
  ColumnList value_places = {};
  std::optional<std::uint32_t> topic_place = {};
  std::optional<std::uint32_t> headers_place = {};
  std::optional<std::uint32_t> time_place = {};
  bool exactly_once = false;
  bool fixed_partitions = false;  // each task writes to one
};

TopicWriting writing_of(const TableSpec& table, const MessageShape& shape) {
  const TableOptions& options = table.options;
  TopicWriting writing{options, shape};
  if (const std::vector<std::string> topics = topics_of(options); topics.size() == 1) writing.topic = topics.front();
  writing.value_places = written_places(table, shape.value.columns());
  if (shape.key) writing.key_places = written_places(table, shape.key->columns());
  for (std::uint32_t column = 0; column < table.columns.size(); ++column) {
    if (table.columns[column].is_virtual) continue;
    const auto& metadata = table.columns[column].metadata;
    if (metadata == "topic") writing.topic_place = written_places(table, {column}).front();
    if (metadata == "headers") writing.headers_place = written_places(table, {column}).front();
    if (metadata == "timestamp") writing.time_place = written_places(table, {column}).front();
  }
  writing.exactly_once = options.choice("sink.delivery-guarantee", {"exactly-once", "at-least-once", "none"}) == 0U;
  writing.fixed_partitions = options.choice("sink.partitioner", {"fixed", "default", "round-robin"}) == 0U;
  if (writing.topic.empty() && !writing.topic_place)
    throw TableError("a table of several topics needs a column for the metadata 'topic' to be written to");
  if (writing.topic.empty() && writing.fixed_partitions)
    options.refuse("sink.partitioner", "is not supported as 'fixed' for several topics");
  shape.value.check_writing(writing.topic);
  if (shape.key) shape.key->check_writing(writing.topic);
  return writing;
}

/// Encodes keys or values.
class SideBytes {
 public:
  SideBytes(const MessageSide& side, const ColumnList& places, const std::string& topic)
      : places_(places), is_raw_(side.is_raw()), encoder_(side.encoder(topic)), waiting_(dynamic_cast<WaitingEncoder*>(encoder_.get())) {}

  void prepare(const StopSignal& stop) const {
    if (waiting_ != nullptr) waiting_->prepare(stop);
  }
  bool ready() const { return waiting_ == nullptr || waiting_->ready(); }
  void bind(const RowBatch& batch) {
    columns_ = batch.columns_at(places_);
    encoder_->bind(columns_);
  }
  void stage(std::string& staged, std::size_t row, Sign sign) {
    if (is_raw_ && columns_.front()->is_null(row)) return stage_field(staged, std::nullopt);
    bytes_.clear();
    encoder_->append(bytes_, row, sign);
    stage_field(staged, bytes_.view());
  }

 private:
  const ColumnList& places_;
  bool is_raw_;
  std::unique_ptr<RowEncoder> encoder_;
  WaitingEncoder* waiting_;  // the encoder, if it is one
  Vectors columns_;
  RowBytes bytes_;
};

std::optional<std::string_view> bytes_or_none(const Vector& texts, std::size_t row) {
  return texts.is_null(row) ? std::nullopt : std::optional(texts.values<Text>()[row].view());
}

kafka::TopicChoice topic_choice_of(const TableOptions& options) {
  KafkaReading named;
  named.topics = topics_of(options);
  named.pattern = options.text("topic-pattern").value_or("");
  return kafka::TopicChoice(named);
}

class TopicStager final : public RowStager {
 public:
  explicit TopicStager(TopicWriting writing)
      : writing_(std::move(writing)),
        topics_(topic_choice_of(writing_.options)),
        cluster_(cluster_for_writing(writing_.options)),
        value_(writing_.shape.value, writing_.value_places, writing_.topic) {
    if (writing_.shape.key) key_.emplace(*writing_.shape.key, writing_.key_places, writing_.topic);
  }

  StagingOptions open(OperatorContext& context) override {
    KafkaTopic sink{.brokers = cluster_.brokers, .topic = writing_.topic, .security = cluster_.security, .settings = cluster_.settings};
    sink.markers = writing_.options.text("sink.markers-topic").value_or(sink.markers);
    sink.transactional_prefix = writing_.options.text("sink.transactional-id-prefix").value_or("weir") + "-";
    sink.topic_field = writing_.topic.empty() ? "topic" : "";
    sink.delivery = writing_.exactly_once ? KafkaDelivery::ExactlyOnce : KafkaDelivery::AtLeastOnce;
    StagingOptions options = sink.publishing();
    options.connect = [this, task = context.task(), connect = options.connect](const PublisherContext& publishing) {
      value_.prepare(publishing.stop);
      if (key_) key_->prepare(publishing.stop);
      auto publisher = connect(publishing);
      if (writing_.fixed_partitions && partition_ < 0) partition_ = static_cast<std::int32_t>(task % count_partitions());
      return publisher;
    };
    options.can_encode = [this] { return value_.ready() && (!key_ || key_->ready()) && (!writing_.fixed_partitions || partition_ >= 0); };
    return options;
  }

  void bind(const RowBatch& batch) override {
    batch_ = &batch;
    value_.bind(batch);
    if (key_) key_->bind(batch);
  }

  void append(std::string& staged, std::size_t row) override {
    const Sign sign = batch_->sign(row);
    if (key_) key_->stage(staged, row, 1);
    else stage_field(staged, std::nullopt);
    if (sign < 0 && writing_.shape.kind == KafkaTable::Upsert) stage_field(staged, std::nullopt);
    else value_.stage(staged, row, sign);
    stage_field_by(staged, [&] { stage_extras(staged, row); });
    if (!writing_.topic_place) return;
    const auto topic = bytes_or_none(batch_->column(*writing_.topic_place), row);
    if (topic) require_topic(*topic);
    if (!writing_.topic.empty()) return;
    if (!topic) throw PermanentFailure("its metadata 'topic' is NULL, and the table has several topics");
    stage_field(staged, topic);
  }

 private:
  /// For the sink's thread.
  std::uint32_t count_partitions() const {
    constexpr Duration kPatience{10'000};  // of a cluster that has just answered
    const auto count = KafkaClient(KafkaClient::Role::Writer, cluster_, {}).partitions(writing_.topic, kPatience);
    if (!count || *count == 0) throw Failure(count ? "Kafka has no topic '" + writing_.topic + "'" : count.error().message);
    return static_cast<std::uint32_t>(*count);
  }

  void require_topic(std::string_view topic) {
    if (allowed_topics_.contains(topic)) return;
    if (!topics_.has(std::string(topic))) throw PermanentFailure("its metadata 'topic' is none of the table's: " + quoted_excerpt(topic));
    allowed_topics_.emplace(topic);
  }

  void stage_extras(std::string& staged, std::size_t row) const {
    if (!writing_.time_place && !writing_.headers_place && !writing_.fixed_partitions) return;
    const Vector* times = writing_.time_place ? &batch_->column(*writing_.time_place) : nullptr;
    const std::int64_t time_ms = times == nullptr || times->is_null(row) ? 0 : times->values<std::int64_t>()[row];
    if (time_ms < 0) throw PermanentFailure("its metadata 'timestamp' is before 1970");
    stage_number(staged, time_ms);
    stage_number(staged, partition_);
    if (!writing_.headers_place || batch_->column(*writing_.headers_place).is_null(row)) return;
    const Vector& headers = batch_->column(*writing_.headers_place);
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
  SideBytes value_;
  std::optional<SideBytes> key_;
  std::set<std::string, std::less<>> allowed_topics_;
  std::atomic<std::int32_t> partition_{-1};  // set by the sink's thread; -1: by key
  const RowBatch* batch_ = nullptr;
};

}  // namespace

void check_topic_sink(const TableSpec& table, const MessageShape& shape) { writing_of(table, shape); }

GraphNode topic_sink(const TableSpec& table, const MessageShape& shape, const WritePlan& plan) {
  return staged_sink_node(plan.name, [writing = writing_of(table, shape)] { return std::make_unique<TopicStager>(writing); });
}

}  // namespace weir::rows
