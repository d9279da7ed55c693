#include <weir/connectors/input_text.hpp>

#include <algorithm>
#include <array>

namespace weir {
namespace {

constexpr std::size_t kMostGrowth = 3;  // times; see decode()

Encoding encoding_of(const InputFile& file, Encoding otherwise) {
  std::array<char, 3> mark{};
  return encoding_of_mark({mark.data(), file.read(0, mark)}).value_or(otherwise);
}

Behind behind(std::size_t got, std::size_t asked) { return got < asked ? Behind::Nothing : Behind::More; }

}  // namespace

InputText::InputText(std::string path, Encoding encoding) : file_(std::move(path)), encoding_(encoding_of(file_, encoding)) {}

void InputText::start_at(std::uint64_t offset) {
  read_offset_ = offset;
  start_ = {offset, offset};
  known_ = start_;
}

std::string_view InputText::next(std::size_t most) {
  block_.resize(std::max(block_.size(), most));
  const std::size_t got = file_.read(read_offset_, std::span(block_).first(most));
  const std::string_view bytes(block_.data(), got);
  if (encoding_ == Encoding::Utf8) {
    read_offset_ += got;
    return bytes;
  }
  text_.resize(kMostGrowth * most);
  const Decoded decoded = decode(encoding_, bytes, behind(got, most), text_);
  read_offset_ += decoded.bytes;
  return {text_.data(), decoded.text};
}

std::uint64_t InputText::behind_hole(std::uint64_t offset) const {
  if (encoding_ == Encoding::Utf16LittleEndian || encoding_ == Encoding::Utf16BigEndian) return offset;
  std::array<char, 2> first{};  // one zero byte may be UTF-16, which a message will say
  const bool has_hole = file_.read(0, first) == first.size() && first == std::array<char, 2>{};
  return has_hole ? file_.behind_zeros(offset) : offset;
}

std::uint64_t InputText::file_offset(std::uint64_t offset) const {
  if (encoding_ == Encoding::Utf8) return offset;
  if (offset < known_.in_text) known_ = start_;
  std::array<char, 4096> bytes;
  std::array<char, kMostGrowth * bytes.size()> text;
  while (known_.in_text < offset) {
    const std::size_t got = file_.read(known_.in_file, bytes);
    const std::size_t room = std::min<std::uint64_t>(text.size(), offset - known_.in_text);
    const Decoded decoded = decode(encoding_, {bytes.data(), got}, behind(got, bytes.size()), std::span(text).first(room));
    if (decoded.bytes == 0) break;  // the file was cut meanwhile
    known_.in_file += decoded.bytes;
    known_.in_text += decoded.text;
  }
  return known_.in_file;
}

}  // namespace weir
