#include <weir/http/body_source.hpp>

#include <utility>

#include <weir/base/bytes.hpp>
#include <weir/connectors/warning.hpp>

namespace weir::http {
namespace {

// A value is an entry of a column, which takes about 8 bytes in a batch even if it is absent from the body.
constexpr std::size_t kValuesPerStep = 1 << 20;
constexpr std::size_t kMaxUncompressedValues = 4 << 20;
constexpr std::size_t kBodyBytesPerStep = 256 << 10;     // a message may have many rows
constexpr std::size_t kMaxCompressibleBytes = 32 << 20;  // within the limit of decompress_block()

std::vector<messaging::Message> next_messages(const Body& body, const RecordType& type) {
  std::vector<messaging::Message> messages;
  std::size_t bytes = 0;
  for (const BodyMessage& message : body.messages()) {
    messages.push_back(message);
    bytes += message.value.value_or("").size();
    if (bytes >= kBodyBytesPerStep || messages.size() * type.columns >= kValuesPerStep) break;
  }
  return messages;
}

}  // namespace

bool BodyDecoder::decode(Body& body, const RecordType& type, const CheckRows& check) {
  while (!body.messages().empty()) {
    const std::vector<messaging::Message> messages = next_messages(body, type);
    BatchPtr rows = type.make();
    std::size_t consumed = 0;
    try {
      consumed = decoder_->decode(messages, *rows, bad_);
      decoder_->flush(*rows);
      rows->times.resize(rows->size(), EventTime::min());
      if (check) check(*rows, decoded_.size);
    } catch (const PermanentFailure&) {
      decoder_->flush(*type.make());  // discards the rows before the malformed one
      decoded_ = {};
      throw;
    }
    if (rows->size() > 0) keep(std::move(rows));
    body.skip(consumed);
    if (consumed < messages.size()) return false;
  }
  return true;
}

void BodyDecoder::keep(BatchPtr rows) {
  const RecordType& type = rows->type();
  decoded_.size += rows->size();
  if (!decoded_.first) {
    decoded_.first = std::move(rows);
  } else if (decoded_.size * type.columns <= kMaxUncompressedValues) {
    type.append(*rows, *decoded_.first);
  } else {
    Columns block(type.columns);
    type.encode(*rows, block);
    const std::vector<std::byte> bytes = pack(block).or_throw();
    const BlockCodec codec = bytes.size() <= kMaxCompressibleBytes ? BlockCodec::Zstandard : BlockCodec::Null;
    decoded_.rest.emplace_back(codec, compress_block(codec, as_text(bytes))).second.shrink_to_fit();
  }
}

std::size_t BodyDecoder::emit(AnyBatch& batch) {
  Decoded decoded = std::exchange(decoded_, {});
  const RecordType& type = batch.type();
  BatchPtr rows = std::move(decoded.first);
  for (const auto& [codec, bytes] : decoded.rest) {
    rows->origin = batch.origin;
    rows->origin.split_number = 0;
    batch.origin.position += static_cast<std::int64_t>(rows->size());
    context_.emit(0, std::move(rows));  // waits under backpressure
    const Columns block = unpack(as_span(decompress_block(codec, bytes))).or_throw();
    const Schema schema = type.schema();
    Cursors in(block, weir::bind(schema, schema).or_throw());
    rows = type.decode(in, block.rows);
  }
  if (rows) type.append(*rows, batch);
  bad_.flush();
  if (const std::string warning = decoder_->take_warning(); !warning.empty()) warn(context_.name(), warning);
  return decoded.size;
}

}  // namespace weir::http
