// A Kafka message with all that belongs to it. Where the value alone will do, records are plain:
//
//   pipeline.source("bids", Kafka<Bid>{…})                     records are Bid
//   pipeline.source("bids", Kafka<KafkaMessage<Bid>>{…})       records have key, time and headers, too
//
// A value that may be absent, KafkaMessage<std::optional<Bid>>, makes records of the messages by which a compacted topic deletes a key.
// Written to a KafkaTopic, key, headers and time go with the value. A header without a value is read as an empty one, unless the values
// of headers may be absent too: KafkaMessage<Bid, std::optional<std::string>>.
//
// A key is bytes, unless it has a type of its own: KeyedKafkaMessage<BidKey, Bid>. Then it is JSON, or what the `key_codec` says.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <weir/record/record.hpp>

namespace weir {

template <class T, class Header = std::string, class Key = std::string>
struct KafkaMessage {
  static_assert(std::same_as<Header, std::string> || std::same_as<Header, std::optional<std::string>>,
                "KafkaMessage: the value of a header is a std::string or an optional one");

  std::optional<Key> key = {};
  T value{};
  EventTime time = EventTime::min();  // by the writer's clock or the broker's, as the topic is set; min(): none
  std::vector<std::pair<std::string, Header>> headers = {};
  std::int32_t partition = -1;  // this and the offset: of a message that was read
  std::int64_t offset = -1;
};

template <class Key, class T>
using KeyedKafkaMessage = KafkaMessage<T, std::string, Key>;

template <class T, class Header, class Key>
constexpr auto weir_fields(const KafkaMessage<T, Header, Key>*) {
  using Message = KafkaMessage<T, Header, Key>;
  return std::make_tuple(make_field("key", &Message::key), make_field("value", &Message::value), make_field("time", &Message::time),
                         make_field("headers", &Message::headers), make_field("partition", &Message::partition),
                         make_field("offset", &Message::offset));
}
template <class T, class Header, class Key>
constexpr std::string_view weir_record_name(const KafkaMessage<T, Header, Key>*) {
  return "KafkaMessage";
}

namespace detail {

/// What the bytes of a message's value are read as or written from.
template <class T>
struct KafkaValue {
  using type = T;
  static constexpr bool whole = false;
};
template <class T, class Header, class Key>
struct KafkaValue<KafkaMessage<T, Header, Key>> {
  using type = T;
  static constexpr bool whole = true;
};
template <class T, class Header, class Key>
struct KafkaValue<KafkaMessage<std::optional<T>, Header, Key>> {
  using type = T;
  static constexpr bool whole = true;
};

}  // namespace detail
}  // namespace weir
