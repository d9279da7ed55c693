#include <weir/kafka_tables/message_metadata.hpp>

#include <array>
#include <map>
#include <utility>

#include <weir/kafka/topic_choice.hpp>

namespace weir::rows {

std::vector<MetadataKey> message_metadata() {
  const DataType text = DataType::of(TypeId::VarChar);
  return {{"topic", text.not_null()},
          {"headers", DataType::map(text, DataType::of(TypeId::Bytes)).not_null()},
          {"timestamp", DataType::of(TypeId::TimestampLtz, kMillisPrecision).not_null()},
          {"partition", DataType::of(TypeId::Int).not_null()},
          {"offset", DataType::of(TypeId::BigInt).not_null()},
          {"timestamp-type", text.not_null()}};
}

MetadataColumn::MetadataColumn(MessageMetadata which, const std::string& partition)
    : which_(which),
      topic_(kafka::topic_of(partition)),
      partition_(kafka::number_in(partition)),
      values_(message_metadata()[static_cast<std::size_t>(which)].type) {}

void MetadataColumn::add(const FetchedMessage& message) {
  constexpr std::array<std::string_view, 3> kClocks{"NoTimestampType", "CreateTime", "LogAppendTime"};
  switch (which_) {
    case MessageMetadata::Topic: return values_.push(topic_);
    case MessageMetadata::Headers: return add_headers(message);
    case MessageMetadata::Timestamp: return values_.push(message.time().ms);
    case MessageMetadata::Partition: return values_.push(partition_);
    case MessageMetadata::Offset: return values_.push(message.offset());
    case MessageMetadata::TimestampType: return values_.push(Text(kClocks[static_cast<std::size_t>(message.time().clock)]));
  }
}

/// Of headers with one name the last stays.
void MetadataColumn::add_headers(const FetchedMessage& message) {
  std::map<std::string_view, FetchedMessage::Bytes> headers;
  message.each_header([&](std::string_view name, FetchedMessage::Bytes value) { headers[name] = value; });
  Vector& entries = values_.edit_child();
  for (const auto& [name, value] : headers) {
    entries.edit_child(0).push(Text(name));
    if (value) entries.edit_child(1).push(Text(*value));
    else entries.edit_child(1).push_null();
    entries.push_nested();
  }
  values_.push_nested();
}

VectorPtr MetadataColumn::take() { return share(std::exchange(values_, values_.empty_copy())); }

}  // namespace weir::rows
