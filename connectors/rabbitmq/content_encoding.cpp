#include <weir/rabbitmq/content_encoding.hpp>

#include <algorithm>
#include <array>

#include <weir/connectors/decompressor.hpp>
#include <weir/connectors/format.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/encoding/text_scan.hpp>

namespace weir::rabbitmq {
namespace {

struct ContentCoding {
  std::string_view name;
  Compression compression = Compression::None;  // None: Weir does not read it
  bool is_zlib = false;
};
constexpr auto kContentCodings = std::to_array<ContentCoding>({{"gzip", Compression::Gzip},
                                                               {"x-gzip", Compression::Gzip},
                                                               {"deflate", Compression::Gzip, true},
                                                               {"zlib", Compression::Gzip, true},
                                                               {"zstd", Compression::Zstd},
                                                               {"br"},
                                                               {"bzip2"},
                                                               {"lz4"},
                                                               {"snappy"},
                                                               {"xz"},
                                                               {"zip"}});

/// Throws PermanentFailure.
std::string decompressed_content(const ContentCoding& coding, std::string_view bytes) {
  const std::string name(coding.name);
  if (coding.compression == Compression::None)
    throw PermanentFailure("the message is compressed with " + name + "; Weir reads gzip, deflate and zstd");
  const std::string what = "the " + name + " message";
  const auto decompressor = coding.is_zlib ? make_zlib_decompressor(what) : make_decompressor(coding.compression, what);
  std::string text;
  std::array<char, 16 << 10> block;
  while (!bytes.empty() || !decompressor->is_between_members()) {
    const Decompressor::Step step = decompressor->run(bytes, block);
    if (step.read == 0 && step.written == 0) throw PermanentFailure(what + " is truncated");
    bytes.remove_prefix(step.read);
    text.append(block.data(), step.written);
    if (text.size() > kMaxRowBytes)
      throw PermanentFailure(what + " is longer than " + std::to_string(kMaxRowBytes >> 20) + " MiB when it is decompressed");
  }
  return text;
}

}  // namespace

void decode_content(QueueMessage& message, std::string_view content_encoding) {
  const std::string name =
      ascii::lowercase(content_encoding.substr(0, content_encoding.find_first_of(":,; ")));  // a character set may follow
  const auto coding = std::ranges::find(kContentCodings, name, &ContentCoding::name);
  if (coding == kContentCodings.end()) return;
  try {
    message.bytes = decompressed_content(*coding, message.bytes);
  } catch (const PermanentFailure& failure) {
    if (!is_utf8(message.bytes)) message.problem = failure.what();
  }
}

}  // namespace weir::rabbitmq
