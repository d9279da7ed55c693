#include <weir/connectors/decompressor.hpp>

#include <algorithm>
#include <new>

#include <zlib.h>
#include <zstd.h>
#include <zstd_errors.h>

#include <weir/base/result.hpp>

namespace weir {
namespace {

/// Null when the bytes are of none of these formats. Each signature is long enough, or has a control character, so that no text begins so.
const char* unread_format(std::string_view head) {
  using namespace std::string_view_literals;
  const auto has = [&](std::size_t at, std::string_view signature) { return at <= head.size() && head.substr(at).starts_with(signature); };
  if (has(0, "\3757zXZ\0"sv)) return "compressed with xz";
  if (has(0, "\x5d\0\0"sv) && has(5, "\xff\xff\xff\xff")) return "compressed with lzma";
  if (has(0, "BZh") && (has(4, "1AY&SY") || has(4, "\x17\x72\x45\x38\x50\x90"))) return "compressed with bzip2";
  if (has(0, "\x04\x22\x4d\x18") || has(0, "\x02\x21\x4c\x18")) return "compressed with lz4";
  if (has(0, "\xff\x06\0\0sNaPpY"sv)) return "compressed with snappy";
  if (has(0, "LZIP\x01")) return "compressed with lzip";
  if (has(0, "\x89LZO\0"sv)) return "compressed with lzop";
  if (has(0, "\x1f\x9d")) return "compressed with compress (.Z)";
  if (has(0, "PK\x03\x04") || has(0, "PK\x05\x06") || has(0, "PK\x07\x08")) return "a zip archive";
  if (has(0, "7z\xbc\xaf\x27\x1c")) return "a 7z archive";
  if (has(0, "Rar!\x1a\x07")) return "a rar archive";
  if (has(257, "ustar\0"sv) || has(257, "ustar  \0"sv)) return "a tar archive";
  if (has(0, "PAR1\x15")) return "a Parquet file";
  if (has(0, "Obj\x01")) return "an Avro file";
  return nullptr;
}

/// Hadoop and Flink call a zlib stream so. Its two first bytes alone could begin a text.
bool is_named_deflate(std::string_view file) { return file.ends_with(".deflate"); }

[[noreturn]] void fail_corrupt(const std::string& file, Compression compression, const char* reason) {
  throw PermanentFailure(file + " is corrupt: " + std::string(name_of(compression)) + " reports '" + reason +
                         "'; replace it with an intact copy");
}

class Copier final : public Decompressor {
 public:
  Step run(std::string_view bytes, std::span<char> text) override {
    const std::size_t count = bytes.copy(text.data(), text.size());
    return {count, count};
  }
  bool is_between_members() const override { return true; }
  std::size_t memory_bytes() const override { return 0; }
};

constexpr int kWindowWithGzipHeader = MAX_WBITS + 16;
constexpr int kWindowWithEitherHeader = MAX_WBITS + 32;

class GzipDecompressor final : public Decompressor {
 public:
  GzipDecompressor(std::string file, int window) : file_(std::move(file)) {
    if (inflateInit2(&stream_, window) != Z_OK) throw std::bad_alloc();
  }
  ~GzipDecompressor() override { inflateEnd(&stream_); }
  GzipDecompressor(const GzipDecompressor&) = delete;
  GzipDecompressor& operator=(const GzipDecompressor&) = delete;

  Step run(std::string_view bytes, std::span<char> text) override {
    if (between_ && (bytes.empty() || bytes.front() == '\0')) return {std::min(bytes.find_first_not_of('\0'), bytes.size()), 0};
    stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
    stream_.avail_in = static_cast<uInt>(bytes.size());
    stream_.next_out = reinterpret_cast<Bytef*>(text.data());
    stream_.avail_out = static_cast<uInt>(text.size());
    const int status = inflate(&stream_, Z_NO_FLUSH);
    if (status == Z_MEM_ERROR) throw std::bad_alloc();
    if (status != Z_OK && status != Z_STREAM_END && status != Z_BUF_ERROR)
      fail_corrupt(file_, Compression::Gzip, stream_.msg != nullptr ? stream_.msg : "invalid data");
    const Step step{bytes.size() - stream_.avail_in, text.size() - stream_.avail_out};
    between_ = status == Z_STREAM_END;
    if (between_) inflateReset(&stream_);
    return step;
  }
  bool is_between_members() const override { return between_; }
  std::size_t memory_bytes() const override { return 40 << 10; }  // window and tables, by zconf.h

