#include <weir/parquet/parquet_pages.hpp>

#include <algorithm>
#include <cstring>
#include <utility>

#include <arrow/buffer.h>
#include <arrow/io/interfaces.h>
#include <parquet/column_page.h>
#include <parquet/column_reader.h>

#include <weir/parquet/library.hpp>
#include <weir/parquet/snappy_decoder.hpp>

namespace weir {
namespace {

/// The bytes of a column chunk. It lends the library one buffer for all pages, and does not read the pages that the library skips.
class ChunkStream final : public arrow::io::InputStream {
 public:
  ChunkStream(ParquetInput& input, ParquetInput::Range range) : input_(input), offset_(range.offset), end_(range.offset + range.bytes) {}

  /// The library skips a page by reading it and dropping the result.
  void skip_next_read() { skips_ = true; }

  arrow::Status Close() override { return {}; }
  bool closed() const override { return false; }
  arrow::Result<std::int64_t> Tell() const override { return static_cast<std::int64_t>(offset_); }

  arrow::Result<std::string_view> Peek(std::int64_t bytes) override {
    constexpr std::size_t kAheadBytes = 32 << 10;  // the library peeks at 16 KiB for the next header
    const std::size_t wanted = within_chunk(bytes);
    if (held_.size() < wanted) {
      const std::size_t size = std::min(wanted + kAheadBytes, end_ - offset_);
      std::unique_ptr<char[]> smaller;
      if (size > capacity_) {
        capacity_ = size + size / 8;
        smaller = std::exchange(buffer_, std::make_unique_for_overwrite<char[]>(capacity_));
      }
      if (!held_.empty()) std::memmove(buffer_.get(), held_.data(), held_.size());
      held_ = {buffer_.get(), held_.size() + input_.read(offset_ + held_.size(), {buffer_.get() + held_.size(), size - held_.size()})};
    }
    return held_.substr(0, wanted);
  }

  arrow::Result<std::shared_ptr<arrow::Buffer>> Read(std::int64_t bytes) override {
    const bool skips = std::exchange(skips_, false);
    const std::string_view read = skips ? std::string_view() : *Peek(bytes);
    const std::size_t passed = skips ? within_chunk(bytes) : read.size();
    offset_ += passed;
    held_.remove_prefix(std::min(passed, held_.size()));
    return std::make_shared<arrow::Buffer>(read);
  }

  arrow::Result<std::int64_t> Read(std::int64_t bytes, void* out) override {
    const std::shared_ptr<arrow::Buffer> read = *Read(bytes);
    std::copy_n(read->data(), read->size(), static_cast<std::uint8_t*>(out));
    return read->size();
  }

 private:
  std::size_t within_chunk(std::int64_t bytes) const { return std::min(static_cast<std::uint64_t>(bytes), end_ - offset_); }

