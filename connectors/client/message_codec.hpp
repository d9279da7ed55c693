// A format that needs a server of its own, as Avro needs its schema registry. Such a format is a library apart, which a connector gets as
// an option: Kafka<Bid>{…, .codec = avro({.registry = "http://registry:8081"})}.
#pragma once

#include <functional>

#include <weir/connectors/encoder.hpp>
#include <weir/connectors/format.hpp>
#include <weir/connectors/notation.hpp>
#include <weir/connectors/tcp_socket.hpp>
#include <weir/connectors/time_numbers.hpp>
#include <weir/dataflow/operator.hpp>

namespace weir {

enum class MessagePart : std::uint8_t { Value, Key };

/// The header in which Confluent's serializers may name the schema of that part.
constexpr const char* schema_header_of(MessagePart part) { return part == MessagePart::Key ? "__key_schema_id" : "__value_schema_id"; }

/// Lives in the task's thread.
class CodecParser : public RowParser {
 public:
  /// Whether parse() can judge this message now; that is the next call for it. If not, the task is woken when it can. Does not block.
  virtual bool ready(std::string_view message) = 0;
  /// The name of a header that says how to read a message; null if there is none.
  virtual const char* schema_header() const { return nullptr; }
  /// Before ready(): the value of that header, which is borrowed until the message is parsed.
  virtual void set_schema_header(std::optional<std::string_view> /*header*/) {}
};

using CodecEncoder = messaging::Encoder;

struct CodecReading {
  MessagePart part = MessagePart::Value;
  std::optional<TimeUnit> time_unit = {};      // of times that are numbers without a unit
  std::shared_ptr<const ValueType> type = {};  // the values' table with the names that the schema has; null: their own
};

struct CodecWriting {
  std::string topic;  // with `topics_by_record`: what all topics begin with
  const ValueType& value;
  MessagePart part = MessagePart::Value;
  bool topics_by_record = false;
};

struct DeferredHead {
  std::string topic;
  MessagePart part = MessagePart::Value;
  std::string deferred;  // from an encoder of this or an earlier job
};

/// `place` is what errors call the partition.
using MakeCodecParser = std::function<std::unique_ptr<CodecParser>(const std::string& place, const std::string& topic)>;

/// Connectors call the last three functions. A codec for which the first two say all need not have them. Any thread.
class MessageCodec {
 public:
  virtual ~MessageCodec() = default;
  /// `place` is what errors call the partition.
  virtual std::unique_ptr<CodecParser> make_parser(std::string place, OperatorContext& context) const = 0;
  virtual std::unique_ptr<CodecEncoder> make_encoder(const std::string& topic, const ValueType& value) const = 0;

  /// For all partitions of one task. Borrows the codec and the context.
  virtual MakeCodecParser parsers(const CodecReading& /*reading*/, OperatorContext& context) const {
    return [this, &context](const std::string& place, const std::string&) { return make_parser(place, context); };
  }
  virtual std::unique_ptr<CodecEncoder> encoder(const CodecWriting& writing) const {
    if (writing.topics_by_record) throw PermanentFailure("this codec writes to one topic; leave out .topic_field");
    return make_encoder(writing.topic, writing.value);
  }
  /// For the sink's thread. Blocks, and throws as a Publisher does. An error refuses the messages of that topic.
  virtual Result<std::string> deferred_head(const DeferredHead& /*head*/, const StopSignal& /*stop*/) const {
    return Error{"the message was staged by another codec"};
  }
};

/// As notated(). Throws PermanentFailure for a notation of times, which a schema has its own words for.
std::shared_ptr<const ValueType> notated_for_codec(const ValueType& type, const Notation& notation);

/// Owned by the copies of a description.
using SharedCodec = std::shared_ptr<const MessageCodec>;

struct MessageFormat;

/// The encoder of the codec, or of the format if the codec is null. Throws PermanentFailure when the values cannot be written so.
messaging::SharedEncoder make_encoder(const CodecWriting& writing, const MessageFormat& format, const SharedCodec& codec);

}  // namespace weir
