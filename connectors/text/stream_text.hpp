// The text of bytes that may have to be waited for: those of an object or of standard input. Its first bytes decide how it is read. Plain
// UTF-8 is passed on as it comes, and positions are bytes; all else goes through a DecodedText. One thread.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include <weir/connectors/decoded_text.hpp>

namespace weir {

class StreamText final : public RowText {
 public:
  StreamText(TextOrigin origin, std::unique_ptr<ByteInput> input) : origin_(std::move(origin)), input_(std::move(input)) {}

  void start_at(const FilePosition& position) override;
  void go_back(const FilePosition& scanned) override;
  TextStep next(const HeldRow& held) override;
  FilePosition stored(const FilePosition& scanned) const override { return decoded_ ? decoded_->stored(scanned) : scanned; }
  bool seeks_lines() const override { return decoded_.has_value(); }
  void check_integrity() override;

 private:
  /// Says how to wait while too few bytes have come.
  std::optional<ReadResult> look_at_head();
  TextStep next_plain();

  const TextOrigin origin_;
  const std::unique_ptr<ByteInput> input_;
  bool knows_head_ = false;
  LineEnds line_ends_;
  std::string buffer_;  // the head, and later a block whose line ends are rewritten
  std::optional<DecodedText> decoded_;
  std::optional<FilePosition> start_;  // until Begin has told it
  std::uint64_t offset_ = 0;
};

}  // namespace weir
