#include <weir/connectors/file_text.hpp>

#include <algorithm>
#include <utility>
#include <vector>

#include <weir/connectors/binary_scanner.hpp>
#include <weir/connectors/input_text.hpp>
#include <weir/connectors/line_ends.hpp>

namespace weir {
namespace {

class PlainFileText final : public RowText {
 public:
  PlainFileText(std::unique_ptr<InputText> text, FileTextStart start, OperatorContext& context)
      : text_(std::move(text)), start_(std::move(start)), context_(context) {
    text_->start_at(text_->behind_hole(0));
    std::string_view head = text_->next(kShortHeadBytes);
    if (head.find('\n') == std::string_view::npos) {
      text_->start_at(text_->behind_hole(0));
      head = text_->next(kLongHeadBytes);
    }
    is_undecided_ = start_.last_rows && head.size() < kShortHeadBytes && LineEnds::needs_more(head, start_.origin.content);
    line_ends_ = LineEnds(head, start_.origin.content);
    if (start_.last_rows) start_.last_rows->closed_logs().release(text_->file());
  }
  ~PlainFileText() override {
    if (start_.last_rows) start_.last_rows->closed_logs().keep(text_->file(), text_->read_bytes());
  }
  PlainFileText(const PlainFileText&) = delete;
  PlainFileText& operator=(const PlainFileText&) = delete;

  void start_at(const FilePosition& position) override { begin_ = position; }
  FilePosition stored(const FilePosition& scanned) const override { return {text_->file_offset(scanned.offset), scanned.line}; }

  const InputFile* plain_file() const override {
    const bool is_plain = text_->encoding() == Encoding::Utf8 && !line_ends_.rewrites() && text_->behind_hole(0) == 0;
    return is_plain && !start_.last_rows ? &text_->file() : nullptr;
  }
  void expect_stop(std::uint64_t offset) override { stop_ = offset; }

  TextStep next(const HeldRow& held) override {
    if (begin_) {
      begin_->offset = text_->behind_hole(begin_->offset);
      text_->start_at(begin_->offset);
      last_byte_ = '\0';
      line_ends_.restart();
      return {.kind = TextStep::Kind::Begin, .begin = *std::exchange(begin_, std::nullopt)};
    }
    if (is_undecided_) return {TextStep::Kind::Pause};
    block_bytes_ = block_bytes_ == 0 ? kFirstBlockBytes : std::min(4 * block_bytes_, kBlockBytes);
    const std::uint64_t offset = text_->read_bytes();
    if (stop_ > offset) block_bytes_ = std::min<std::uint64_t>(stop_ - offset, kBlockBytes) + kBytesAfterStop;
    else if (std::exchange(stop_, 0) != 0) block_bytes_ = kFirstBlockBytes;
    const std::string_view text = text_->next(block_bytes_);
    if (text.empty()) return at_end(held);
    // The bytes that were just read have become a hole. The source will detect the change and read the file from the start.
    if (text.front() == '\0' && last_byte_ != '\0' && text_->behind_hole(offset - 1) >= offset) return emptied();
    last_byte_ = text.back();
    if (!line_ends_.rewrites()) return {.text = text};
    line_ends_.rewrite(lines_.assign(text));
    return {.text = lines_};
  }

 private:
  static constexpr std::size_t kFirstBlockBytes = 16 << 10;  // little, since some files are opened for a few rows at a time
  static constexpr std::size_t kBlockBytes = 256 << 10;      // large enough that the calls do not count
  static constexpr std::size_t kBytesAfterStop = 4 << 10;    // in which most last rows end

  TextStep at_end(const HeldRow& held) {
    if (text_->size() < text_->read_bytes()) return emptied();
    if (!start_.last_rows) line_ends_.require_whole(text_->path());
    const LastRows::End end{text_->file(), text_->read_bytes(), held, start_.origin.max_row_bytes};
    return {!start_.last_rows || start_.last_rows->is_final(end, context_) ? TextStep::Kind::End : TextStep::Kind::Pause};
  }

  TextStep emptied() const {
    if (!start_.last_rows)
      throw PermanentFailure(text_->path() + " was changed: it was truncated while it was read; restore it or start over");
    return {TextStep::Kind::Pause};
  }

  const std::unique_ptr<InputText> text_;
  const FileTextStart start_;
  OperatorContext& context_;
  LineEnds line_ends_;
  bool is_undecided_ = false;  // too little is written to tell how rows end
  std::string lines_;          // a block whose line ends are rewritten
  std::optional<FilePosition> begin_;
  std::uint64_t stop_ = 0;  // 0: none is expected
  std::size_t block_bytes_ = 0;
  char last_byte_ = '\0';
};

class FileBytes final : public ByteInput {
 public:
  explicit FileBytes(const InputFile& file) : file_(file) {}

