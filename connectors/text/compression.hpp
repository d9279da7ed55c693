// How sinks compress what they write. Text is compressed in pieces, each a whole gzip member or zstd frame with its checksum. A file of
// such pieces is valid after each of them, so a checkpoint can cover it up to any piece; zcat and zstdcat read it as one text.
//
// Sources need no option: they recognise compression by content (decompressor.hpp).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace weir {

enum class Compression : std::uint8_t { None, Gzip, Zstd };

/// "none", "gzip" or "zstd".
std::string_view name_of(Compression compression);

/// What a file's name ends in: nothing, ".gz" or ".zst".
std::string_view extension_of(Compression compression);

/// What the end of a file's name asks for. Throws PermanentFailure when that is a compression that Weir does not write, such as ".xz".
Compression compression_of_name(std::string_view file);

/// How much text should go into one piece: with more, a file hardly gets smaller.
inline constexpr std::size_t kCompressedPieceBytes = 256 << 10;

/// One piece, at the library's default level.
std::string compressed(Compression compression, std::string_view text);

}  // namespace weir
