#include <weir/kafka/message_taker.hpp>

#include <weir/kafka/library.hpp>

namespace weir {
namespace {

FetchedMessage::Bytes bytes_if_any(const void* bytes, std::size_t size) {
  return bytes == nullptr ? std::nullopt : FetchedMessage::Bytes(std::in_place, static_cast<const char*>(bytes), size);
}

}  // namespace

FetchedMessage::Bytes FetchedMessage::key() const { return bytes_if_any(message_.key, message_.key_len); }
FetchedMessage::Bytes FetchedMessage::value() const { return bytes_if_any(message_.payload, message_.len); }
std::int64_t FetchedMessage::offset() const { return message_.offset; }

FetchedMessage::Time FetchedMessage::time() const {
  rd_kafka_timestamp_type_t kind = RD_KAFKA_TIMESTAMP_NOT_AVAILABLE;
  const std::int64_t ms = rd_kafka_message_timestamp(&message_, &kind);
  if (kind == RD_KAFKA_TIMESTAMP_NOT_AVAILABLE) return {};
  return {ms, kind == RD_KAFKA_TIMESTAMP_CREATE_TIME ? Clock::Writer : Clock::Broker};
}

void FetchedMessage::each_header(const std::function<void(std::string_view name, Bytes value)>& visit) const {
  rd_kafka_headers_t* found = nullptr;
  if (rd_kafka_message_headers(&message_, &found) != RD_KAFKA_RESP_ERR_NO_ERROR) return;
  const char* name = nullptr;
  const void* value = nullptr;
  std::size_t size = 0;
  for (std::size_t i = 0; rd_kafka_header_get_all(found, i, &name, &value, &size) == RD_KAFKA_RESP_ERR_NO_ERROR; ++i)
    visit(name, bytes_if_any(value, size));
}

}  // namespace weir
