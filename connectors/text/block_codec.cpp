#include <weir/connectors/block_codec.hpp>

#include <algorithm>
#include <array>

#include <snappy.h>
#include <zlib.h>

#include <weir/base/result.hpp>
#include <weir/connectors/decompressor.hpp>

namespace weir {
namespace {

constexpr std::size_t kMostExpandedBlockBytes = 64 << 20;  // a thousand times the usual size

void require_valid_block(bool holds) {
  if (!holds) throw Failure("its compressed data is corrupt, or expands to more than 64 MiB");
}

std::string block_checksum(std::string_view bytes) {
  const auto sum = crc32_z(0, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size());
  return {static_cast<char>(sum >> 24), static_cast<char>(sum >> 16), static_cast<char>(sum >> 8), static_cast<char>(sum)};
}

std::string inflate_block(std::string_view block) {
  z_stream stream{};
  int status = inflateInit2(&stream, -MAX_WBITS);
  const std::unique_ptr<z_stream, int (*)(z_stream*)> ending(&stream, inflateEnd);
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(block.data()));
  stream.avail_in = static_cast<uInt>(block.size());
  std::string bytes;
  for (std::array<char, 16 << 10> piece{}; status == Z_OK && bytes.size() <= kMostExpandedBlockBytes;) {
    stream.next_out = reinterpret_cast<Bytef*>(piece.data());
    stream.avail_out = piece.size();
    status = inflate(&stream, Z_NO_FLUSH);
    bytes.append(piece.data(), piece.size() - stream.avail_out);
  }
  require_valid_block(status == Z_STREAM_END);
  return bytes;
}

std::string expand_zstd_block(std::string_view block) {
  const std::unique_ptr<Decompressor> zstd = make_decompressor(Compression::Zstd, "the block");
  std::string bytes;
  for (std::array<char, 16 << 10> piece{}; !block.empty() || !zstd->is_between_members();) {
    const Decompressor::Step step = zstd->run(block, piece);
    require_valid_block(step.read + step.written > 0 && bytes.size() <= kMostExpandedBlockBytes);
    block.remove_prefix(step.read);
    bytes.append(piece.data(), step.written);
  }
  return bytes;
}

std::string snappy_block(std::string_view bytes) {
  std::string block;
  snappy::Compress(bytes.data(), bytes.size(), &block);
  block += block_checksum(bytes);
  return block;
}

std::string expand_snappy_block(std::string_view block) {
  constexpr std::size_t kChecksumBytes = 4;
  require_valid_block(block.size() > kChecksumBytes);
  std::string bytes = decompress_raw_snappy(block.substr(0, block.size() - kChecksumBytes));
  require_valid_block(block.ends_with(block_checksum(bytes)));
  return bytes;
}

}  // namespace

std::optional<BlockCodec> block_codec_named(std::string_view name) {
  const auto* const found = std::ranges::find(kBlockCodecNames, name);
  return found == kBlockCodecNames.end() ? std::nullopt : std::optional(static_cast<BlockCodec>(found - kBlockCodecNames.begin()));
}

std::string compress_block(BlockCodec codec, std::string_view bytes) {
  if (codec == BlockCodec::Null) return std::string(bytes);
  if (codec == BlockCodec::Snappy) return snappy_block(bytes);
  if (codec == BlockCodec::Zstandard) return compressed(Compression::Zstd, bytes);
  constexpr std::size_t kHeaderBytes = 10;  // raw deflate is gzip without its header and trailer
  constexpr std::size_t kTrailerBytes = 8;
  const std::string gzip = compressed(Compression::Gzip, bytes);
  return gzip.substr(kHeaderBytes, gzip.size() - kHeaderBytes - kTrailerBytes);
}

std::string decompress_block(BlockCodec codec, std::string_view block) {
  switch (codec) {
    case BlockCodec::Deflate: return inflate_block(block);
    case BlockCodec::Snappy: return expand_snappy_block(block);
    case BlockCodec::Zstandard: return expand_zstd_block(block);
    default: return std::string(block);
  }
}

std::string decompress_raw_snappy(std::string_view block) {
  std::size_t size = 0;
  require_valid_block(snappy::GetUncompressedLength(block.data(), block.size(), &size) && size <= kMostExpandedBlockBytes);
  std::string bytes;
  require_valid_block(snappy::Uncompress(block.data(), block.size(), &bytes));
  return bytes;
}

}  // namespace weir
