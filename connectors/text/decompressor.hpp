// Reads gzip by zlib and zstd by libzstd, a piece at a time, so that memory does not depend on how much a file inflates.
//
//   gzip := (member zero*)+        RFC 1952; tapes and some tools pad with zero bytes
//   zstd := frame+                 RFC 8878, with skippable frames
//
// Checksums stand at the end of a member or frame, so text may have been given out before it turns out to be corrupt. One thread.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>

#include <weir/connectors/compression.hpp>

namespace weir {

/// Of the bytes that begin with `head`. Throws PermanentFailure, naming `file` and the format, when they are of a compression or an archive
/// that Weir does not read.
Compression compression_of_content(std::string_view head, const std::string& file);

/// Says what such bytes are, such as "compressed with gzip" or "a zip archive". Returns null for all others.
const char* packed_format_of(std::string_view head);

class Decompressor {
 public:
  struct Step {
    std::size_t read = 0;
    std::size_t written = 0;
  };

  virtual ~Decompressor() = default;

  /// Continues until the bytes are read, the text is full or a member ends. Throws PermanentFailure when the bytes are corrupt.
  virtual Step run(std::string_view bytes, std::span<char> text) = 0;
  /// Whether the input may end here.
  virtual bool is_between_members() const = 0;
  virtual std::size_t memory_bytes() const = 0;
};

/// Without compression it copies. `file` is for messages.
std::unique_ptr<Decompressor> make_decompressor(Compression compression, std::string file);
/// Reads zlib streams (RFC 1950) and gzip, whatever the name is.
std::unique_ptr<Decompressor> make_zlib_decompressor(std::string name);

}  // namespace weir
