// A format that needs a server of its own, as Avro needs its schema registry. Such a format is a library apart, which a connector gets as
// an option: Kafka<Bid>{…, .codec = avro({.registry = "http://registry:8081"})}.
#pragma once

#include <weir/connectors/format.hpp>
#include <weir/connectors/tcp_socket.hpp>
#include <weir/dataflow/operator.hpp>

namespace weir {

/// Lives in the task's thread.
class CodecParser : public RowParser {
 public:
  /// Whether parse() can judge this message now. If not, the task is woken when it can. Does not block.
  virtual bool ready(std::string_view message) = 0;
};

class CodecEncoder {
 public:
  virtual ~CodecEncoder() = default;
  /// For the sink's thread. Blocks, and throws as a Publisher does.
  virtual void prepare(const StopSignal& stop) = 0;
  /// Whether prepare() has succeeded, so that append() may be called. Both are for the task's thread.
  virtual bool ready() const = 0;
  virtual void append(std::string& out, const void* value) const = 0;
};

/// Any thread.
class MessageCodec {
 public:
  virtual ~MessageCodec() = default;
  /// `place` is what errors call the partition.
  virtual std::unique_ptr<CodecParser> make_parser(std::string place, OperatorContext& context) const = 0;
  virtual std::unique_ptr<CodecEncoder> make_encoder(const std::string& topic, const ValueType& value) const = 0;
};

/// Owned by the copies of a description.
using SharedCodec = std::shared_ptr<const MessageCodec>;

}  // namespace weir
