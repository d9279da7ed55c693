#include <weir/connectors/compression.hpp>

#include <algorithm>
#include <memory>
#include <new>

#include <zlib.h>
#include <zstd.h>

#include <weir/base/check.hpp>
#include <weir/base/result.hpp>

namespace weir {
namespace {

std::string gzip_member(std::string_view text) {
  constexpr int kWindowWithGzipHeader = MAX_WBITS + 16;
  constexpr int kMemoryLevel = 8;  // zlib's default
  z_stream stream{};
  if (deflateInit2(&stream, Z_DEFAULT_COMPRESSION, Z_DEFLATED, kWindowWithGzipHeader, kMemoryLevel, Z_DEFAULT_STRATEGY) != Z_OK)
    throw std::bad_alloc();
  const std::unique_ptr<z_stream, decltype(&deflateEnd)> ending(&stream, deflateEnd);
  std::string member(deflateBound(&stream, text.size()), '\0');
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));
  stream.avail_in = static_cast<uInt>(text.size());
  stream.next_out = reinterpret_cast<Bytef*>(member.data());
  stream.avail_out = static_cast<uInt>(member.size());
  const int status = deflate(&stream, Z_FINISH);
  WEIR_CHECK(status == Z_STREAM_END, "zlib has room for a whole member:", status);
  member.resize(stream.total_out);
  return member;
}

std::string gzip_members(std::string_view text) {
  constexpr std::size_t kMostBytes = 1 << 30;  // of a member, since zlib counts in 32 bits
  std::string members;
  do {
    members += gzip_member(text.substr(0, kMostBytes));
    text.remove_prefix(std::min(kMostBytes, text.size()));
  } while (!text.empty());
  return members;
}

std::string zstd_frame(std::string_view text) {
  const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context(ZSTD_createCCtx(), ZSTD_freeCCtx);
  if (!context) throw std::bad_alloc();
  ZSTD_CCtx_setParameter(context.get(), ZSTD_c_checksumFlag, 1);
  std::string frame(ZSTD_compressBound(text.size()), '\0');
  const std::size_t size = ZSTD_compress2(context.get(), frame.data(), frame.size(), text.data(), text.size());
  if (ZSTD_isError(size) != 0) throw Failure(std::string("cannot compress with zstd: ") + ZSTD_getErrorName(size));
  frame.resize(size);
  frame.shrink_to_fit();
  return frame;
}

}  // namespace

std::string_view name_of(Compression compression) {
  return compression == Compression::Gzip ? "gzip" : compression == Compression::Zstd ? "zstd" : "none";
}

std::string_view extension_of(Compression compression) {
  return compression == Compression::Gzip ? ".gz" : compression == Compression::Zstd ? ".zst" : "";
}

Compression compression_of_name(std::string_view file) {
  if (file.ends_with(".gz") || file.ends_with(".gzip")) return Compression::Gzip;
  if (file.ends_with(".zst") || file.ends_with(".zstd")) return Compression::Zstd;
  for (const char* other : {".xz", ".bz2", ".zip", ".lz4"}) {
    if (file.ends_with(other))
      throw PermanentFailure("cannot write " + std::string(file) + ": Weir does not write " + other + "; end the name in .gz or .zst");
  }
  return Compression::None;
}

std::string compressed(Compression compression, std::string_view text) {
  return compression == Compression::Gzip ? gzip_members(text) : compression == Compression::Zstd ? zstd_frame(text) : std::string(text);
}

}  // namespace weir
