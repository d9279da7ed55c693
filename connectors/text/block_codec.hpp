// The compression of the blocks of Avro's container files: raw deflate (RFC 1951), raw Snappy followed by the big-endian CRC-32 of the
// uncompressed bytes, or a zstd frame.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace weir {

enum class BlockCodec : std::uint8_t { Null, Deflate, Snappy, Zstandard };
/// As in Avro's specification, in the order of BlockCodec.
inline constexpr std::array<std::string_view, 4> kBlockCodecNames = {"null", "deflate", "snappy", "zstandard"};

std::optional<BlockCodec> block_codec_named(std::string_view name);

std::string compress_block(BlockCodec codec, std::string_view bytes);
/// Throws Failure if the block is corrupt, or expands to more than 64 MiB.
std::string decompress_block(BlockCodec codec, std::string_view block);
/// The same for raw Snappy without a checksum.
std::string decompress_raw_snappy(std::string_view block);

}  // namespace weir
