// A message as a sink keeps it until it is published; see connectors/staged_fields.hpp.
//
//   rows    := (key:field value:field extras:field topic:field?)*                the topic: what follows the sink's own, if the layout has it
//   extras  := nothing | time:number partition:number (name:field value:field)*  time 0: now; partition -1: by key
//   layout  := ("topics" heads?)? "unmarked"?                                    the latter of a sink that wrote no markers
//   heads   := "\n" value:line "\n" key:line "\n"                                what codecs have left to do; see deferred_heads.hpp
#pragma once

#include <weir/connectors/staged_fields.hpp>

namespace weir {

inline constexpr std::string_view kLayoutWithTopics = "topics";
inline constexpr std::string_view kLayoutUnmarked = "unmarked";

/// Borrows its bytes.
struct StagedKafkaMessage {
  std::optional<std::string_view> key = {};
  std::optional<std::string_view> value = {};
  std::int64_t time_ms = 0;
  std::int32_t partition = -1;
  std::string_view headers = {};  // fields
  std::string_view topic = {};
  std::size_t offset = 0;  // in its parcel
  std::size_t bytes = 0;   // as it is staged, which is about what is sent
};

/// The one that begins at `offset`.
[[gnu::always_inline]] inline StagedKafkaMessage staged_message_at(std::string_view rows, std::size_t offset, std::string_view layout) {
  StagedFields fields(rows.substr(offset));
  StagedKafkaMessage message{.key = fields.optional_field(), .value = fields.optional_field(), .offset = offset};
  if (const std::string_view bytes = fields.field(); !bytes.empty()) {
    StagedFields extras(bytes);
    message.time_ms = extras.number();
    message.partition = static_cast<std::int32_t>(extras.number());
    message.headers = bytes.substr(bytes.size() - extras.bytes_left());
  }
  if (layout.starts_with(kLayoutWithTopics)) message.topic = fields.field();
  message.bytes = rows.size() - offset - fields.bytes_left();
  return message;
}

}  // namespace weir
