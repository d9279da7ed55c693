#include <weir/tables/message_metadata.hpp>

#include <array>
#include <map>
#include <utility>

namespace weir::rows {

DataType metadata_type(MessageField field) {
  const DataType text = DataType::of(TypeId::VarChar);
  switch (field) {
    case MessageField::Headers: return DataType::map(text, DataType::of(TypeId::Bytes)).not_null();
    case MessageField::Timestamp:
    case MessageField::OffsetAsTime: return DataType::of(TypeId::TimestampLtz, kMillisPrecision).not_null();
    case MessageField::Partition: return DataType::of(TypeId::Int).not_null();
    case MessageField::Offset: return DataType::of(TypeId::BigInt).not_null();
    default: return text.not_null();
  }
}

void MetadataColumn::add(const messaging::Message& message) {
  constexpr std::array<std::string_view, 3> kClocks{"NoTimestampType", "CreateTime", "LogAppendTime"};
  switch (field_) {
    case MessageField::Topic: return message.topic != nullptr ? values_.push(Text(*message.topic)) : values_.push(topic_);
    case MessageField::Headers: return add_headers(message);
    case MessageField::Timestamp: return values_.push(message.time.ms);
    case MessageField::TimestampType: return values_.push(Text(kClocks[static_cast<std::size_t>(message.time.clock)]));
    case MessageField::Partition: return values_.push(partition_);
    case MessageField::Offset:
    case MessageField::OffsetAsTime: return values_.push(message.offset);
    case MessageField::OffsetAndSequence:
      return values_.push(Text(std::to_string(static_cast<std::uint64_t>(message.offset)) + "-" +
                               std::to_string(message.sequence != nullptr ? *message.sequence : 0)));
  }
}

/// If headers have the same name, the last one wins.
void MetadataColumn::add_headers(const messaging::Message& message) {
  std::map<std::string_view, messaging::Bytes> headers;
  message.headers.each([&](std::string_view name, messaging::Bytes value) { headers[name] = value; });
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