  Bytes at(std::uint64_t offset, std::size_t most) override {
    if (offset < begin_ || offset >= begin_ + size_) {
      begin_ = offset;
      size_ = file_.read(offset, block_);
    }
    return {std::string_view(block_.data(), size_).substr(offset - begin_, most)};
  }

 private:
  const InputFile& file_;
  std::vector<char> block_ = std::vector<char>(32 << 10);  // the calls cost little beside decompressing that much
  std::uint64_t begin_ = 0;
  std::size_t size_ = 0;
};

class CompressedFileText final : public RowText {
 public:
  CompressedFileText(std::unique_ptr<InputText> file, Compression compression, FileTextStart start, OperatorContext& context)
      : file_(std::move(file)),
        bytes_(file_->file()),
        start_(std::move(start)),
        context_(context),
        inode_(file_->status().st_ino),
        text_(std::make_unique<DecodedText>(start_.origin, compression)),
        parked_(start_.parked->take(start_.origin.name, inode_)) {}

  ~CompressedFileText() override {
    if (!last_position_ || (has_ended_ && !start_.last_rows)) return;
    text_->shrink_for(*last_position_);
    start_.parked->park({start_.origin.name, inode_, std::move(text_)});
  }
  CompressedFileText(const CompressedFileText&) = delete;
  CompressedFileText& operator=(const CompressedFileText&) = delete;

  void start_at(const FilePosition& position) override {
    if (position.offset == 0 || !parked_) return text_->start_at(position);
    text_ = std::move(parked_);
    text_->go_to(position);
    last_position_ = position;
  }
  void go_back(const FilePosition& scanned) override { text_->go_to(text_->stored(scanned)); }
  FilePosition stored(const FilePosition& scanned) const override { return *(last_position_ = text_->stored(scanned)); }
  bool seeks_lines() const override { return true; }
  void check_integrity() override { text_->check_integrity(bytes_); }

  TextStep next(const HeldRow& held) override {
    const TextStep step = text_->next(bytes_, held);
    has_ended_ = step.kind == TextStep::Kind::End;
    if (!has_ended_) return step;
    if (start_.last_rows) {
      const LastRows::End end{file_->file(), text_->read_bytes(), held, start_.origin.max_row_bytes};
      const bool goes_on = text_->is_whole() ? !start_.last_rows->is_final(end, context_) : start_.last_rows->may_be_completed(end);
      if (goes_on) return {TextStep::Kind::Pause};
    }
    if (!start_.last_rows || !text_->is_whole()) text_->require_whole();
    return step;
  }

 private:
  const std::unique_ptr<InputText> file_;
  FileBytes bytes_;
  const FileTextStart start_;
  OperatorContext& context_;
  const std::uint64_t inode_;
  std::unique_ptr<DecodedText> text_;
  std::unique_ptr<DecodedText> parked_;  // waits while the other one reads the header
  mutable std::optional<FilePosition> last_position_;
  bool has_ended_ = false;
};

}  // namespace

void ParkedTexts::park(Parked parked) {
  constexpr std::size_t kMostBytes = 128 << 20;  // some hundred files of gzip, or some dozen of zstd
  constexpr std::size_t kMostTexts = 1024;       // which are searched one by one
  bytes_ += parked.text->memory_bytes();
  parked_.push_back(std::move(parked));
  for (; parked_.size() > 1 && (bytes_ > kMostBytes || parked_.size() > kMostTexts); parked_.pop_front())
    bytes_ -= parked_.front().text->memory_bytes();
}

std::unique_ptr<DecodedText> ParkedTexts::take(const std::string& path, std::uint64_t inode) {
  const auto found = std::ranges::find_if(parked_, [&](const Parked& one) { return one.inode == inode && one.path == path; });
  if (found == parked_.end()) return nullptr;
  std::unique_ptr<DecodedText> text = std::move(found->text);
  bytes_ -= text->memory_bytes();
  parked_.erase(found);
  return text;
}

std::unique_ptr<RowText> open_file_text(FileTextStart start, OperatorContext& context) {
  constexpr std::size_t kSignatureBytes = 512;  // tar has its own at byte 257
  const std::string path = start.origin.name;
  auto text = std::make_unique<InputText>(path, start.origin.encoding);
  if (start.from_byte > 0 && text->size() < start.from_byte) {
    throw PermanentFailure(path + " was changed: it has " + std::to_string(text->size()) + " bytes, and reading continues at byte " +
                           std::to_string(start.from_byte) + "; restore it or start over");
  }
  std::string head(kSignatureBytes, '\0');
  head.resize(text->file().read(0, head));
  const Compression compression = head.starts_with(kAvroFileMagic) ? Compression::None : compression_of_content(head, path);
  if (compression == Compression::None) return std::make_unique<PlainFileText>(std::move(text), std::move(start), context);
  return std::make_unique<CompressedFileText>(std::move(text), compression, std::move(start), context);
}

}  // namespace weir
