#include <weir/connectors/decoded_text.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/result.hpp>

namespace weir {
namespace {

constexpr std::size_t kDecodedBlockBytes = kLongHeadBytes;  // so that the first block shows how lines end

/// The index after the LF of that number, from 1.
std::size_t after_line_end(std::string_view text, std::uint64_t number) {
  std::size_t at = 0;
  for (; number > 0; --number) at = text.find('\n', at) + 1;
  return at;
}

}  // namespace

DecodedText::DecodedText(TextOrigin origin, Compression compression) : origin_(std::move(origin)), compression_(compression) {}

void DecodedText::start_at(const FilePosition& position) {
  rewind();
  go_to(position);
}

void DecodedText::go_to(const FilePosition& position) {
  // Seeking its line would skip past the first LF of the members that were appended.
  if (began_within_line_ && position == wanted_) rewind();
  wanted_ = position;
  seeking_ = true;
  input_ended_ = false;
  const std::uint64_t line_ends = position.line - 1;
  const std::uint64_t dropped = blocks_.empty() ? line_ends_ : blocks_.front().line_ends_before;
  const bool is_after_all = line_ends == line_ends_ && blocks_.empty() && is_at_wanted_offset();
  if (!has_first_block_ && line_ends <= dropped && !is_after_all) rewind();
}

void DecodedText::rewind() {
  decompressor_.reset();
  read_bytes_ = 0;
  undecoded_.clear();
  encoding_.reset();
  blocks_.clear();
  kept_bytes_ = 0;
  has_first_block_ = true;
  line_ends_ = 0;
  began_within_line_ = false;
  next_block_ = 0;
}

TextStep DecodedText::next(ByteInput& input, const HeldRow& held) {
  if (seeking_) return seek(input);
  const auto is_needed = [&](const Block& block) {
    const bool is_too_long = held.bytes > origin_.max_row_bytes && held.bytes - origin_.max_row_bytes > 4 * kDecodedBlockBytes;
    const bool is_in_long_line = kept_bytes_ / 2 > std::max(origin_.max_row_bytes, kMaxRowBytes);  // whose rows are parts of an array
    return block.line_ends_before + block.line_ends + 1 >= held.begin.line && !is_too_long && !is_in_long_line;
  };
  while (next_block_ > 0 && !is_needed(blocks_.front())) drop_block();
  if (next_block_ == blocks_.size()) {
    const auto wait = decompress(input);
    if (next_block_ == blocks_.size()) {
      if (wait) return {.kind = TextStep::Kind::Wait, .wait = *wait};
      return {input_ended_ ? TextStep::Kind::End : TextStep::Kind::Text};
    }
  }
  const std::string_view text = std::string_view(blocks_[next_block_++].text).substr(std::exchange(next_byte_, 0));
  given_bytes_ += text.size();
  return {.text = text};
}

TextStep DecodedText::seek(ByteInput& input) {
  const std::uint64_t line_ends = wanted_.line - 1;
  if (line_ends == 0 && has_first_block_) return begin(0, 1);
  for (; !blocks_.empty(); drop_block()) {
    const Block& block = blocks_.front();
    if (line_ends <= block.line_ends_before + block.line_ends)
      return begin(after_line_end(block.text, line_ends - block.line_ends_before), wanted_.line);
  }
  if (is_at_wanted_offset() && line_ends <= line_ends_ + 1) return begin(0, line_ends_ + 1);
  if (input_ended_ || is_at_wanted_offset()) {
    require_whole();
    throw PermanentFailure(origin_.name + " was changed: it has " + std::to_string(line_ends_) + " lines where reading continues at line " +
                           std::to_string(wanted_.line) + "; restore it or start over");
  }
  const auto wait = decompress(input);
  return wait && blocks_.empty() ? TextStep{.kind = TextStep::Kind::Wait, .wait = *wait} : TextStep{};
}

TextStep DecodedText::begin(std::size_t at, std::uint64_t line) {
  seeking_ = false;
  began_within_line_ = line != wanted_.line;
  next_block_ = 0;
  next_byte_ = at;
  given_bytes_ = 0;
  begin_ = {line == 1 && has_first_block_ ? 0U : 1U, line};  // at 0 a scanner looks for a byte order mark
  return {.kind = TextStep::Kind::Begin, .begin = begin_};
}

bool DecodedText::is_at_wanted_offset() const {
  return seeking_ && compression_ != Compression::None && read_bytes_ > 0 && read_bytes_ == wanted_.offset && is_whole();
}

std::optional<ReadResult> DecodedText::decompress(ByteInput& input) {
  constexpr std::uint64_t kMostBytes = 16 * kDecodedBlockBytes;  // at a time, of members that hold little or nothing
  if (!decompressor_) decompressor_ = make_decompressor(compression_, origin_.name);
  std::optional<ReadResult> wait;
  std::size_t filled = undecoded_.size();
  undecoded_.resize(kDecodedBlockBytes);
  input_ended_ = false;
  const std::uint64_t last = read_bytes_ + kMostBytes;
  while (filled < undecoded_.size() && read_bytes_ < last && !wait && !input_ended_ && !is_at_wanted_offset()) {
    const std::uint64_t end = seeking_ && read_bytes_ < wanted_.offset ? std::min(last, wanted_.offset) : last;
    const ByteInput::Bytes got = input.at(read_bytes_, end - read_bytes_);
    const Decompressor::Step step = decompressor_->run(got.bytes, std::span(undecoded_).subspan(filled));
    read_bytes_ += step.read;
    filled += step.written;
    if (step.written == 0) wait = got.wait;
    input_ended_ = got.bytes.empty() && !got.wait && step.written == 0;
  }
  undecoded_.resize(filled);
  const bool shows_too_little = !encoding_ && wait && filled < kShortHeadBytes && LineEnds::needs_more(undecoded_, origin_.content);
  if (filled > 0 && !shows_too_little) add_block();
  return wait;
}

void DecodedText::add_block() {
  const bool is_first = !encoding_;
  if (is_first && compression_of_content(undecoded_, origin_.name) != Compression::None)
    throw PermanentFailure("cannot read " + origin_.name + ": it is compressed twice; decompress it once");
  if (is_first) encoding_ = encoding_of_mark(undecoded_).value_or(origin_.encoding);
  std::string text;
  if (encoding_ == Encoding::Utf8) {
    text = std::exchange(undecoded_, {});
  } else {
    text.resize(3 * undecoded_.size());  // see decode()
    const Decoded decoded = decode(*encoding_, undecoded_, input_ended_ && is_whole() ? Behind::Nothing : Behind::More, text);
    text.resize(decoded.text);
    undecoded_.erase(0, decoded.bytes);
  }
  if (is_first) rewriting_ = LineEnds(text, origin_.content);
  if (text.empty()) return;
  rewriting_.rewrite(text);
  if (text.size() < text.capacity() / 2) text.shrink_to_fit();
  const auto line_ends = static_cast<std::uint64_t>(std::ranges::count(text, '\n'));
  kept_bytes_ += text.size();
  blocks_.push_back({std::move(text), std::exchange(line_ends_, line_ends_ + line_ends), line_ends});
}

void DecodedText::drop_block() {
  kept_bytes_ -= blocks_.front().text.size();
  blocks_.pop_front();
  has_first_block_ = false;
  if (next_block_ > 0) --next_block_;
}

FilePosition DecodedText::stored(const FilePosition& scanned) const {
  if (seeking_) return wanted_;
  const bool is_all = input_ended_ && is_whole() && next_block_ == blocks_.size() && scanned.offset == begin_.offset + given_bytes_;
  const bool has_moved = scanned.line != begin_.line;
  if (is_all) return {read_bytes_, has_moved ? scanned.line : wanted_.line};
  return has_moved ? FilePosition{std::max<std::uint64_t>(read_bytes_, 2) - 1, scanned.line} : wanted_;
}

void DecodedText::check_integrity(ByteInput& input) {
  constexpr std::size_t kMostBlocks = 4096;  // 256 MiB of text, which takes about a second
  if (compression_ == Compression::None) return;
  std::string text(kDecodedBlockBytes, '\0');
  for (std::size_t blocks = 0; blocks < kMostBlocks && !is_whole(); ++blocks) {
    const Decompressor::Step step = decompressor_->run(input.at(read_bytes_, kDecodedBlockBytes).bytes, text);
    if (step.read == 0 && step.written == 0) return;
    read_bytes_ += step.read;
  }
}

void DecodedText::require_whole() const {
  if (is_whole()) return rewriting_.require_whole(origin_.name);
  throw PermanentFailure(origin_.name + " is truncated: it ends after " + std::to_string(read_bytes_) + " bytes, in the middle of its " +
                         std::string(name_of(compression_)) + " data; replace it with a complete copy");
}

void DecodedText::shrink_for(const FilePosition& position) {
  if (!input_ended_ || position.offset != read_bytes_ || !is_whole()) return;
  decompressor_.reset();
  undecoded_.shrink_to_fit();
  while (!blocks_.empty()) drop_block();
}

std::size_t DecodedText::memory_bytes() const {
  constexpr std::size_t kLeast = 1 << 10;  // this, its name and an empty deque
  return kLeast + kept_bytes_ + undecoded_.capacity() + (decompressor_ ? decompressor_->memory_bytes() : 0);
}

}  // namespace weir