 private:
  const std::string file_;
  z_stream stream_{};
  bool between_ = true;
};

class ZstdDecompressor final : public Decompressor {
 public:
  explicit ZstdDecompressor(std::string file) : file_(std::move(file)) {
    constexpr int kMostWindowLog = 27;  // 128 MiB, as the command zstd allows unless it is told otherwise
    if (!context_) throw std::bad_alloc();
    ZSTD_DCtx_setParameter(context_.get(), ZSTD_d_windowLogMax, kMostWindowLog);
  }

  Step run(std::string_view bytes, std::span<char> text) override {
    // libzstd takes repeated calls without progress for a mistake, but a followed file may rest for any time.
    if (bytes.empty() && (between_ || flushed_)) return {};
    ZSTD_inBuffer in{bytes.data(), bytes.size(), 0};
    ZSTD_outBuffer out{text.data(), text.size(), 0};
    const std::size_t result = ZSTD_decompressStream(context_.get(), &out, &in);
    switch (ZSTD_getErrorCode(result)) {
      case ZSTD_error_no_error: break;
      case ZSTD_error_memory_allocation: throw std::bad_alloc();
      case ZSTD_error_frameParameter_windowTooLarge:
        throw PermanentFailure(file_ + " needs a zstd window of more than 128 MiB; compress it with --long=27 or less");
      case ZSTD_error_dictionary_wrong: throw PermanentFailure(file_ + " needs a zstd dictionary; compress it without one");
      default: fail_corrupt(file_, Compression::Zstd, ZSTD_getErrorName(result));
    }
    between_ = result == 0;
    flushed_ = out.pos < out.size;
    return {in.pos, out.pos};
  }
  bool is_between_members() const override { return between_; }
  std::size_t memory_bytes() const override { return ZSTD_sizeof_DCtx(context_.get()); }

 private:
  const std::string file_;
  std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> context_{ZSTD_createDCtx(), ZSTD_freeDCtx};
  bool between_ = true;
  bool flushed_ = true;  // it holds no text back
};

}  // namespace

const char* packed_format_of(std::string_view head) {
  if (head.starts_with("\x1f\x8b")) return "compressed with gzip";
  if (head.starts_with("\x28\xb5\x2f\xfd")) return "compressed with zstd";
  if (head.starts_with("\x78\x01") || head.starts_with("\x78\x9c") || head.starts_with("\x78\xda")) return "compressed with zlib";
  return unread_format(head);
}

Compression compression_of_content(std::string_view head, const std::string& file) {
  const bool is_zlib = head.size() >= 2 && head[0] == 0x78 && std::string_view("\x01\x5e\x9c\xda").find(head[1]) != std::string_view::npos;
  if (head.starts_with("\x1f\x8b") || (is_zlib && is_named_deflate(file))) return Compression::Gzip;
  const bool is_skippable_frame = head.size() >= 4 && (head[0] & 0xf0) == 0x50 && head.substr(1, 3) == "\x2a\x4d\x18";
  if (head.starts_with("\x28\xb5\x2f\xfd") || is_skippable_frame) return Compression::Zstd;
  if (const char* format = unread_format(head))
    throw PermanentFailure("cannot read " + file + ": it is " + format + "; Weir reads text that is plain or compressed with gzip or zstd");
  return Compression::None;
}

std::unique_ptr<Decompressor> make_decompressor(Compression compression, std::string file) {
  if (compression == Compression::Gzip && is_named_deflate(file)) return make_zlib_decompressor(std::move(file));
  if (compression == Compression::Gzip) return std::make_unique<GzipDecompressor>(std::move(file), kWindowWithGzipHeader);
  if (compression == Compression::Zstd) return std::make_unique<ZstdDecompressor>(std::move(file));
  return std::make_unique<Copier>();
}

std::unique_ptr<Decompressor> make_zlib_decompressor(std::string name) {
  return std::make_unique<GzipDecompressor>(std::move(name), kWindowWithEitherHeader);
}

}  // namespace weir
