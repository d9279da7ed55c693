#include <weir/kafka/kafka_topic.hpp>

#include <charconv>

#include <weir/connectors/staged_fields.hpp>
#include <weir/kafka/topic_publisher.hpp>

namespace weir {
namespace {

constexpr std::size_t kUsualMessageLimit = 1'000'000;  // bytes; librdkafka's default
constexpr std::size_t kMessageOverhead = 36;           // bytes that librdkafka adds before it compares

/// Stages records in the form that topic_publisher.hpp describes.
class MessageStager {
 public:
  MessageStager(const KafkaTopic& options, const ValueType& record, const ValueType& value)
      : message_(&record == &value ? nullptr : &record),
        encoder_(value, {.format = options.format.value_or(value.kind == Kind::Text ? RowFormat::Text : RowFormat::Json),
                         .delimiter = options.delimiter,
                         .times = options.times}),
        codec_(options.codec ? options.codec->make_encoder(options.topic, value) : nullptr),
        partitioning_(options.partitioning) {
    if (message_ != nullptr && !options.key.empty()) throw PermanentFailure("Kafka: a KafkaMessage has its own key; leave out .key");
    if (message_ == nullptr && partitioning_ == KafkaPartitioning::Given)
      throw PermanentFailure("Kafka: only a KafkaMessage can name its partition; write those, or leave out .partitioning");
    if (!options.key.empty()) key_ = &field_named(value, options.key);
    if (const auto limit = options.settings.find("message.max.bytes"); limit != options.settings.end())
      std::from_chars(limit->second.data(), limit->second.data() + limit->second.size(), limit_bytes_);
  }

  void operator()(std::string& rows, const void* record) const {
    const std::size_t before = rows.size();
    if (message_ != nullptr) stage_message(rows, record);
    else stage_plain(rows, record);
    // Once a checkpoint has the message, the job could not get past it.
    if (const std::size_t bytes = rows.size() - before + kMessageOverhead; bytes > limit_bytes_) {
      throw PermanentFailure("Kafka: a message is too large; raise message.max.bytes in .settings and for the topic: " +
                             std::to_string(bytes) + " bytes, at most " + std::to_string(limit_bytes_));
    }
  }

  const std::shared_ptr<CodecEncoder>& codec() const { return codec_; }

 private:
  void encode(std::string& rows, const void* value) const {
    if (codec_) codec_->append(rows, value);
    else encoder_.append(rows, value);
  }

  /// A field that is absent if the value is.
  template <class Append>
  static void stage_value(std::string& rows, const ValueType& type, const void* value, Append append) {
    const void* present = type.kind == Kind::Optional ? nullptr : value;
    if (present == nullptr) type.each(value, [&](const void* element) { present = element; });
    if (present == nullptr) stage_field(rows, std::nullopt);
    else stage_field_by(rows, [&] { append(present); });
  }

  static void stage_key(std::string& rows, const ValuePart& key, const void* record) {
    stage_value(rows, *key.type, key.of(record), [&](const void*) { append_bare(rows, *key.type, key.of(record)); });
  }

  void stage_plain(std::string& rows, const void* record) const {
    if (key_ != nullptr) stage_key(rows, *key_, record);
    else stage_field(rows, std::nullopt);
    stage_field_by(rows, [&] { encode(rows, record); });
    stage_field(rows, "");
  }

  void stage_message(std::string& rows, const void* record) const {
    const std::vector<ValuePart>& parts = message_->parts;  // in the order in which KafkaMessage names them
    stage_key(rows, parts[0], record);
    stage_value(rows, *parts[1].type, parts[1].of(record), [&](const void* value) { encode(rows, value); });
    stage_field_by(rows, [&] {
      stage_number(rows, std::max<std::int64_t>(0, static_cast<const EventTime*>(parts[2].of(record))->ms));
      stage_number(rows, partitioning_ == KafkaPartitioning::Given ? load<std::int32_t>(parts[4].of(record)) : -1);
      parts[3].type->each(parts[3].of(record), [&](const void* header) {
        for (const ValuePart& side : parts[3].type->element->parts) stage_key(rows, side, header);
      });
    });
  }

  const ValueType* message_;  // null when records are plain values
  const ValuePart* key_ = nullptr;
  MessageEncoder encoder_;
  std::shared_ptr<CodecEncoder> codec_;  // owned with the sink's thread, which prepares it; may be null
  KafkaPartitioning partitioning_;
  std::size_t limit_bytes_ = kUsualMessageLimit;
};

const char* codec_of(KafkaCompression compression) {
  switch (compression) {
    case KafkaCompression::Gzip: return "gzip";
    case KafkaCompression::Snappy: return "snappy";
    case KafkaCompression::Lz4: return "lz4";
    case KafkaCompression::Zstd: return "zstd";
    case KafkaCompression::None: break;
  }
  return "none";
}

}  // namespace

StagingOptions KafkaTopic::staging(const ValueType& record, const ValueType& value) const {
  if (topic.empty()) throw PermanentFailure("Kafka: no topic is named; set .topic");
  if (markers.empty() || markers == topic) throw PermanentFailure("Kafka: markers need a topic of their own; set .markers");
  for (const std::string own : {"transactional.id", "isolation.level"}) {
    if (settings.contains(own)) throw PermanentFailure("Kafka setting " + own + ": the sink sets it itself; leave it out");
  }
  const KafkaWriting writing{{brokers, security, settings}, topic, markers, codec_of(compression)};
  const MessageStager stager(*this, record, value);
  const auto connect = [writing, encoder = stager.codec()](const PublisherContext& context) {
    if (encoder) encoder->prepare(context.stop);
    return connect_to_topic(writing, context);
  };
  const auto can_encode = [encoder = stager.codec()] { return !encoder || encoder->ready(); };
  return {.encode = stager, .connect = connect, .buffer_bytes = buffer_bytes, .can_encode = can_encode};
}

}  // namespace weir
