// A message with its topic: an MQTT topic, a Redis channel or an AMQP routing key.
//
//   Mqtt<TopicMessage<Reading>>{.topic = "sensors/#", …}      each record says which sensor it is from
//
// A sink sends such a record to the sink's own topic with the record's appended.
#pragma once

#include <string>

#include <weir/connectors/message_codec.hpp>
#include <weir/connectors/message_format.hpp>

namespace weir {

template <class T>
struct TopicMessage {
  std::string topic = {};
  T value{};
};

template <class T>
constexpr auto weir_fields(const TopicMessage<T>*) {
  return std::make_tuple(make_field("topic", &TopicMessage<T>::topic), make_field("value", &TopicMessage<T>::value));
}
template <class T>
constexpr std::string_view weir_record_name(const TopicMessage<T>*) {
  return "TopicMessage";
}

/// Where a record has its value and its topic, and how the value is written.
struct QueueRecord {
  ValuePart value;
  std::optional<ValuePart> topic;  // a std::string
  MessageFormat format;
  SharedCodec codec = {};  // in place of the format
};

namespace detail {

template <class T>
QueueRecord parts_of_message(const T*) {
  return {{{}, 0, &value_type<T>()}, std::nullopt, {kUsualFormat<T>}};
}
template <class T>
QueueRecord parts_of_message(const TopicMessage<T>*) {
  const std::vector<ValuePart>& parts = value_type<TopicMessage<T>>().parts;
  return {parts[1], parts[0], {kUsualFormat<T>}};
}

}  // namespace detail

/// Without a `format`, text for std::string and JSON for all else.
template <class T>
QueueRecord queue_record(std::optional<RowFormat> format, std::optional<TimeUnit> time_unit = {}, const Notation& notation = {},
                         const SharedCodec& codec = {}) {
  QueueRecord record = detail::parts_of_message(static_cast<const T*>(nullptr));
  record.format = {.format = format.value_or(record.format.format), .time_unit = time_unit, .notation = notation};
  record.codec = codec;
  return record;
}

}  // namespace weir
