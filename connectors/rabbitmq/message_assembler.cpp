#include <weir/rabbitmq/message_assembler.hpp>

#include <span>

#include <weir/base/hash.hpp>
#include <weir/rabbitmq/content_encoding.hpp>

namespace weir::rabbitmq {
namespace {

constexpr std::size_t kHashedBytes = 256;  // of a stream's message: with its size they tell it from others

std::optional<std::uint64_t> header_number(const amqp_basic_properties_t& properties, std::string_view name) {
  std::optional<std::uint64_t> number;
  if ((properties._flags & AMQP_BASIC_HEADERS_FLAG) == 0) return number;
  for (const amqp_table_entry_t& header : std::span(properties.headers.entries, static_cast<std::size_t>(properties.headers.num_entries))) {
    if (view_of(header.key) == name && header.value.kind == AMQP_FIELD_KIND_I64)
      number = static_cast<std::uint64_t>(header.value.value.i64);
  }
  return number;
}

}  // namespace

std::optional<QueueMessage> MessageAssembler::add(const amqp_frame_t& frame) {
  if (const auto* pushed = method_in<amqp_basic_deliver_t>(frame, AMQP_BASIC_DELIVER_METHOD)) message_.topic = view_of(pushed->routing_key);
  if (const auto* pulled = method_in<amqp_basic_get_ok_t>(frame, AMQP_BASIC_GET_OK_METHOD)) message_.topic = view_of(pulled->routing_key);
  if (frame.frame_type == AMQP_FRAME_HEADER && frame.payload.properties.class_id == AMQP_BASIC_CLASS) {
    size_bytes_ = frame.payload.properties.body_size;
    const auto& properties = *static_cast<const amqp_basic_properties_t*>(frame.payload.properties.decoded);
    if (const auto offset = header_number(properties, kStreamOffset)) message_.place = QueuePlace{*offset};
    deliveries_ = header_number(properties, "x-delivery-count").value_or(0);
    encoding_ = (properties._flags & AMQP_BASIC_CONTENT_ENCODING_FLAG) != 0 ? view_of(properties.content_encoding) : "";
  } else if (frame.frame_type == AMQP_FRAME_BODY) {
    message_.bytes += view_of(frame.payload.body_fragment);
  } else {
    return std::nullopt;
  }
  const std::string_view body = message_.bytes;
  if (body.size() < size_bytes_) return std::nullopt;
  // Checkpoints store the hash, so it must not depend on decompression.
  if (message_.place) message_.place->hash = hash_join(body.size(), hash_bytes(body.substr(0, kHashedBytes)));
  if (content_ == RabbitContent::Decompressed && !encoding_.empty()) decode_content(message_, encoding_);
  return std::exchange(message_, {});
}

}  // namespace weir::rabbitmq
