#include <weir/kafka/kafka_topic.hpp>

#include <charconv>

#include <weir/kafka/topic_publisher.hpp>
#include <weir/kafka/topic_rules.hpp>

namespace weir {
namespace {

constexpr std::size_t kUsualMessageLimit = 1'000'000;  // bytes; librdkafka's default
constexpr std::size_t kMessageOverhead = 36;           // bytes that librdkafka adds before it compares

/// Stages records in the form that staged_message.hpp describes.
class MessageStager {
 public:
  MessageStager(const KafkaTopic& options, const ValueType& record, const ValueType& value, const std::optional<ChangeSides>& sides)
      : message_(&record == &value || sides ? nullptr : &record),
        sides_(sides),
        encoder_(value, {.format = options.format.value_or(value.kind == Kind::Text ? RowFormat::Text : RowFormat::Json),
                         .delimiter = options.delimiter,
                         .times = options.times,
                         .notation = options.notation}),
        codec_(options.codec ? options.codec->make_encoder(options.topic, value) : nullptr),
        partitioning_(options.partitioning),
        timestamps_(options.timestamps) {
    if (message_ != nullptr && !options.key.empty()) throw PermanentFailure("Kafka: a KafkaMessage has its own key; leave out .key");
    if (message_ == nullptr && partitioning_ == KafkaPartitioning::Given)
      throw PermanentFailure("Kafka: only a KafkaMessage can name its partition; write those, or leave out .partitioning");
    if (!options.key.empty()) key_ = &field_named(value, options.key);
    if (!options.topic_field.empty()) topic_ = &field_named(value, options.topic_field);
  }

  void operator()(std::string& rows, const void* record, EventTime time) const {
    const bool is_wanted = timestamps_ == KafkaTimestamps::EventTime && time != EventTime::max();
    const std::int64_t time_ms = is_wanted ? std::max<std::int64_t>(0, time.ms) : 0;
    if (message_ != nullptr) stage_message(rows, record, time_ms);
    else if (sides_) stage_change(rows, record, time_ms);
    else stage_row(rows, record, record, time_ms);
  }

  const std::shared_ptr<CodecEncoder>& codec() const { return codec_; }

 private:
  void encode(std::string& rows, const void* value) const {
    if (codec_) codec_->append(rows, value);
    else encoder_.append(rows, value);
  }

  /// Null for an optional value that is absent.
  static const void* present_in(const ValuePart& part, const void* whole) {
    const void* present = part.type->kind == Kind::Optional ? nullptr : part.of(whole);
    if (present == nullptr) part.type->each(part.of(whole), [&](const void* element) { present = element; });
    return present;
  }

  /// A field that is absent if the value is, or if there is no such part.
  static void stage_bare(std::string& rows, const ValuePart* part, const void* whole) {
    if (part == nullptr || whole == nullptr || present_in(*part, whole) == nullptr) stage_field(rows, std::nullopt);
    else stage_field_by(rows, [&] { append_bare(rows, *part->type, part->of(whole)); });
  }

  void stage_value(std::string& rows, const void* value) const {
    if (value == nullptr) stage_field(rows, std::nullopt);
    else stage_field_by(rows, [&] { encode(rows, value); });
  }

  /// Key and topic are those of `row`; without a `value` it is a tombstone.
  void stage_row(std::string& rows, const void* row, const void* value, std::int64_t time_ms) const {
    stage_bare(rows, key_, row);
    stage_value(rows, value);
    stage_field_by(rows, [&] {
      if (time_ms == 0) return;
      stage_number(rows, time_ms);
      stage_number(rows, -1);
    });
    if (topic_ != nullptr) stage_bare(rows, topic_, row);
  }

  void stage_change(std::string& rows, const void* change, std::int64_t time_ms) const {
    const auto place_of = [&](const void* row) {
      std::string place;
      stage_bare(place, key_, row);
      stage_bare(place, topic_, row);
      return place;
    };
    const void* before = sides_->before(change);
    const void* after = sides_->after(change);
    if (before != nullptr && (after == nullptr || place_of(before) != place_of(after))) stage_row(rows, before, nullptr, time_ms);
    if (after != nullptr) stage_row(rows, after, after, time_ms);
  }

  void stage_message(std::string& rows, const void* record, std::int64_t time_ms) const {
    const std::vector<ValuePart>& parts = message_->parts;  // in the order in which KafkaMessage names them
    const void* value = present_in(parts[1], record);
    if (topic_ != nullptr && value == nullptr) throw PermanentFailure("Kafka: a message without a value has no field to name its topic");
    stage_bare(rows, &parts.front(), record);
    stage_value(rows, value);
    stage_field_by(rows, [&] {
      const std::int64_t own_ms = static_cast<const EventTime*>(parts[2].of(record))->ms;
      stage_number(rows, own_ms > 0 ? own_ms : time_ms);
      stage_number(rows, partitioning_ == KafkaPartitioning::Given ? load<std::int32_t>(parts[4].of(record)) : -1);
      parts[3].type->each(parts[3].of(record), [&](const void* header) {
        for (const ValuePart& side : parts[3].type->element->parts) stage_bare(rows, &side, header);
      });
    });
    if (topic_ != nullptr) stage_bare(rows, topic_, value);
  }

