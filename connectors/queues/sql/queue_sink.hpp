// A queue as the sink of a table: its messages have a payload and a topic, which may also be a channel or a routing key.
#pragma once

#include <weir/connectors/staged_fields.hpp>
#include <weir/tables/message_sink.hpp>

namespace weir::rows {

/// Stages what queue_output.hpp describes.
inline void stage_confirmed(std::string& staged, std::string_view topic, std::string_view payload) {
  stage_field(staged, topic);
  stage_field(staged, payload);
}

/// A value.
struct QueueSink {
  MessageSide payload;
  std::string topic;
  std::string topic_key;                    // of the metadata by which a row names another topic; empty: there is none
  std::function<StagingOptions()> staging;  // for each task; its encoder is not used
  std::function<void(std::string& staged, std::string_view topic, std::string_view payload)> stage = stage_confirmed;
};

class QueueWriter final : public MessageWriter {
 public:
  explicit QueueWriter(QueueSink sink) : sink_(std::move(sink)) {}

  StagingOptions open(OperatorContext& /*context*/, const BadRowOptions& errors) override {
    StagingOptions options = sink_.staging();
    options.errors = errors;
    return options;
  }
  void stage(std::string& staged, const OutgoingMessage& message) override {
    sink_.stage(staged, message.topic().value_or(sink_.topic), message.value.value_or(""));
  }

 private:
  const QueueSink sink_;
};

inline MessageSink queue_sink(const QueueSink& sink) {
  MessageSink messages{{sink.payload}, sink.topic, {}, [sink] { return std::make_unique<QueueWriter>(sink); }};
  if (!sink.topic_key.empty()) messages.metadata.push_back({sink.topic_key, MessageField::Topic});
  return messages;
}

}  // namespace weir::rows
