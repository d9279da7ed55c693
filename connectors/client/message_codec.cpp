#include <weir/connectors/message_codec.hpp>

#include <weir/connectors/message_format.hpp>

namespace weir {

std::shared_ptr<const ValueType> notated_for_codec(const ValueType& type, const Notation& notation) {
  if (!notation.time_format.empty() || !notation.time_zone.empty() || !notation.formats.empty())
    throw PermanentFailure("with a .codec the schema says how times are written; leave formats and zones out of .notation");
  return notated(type, notation);
}

messaging::SharedEncoder make_encoder(const CodecWriting& writing, const MessageFormat& format, const SharedCodec& codec) {
  if (!codec) return std::make_shared<MessageEncoder>(writing.value, format);
  const auto type = notated_for_codec(writing.value, format.notation);
  auto encoder = codec->encoder({writing.topic, *type, writing.part, writing.topics_by_record});
  return {encoder.release(), [type, codec](const CodecEncoder* owned) { delete owned; }};  // the deleter keeps what the encoder borrows
}

}  // namespace weir
