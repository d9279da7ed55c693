// Decompresses Snappy's raw format, the default of most Parquet writers. The decoder in Arrow's wheel calls a function for every element,
// which made it the largest cost of a scan, since pages of numbers consist of elements of a few bytes.
//
//   block   := varint(size) element*
//   element := tag(0) length_bytes? bytes        a literal; the low two bits of the tag are the element's type
//            | tag(1) offset:u8 | tag(2) offset:u16 | tag(3) offset:u32     a copy of earlier output, which may overlap it
//
// It reads and writes only within its buffers, and throws CorruptPage for invalid input. One thread.
#pragma once

#include <memory>
#include <string_view>

namespace weir {

class SnappyDecoder {
 public:
  /// The result is valid until the next call.
  std::string_view decompress(std::string_view block);

 private:
  std::unique_ptr<char[]> output_;
  std::size_t capacity_ = 0;
};

}  // namespace weir