  ParquetInput& input_;
  std::uint64_t offset_;
  const std::uint64_t end_;
  std::unique_ptr<char[]> buffer_;
  std::size_t capacity_ = 0;
  std::string_view held_;  // the bytes from offset_ on that are in the buffer
  bool skips_ = false;
};

std::string_view take_prefix(std::string_view& bytes, std::int64_t size) {
  if (size < 0 || size > std::ssize(bytes)) throw CorruptPage("a length exceeds its page");
  const std::string_view prefix = bytes.substr(0, size);
  bytes.remove_prefix(size);
  return prefix;
}

std::string_view take_with_length(std::string_view& bytes) {
  std::uint32_t size = 0;
  std::memcpy(&size, take_prefix(bytes, sizeof size).data(), sizeof size);
  return take_prefix(bytes, size);
}

/// Moves the levels out of the values. They are never compressed.
void take_v2_levels(const parquet::DataPageV2& header, ParquetPage& page) {
  take_prefix(page.values, header.repetition_levels_byte_length());
  page.levels = BitRuns(take_prefix(page.values, header.definition_levels_byte_length()), 1);
}

/// Returns false for an obsolete encoding.
bool take_v1_levels(const parquet::DataPageV1& header, const FlatColumn& column, ParquetPage& page) {
  if (!column.stored.nullable) return true;
  if (header.definition_level_encoding() != parquet::Encoding::RLE) return false;
  page.levels = BitRuns(take_with_length(page.values), 1);
  return true;
}

ParquetPage::Kind take_indexes(parquet::Encoding::type encoding, const FlatColumn& column, ParquetPage& page) {
  using parquet::Encoding;
  if (column.physical == FlatColumn::Physical::Boolean) {
    if (encoding != Encoding::PLAIN && encoding != Encoding::RLE) return ParquetPage::Kind::Other;
    if (encoding == Encoding::PLAIN) page.indexes = BitRuns::of_bits(page.values);
    else if (!page.values.empty()) page.indexes = BitRuns(take_with_length(page.values), 1);
    return ParquetPage::Kind::Indexes;
  }
  if (encoding == Encoding::PLAIN) return ParquetPage::Kind::Plain;
  if (encoding != Encoding::RLE_DICTIONARY && encoding != Encoding::PLAIN_DICTIONARY) return ParquetPage::Kind::Other;
  if (!page.values.empty()) page.indexes = BitRuns(page.values.substr(1), static_cast<unsigned char>(page.values.front()));
  return ParquetPage::Kind::Indexes;
}

}  // namespace

struct ParquetPages::Reader {
  std::shared_ptr<ChunkStream> stream;  // owned with `pages`
  std::unique_ptr<parquet::PageReader> pages;
  std::shared_ptr<parquet::Page> page;  // the last one; its buffer may be shared with `pages`
  std::optional<SnappyDecoder> snappy;  // if set, `pages` does not decompress
};

ParquetPages::ParquetPages(ParquetFile& file, std::size_t field) : column_(*file.flat_column(field)), reader_(std::make_unique<Reader>()) {
  const ParquetFile::Library& library = file.library();
  const auto chunk = library.flat_chunk(file.group(), field);
  const bool is_always_compressed =
      library.footer->writer_version().VersionLt(parquet::ApplicationVersion::PARQUET_CPP_10353_FIXED_VERSION());
  if (chunk->compression() == parquet::Compression::SNAPPY) reader_->snappy.emplace();
  const auto codec = reader_->snappy ? parquet::Compression::UNCOMPRESSED : chunk->compression();
  reader_->stream = std::make_shared<ChunkStream>(library.input, chunk_range(*chunk, library.file_bytes));
  reader_->pages =
      parquet::PageReader::Open(reader_->stream, chunk->num_values(), codec, page_properties(),
                                *library.footer->schema()->Column(library.match.root.children[field].leaf), is_always_compressed);
  reader_->pages->set_data_page_filter([this](const parquet::DataPageStats& page) {
    if (page.num_values < 0) throw CorruptPage("a page has a negative number of values");
    next_row_ += page.num_values;
    if (next_row_ > wanted_row_) return false;
    reader_->stream->skip_next_read();
    return true;
  });
}

ParquetPages::~ParquetPages() = default;

ParquetPage ParquetPages::next(std::int64_t row) {
  wanted_row_ = row;
  reader_->page = reader_->pages->NextPage();
  if (!reader_->page) throw CorruptPage("a row group has fewer rows than the footer says");
  const parquet::Page& stored = *reader_->page;
  ParquetPage page{.values = {reinterpret_cast<const char*>(stored.data()), static_cast<std::size_t>(stored.buffer()->size())}};
  const auto* const v2 = stored.type() == parquet::PageType::DATA_PAGE_V2 ? static_cast<const parquet::DataPageV2*>(&stored) : nullptr;
  if (v2 != nullptr) take_v2_levels(*v2, page);
  if (reader_->snappy && (v2 == nullptr || v2->is_compressed())) page.values = reader_->snappy->decompress(page.values);
  if (stored.type() == parquet::PageType::DICTIONARY_PAGE) {
    const auto& header = static_cast<const parquet::DictionaryPage&>(stored);
    const bool is_plain = header.encoding() == parquet::Encoding::PLAIN || header.encoding() == parquet::Encoding::PLAIN_DICTIONARY;
    if (is_plain && header.num_values() >= 0 && column_.physical != FlatColumn::Physical::Boolean)
      page.kind = ParquetPage::Kind::Dictionary;
    page.size = static_cast<std::size_t>(header.num_values());
    return page;
  }
  const auto& header = static_cast<const parquet::DataPage&>(stored);
  page.first_row = next_row_ - header.num_values();
  page.size = static_cast<std::size_t>(header.num_values());
  if (v2 != nullptr || take_v1_levels(static_cast<const parquet::DataPageV1&>(stored), column_, page))
    page.kind = take_indexes(header.encoding(), column_, page);
  return page;
}

}  // namespace weir