  const ValueType* message_;  // null unless records are KafkaMessages
  std::optional<ChangeSides> sides_;
  const ValuePart* key_ = nullptr;
  const ValuePart* topic_ = nullptr;
  MessageEncoder encoder_;
  std::shared_ptr<CodecEncoder> codec_;  // owned with the sink's thread, which prepares it; may be null
  KafkaPartitioning partitioning_;
  KafkaTimestamps timestamps_;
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

void require_writable(const KafkaTopic& options) {
  if (options.topic.empty() && options.topic_field.empty()) throw PermanentFailure("Kafka: no topic is named; set .topic");
  if (options.delivery == KafkaDelivery::ExactlyOnce && (options.markers.empty() || options.markers == options.topic))
    throw PermanentFailure("Kafka: markers need a topic of their own; set .markers");
  if (options.codec && !options.topic_field.empty())
    throw PermanentFailure("Kafka: a codec registers its schema for one topic; leave out .topic_field, and have a sink for each topic");
  for (const std::string own : {"transactional.id", "isolation.level"}) {
    if (options.settings.contains(own)) throw PermanentFailure("Kafka setting " + own + ": the sink sets it itself; leave it out");
  }
}

/// Finds what is wrong with the messages of a record before a checkpoint has them.
auto message_check(const KafkaTopic& options, std::shared_ptr<const KnownRules> known, std::string layout) {
  std::size_t limit = kUsualMessageLimit;
  if (const auto given = options.settings.find("message.max.bytes"); given != options.settings.end())
    std::from_chars(given->second.data(), given->second.data() + given->second.size(), limit);
  return [limit, known = std::move(known), layout = std::move(layout)](std::string_view rows) -> std::optional<RowFault> {
    for (std::size_t at = 0; at < rows.size();) {
      const StagedKafkaMessage message = staged_message_at(rows, at, layout);
      if (const std::size_t bytes = message.bytes + kMessageOverhead; bytes > limit) {
        return RowFault{"value", "Kafka: a message is too large; raise message.max.bytes in .settings and for the topic: " +
                                     std::to_string(bytes) + " bytes, at most " + std::to_string(limit)};
      }
      if (auto fault = known ? known->fault_of_content(message) : std::nullopt) return fault;
      at += message.bytes;
    }
    return std::nullopt;
  };
}

std::string describe_staged(const std::string& topic, const StagedKafkaMessage& message) {
  std::string json;
  const auto append = [&](std::string_view before, std::optional<std::string_view> bytes) {
    json += before;
    if (bytes) append_json_bytes(json, *bytes);
    else json += "null";
  };
  append(R"({"topic":)", topic + std::string(message.topic));
  append(R"(,"key":)", message.key);
  append(R"(,"value":)", message.value);
  if (message.time_ms != 0) json.append(R"(,"time":)").append(std::to_string(message.time_ms));
  if (message.partition != -1) json.append(R"(,"partition":)").append(std::to_string(message.partition));
  std::string_view before = R"(,"headers":[[)";
  for (StagedFields headers(message.headers); !headers.empty(); before = "],[") {
    append(before, headers.field());
    append(",", headers.optional_field());
  }
  return json + (message.headers.empty() ? "}" : "]]}");
}

}  // namespace

StagingOptions KafkaTopic::staging(const ValueType& record, const ValueType& value, const std::optional<ChangeSides>& sides) const {
  require_writable(*this);
  const bool once = delivery == KafkaDelivery::ExactlyOnce;
  const bool by_record = !topic_field.empty();
  // A job that would fail does so before a checkpoint has the message. Otherwise the publisher decides, which reads the rules anew.
  const auto known = errors.rows == BadRows::Fail ? std::make_shared<KnownRules>() : nullptr;
  const KafkaWriting writing{
      {brokers, security, settings}, topic, once ? markers : "", codec_of(compression), transactional_prefix, by_record, known};
  const MessageStager stager(*this, record, value, sides);
  const auto connect = [writing, encoder = stager.codec()](const PublisherContext& context) {
    if (encoder) encoder->prepare(context.stop);
    return connect_to_topic(writing, context);
  };
  const auto describe = [topic = topic](std::string_view rows, const std::string& layout) {
    return describe_staged(topic, staged_message_at(rows, 0, layout));
  };
  const std::string layout = std::string(by_record ? kLayoutWithTopics : "").append(once ? "" : kLayoutUnmarked);
  return {.encode = nullptr,
          .connect = connect,
          .buffer_bytes = buffer_bytes,
          .can_encode = [encoder = stager.codec()] { return !encoder || encoder->ready(); },
          .errors = errors,
          .place = by_record ? "topics '" + topic + "*'" : "topic '" + topic + "'",
          .record = &record,
          .describe = describe,
          .check = message_check(*this, known, layout),
          .layout = layout,
          .encode_timed = stager,
          .publishing = once ? Publishing::AfterCheckpoint : Publishing::AtOnce};
}

}  // namespace weir
