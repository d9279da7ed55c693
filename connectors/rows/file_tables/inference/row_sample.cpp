#include <weir/tables/row_sample.hpp>

#include <algorithm>
#include <utility>

namespace weir::rows {
namespace {

Compression compression_of_sample(const InputFile& file) {
  std::string head(kShortHeadBytes, '\0');
  head.resize(file.read(0, head));
  return compression_of_content(head, file.path());
}

}  // namespace

RowSample::RowSample(const std::string& file, std::unique_ptr<AnyScanner> scanner, RowContent content)
    : file_(file), text_({.name = file, .content = content}, compression_of_sample(file_)), scanner_(std::move(scanner)) {
  text_.start_at({});
}

std::optional<Row> RowSample::next() {
  while (true) {
    if (auto row = scanner_->next(); row || has_ended_) return row;
    const TextStep step = text_.next(*this, {.begin = scanner_->position(), .bytes = end_offset_ - scanner_->position().offset});
    if (step.kind == TextStep::Kind::Begin) scanner_->start_at(step.begin);
    if (step.kind == TextStep::Kind::Text) scanner_->feed(step.text);
    end_offset_ += step.text.size();
    has_ended_ = step.kind == TextStep::Kind::End;
    if (has_ended_) scanner_->finish();
  }
}

ByteInput::Bytes RowSample::at(std::uint64_t offset, std::size_t most) {
  block_.resize(std::min(most, kLongHeadBytes));
  block_.resize(file_.read(offset, block_));
  return {block_};
}

}  // namespace weir::rows
