#include <weir/connectors/avro_framing.hpp>

#include <weir/connectors/binary_scanner.hpp>

namespace weir {

AvroFileHeader AvroFileHeader::read(AvroInput& input, const Visit& visit) {
  if (input.take(kAvroFileMagic.size()) != kAvroFileMagic) throw Failure("it is not an Avro container file");
  AvroFileHeader header;
  while (std::int64_t count = input.integer()) {
    if (count < 0) input.integer();  // a negated count is followed by the size in bytes
    for (; count != 0; count += count < 0 ? 1 : -1) {
      const std::string_view key = input.bytes();
      const std::string_view value = input.bytes();
      if (key == "avro.schema") header.schema = value;
      if (key == "avro.codec") header.codec = value;
      if (visit) visit(key, value);
    }
  }
  header.sync = input.take(kAvroSyncBytes);
  return header;
}

AvroFileBlock AvroFileBlock::read(AvroInput& input) { return {input.integer(), input.bytes(), input.take(kAvroSyncBytes)}; }

std::string AvroFileBlock::records(BlockCodec codec, std::string_view header_sync) const {
  if (sync != header_sync || count < 0) throw Failure("it is corrupt, or the file was replaced");
  return decompress_block(codec, compressed);
}

std::string encode_avro_header(std::map<std::string, std::string> metadata, BlockCodec codec, std::string_view sync) {
  metadata["avro.codec"] = kBlockCodecNames.at(static_cast<std::size_t>(codec));
  std::string bytes(kAvroFileMagic);
  append_avro_long(bytes, std::ssize(metadata));
  for (const auto& [key, value] : metadata) {
    append_avro_bytes(bytes, key);
    append_avro_bytes(bytes, value);
  }
  append_avro_long(bytes, 0);
  bytes += sync;
  return bytes;
}

std::string encode_avro_block(const AvroFileBlock& block) {
  std::string bytes;
  append_avro_long(bytes, block.count);
  append_avro_bytes(bytes, block.compressed);
  bytes += block.sync;
  return bytes;
}

}  // namespace weir
