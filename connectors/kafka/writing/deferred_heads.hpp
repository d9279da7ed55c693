// A message of a codec begins with the id of its schema, which the registry gives for the subject of the message's topic. If records choose
// their topics, the task cannot wait for that. It leaves room, and the sink's thread fills in the ids when it publishes. What it needs for
// that is in the layout of the staged rows (staged_message.hpp), so that it also holds for the rows of older code. One thread.
#pragma once

#include <array>
#include <map>

#include <weir/connectors/message_codec.hpp>
#include <weir/connectors/refusals.hpp>
#include <weir/kafka/staged_message.hpp>

namespace weir {

/// The part of a layout that says what is deferred; empty if nothing is. The encoders may be null.
std::string deferred_layout(const CodecEncoder* value, const CodecEncoder* key);

class DeferredHeads {
 public:
  /// `topic`: what all topics begin with. The signal must outlive this.
  DeferredHeads(std::string topic, SharedCodec value, SharedCodec key, const StopSignal& stop)
      : topic_(std::move(topic)), codecs_{std::move(value), std::move(key)}, stop_(stop) {}

  /// The rows that the parcel's messages are to be taken from: its own, or a copy that lasts until the next call.
  std::string_view open(const Parcel& parcel);
  /// Completes one of these messages in place. Blocks, and throws as a Publisher does.
  std::optional<RowFault> complete(const StagedKafkaMessage& message);

 private:
  template <class T>
  using ByPart = std::array<T, 2>;  // in the order of MessagePart

  std::optional<RowFault> complete(MessagePart part, std::string_view topic, std::optional<std::string_view> bytes);

  const std::string topic_;
  const ByPart<SharedCodec> codecs_;
  const StopSignal& stop_;
  ByPart<std::string> deferred_;
  ByPart<std::map<std::string, Result<std::string>, std::less<>>> heads_;  // by topic
  std::string rows_;
};

}  // namespace weir
