// Reads the first rows of a local file outside a job, in any compression, encoding and style of line ends that a source accepts.
// A resource; one thread. The functions throw Failure.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include <weir/connectors/decoded_text.hpp>
#include <weir/connectors/input_file.hpp>
#include <weir/connectors/row_scanner.hpp>

namespace weir::rows {

/// The number of rows of each file that determine the types.
inline constexpr std::size_t kInferenceRows = 10'000;

class RowSample final : private ByteInput {
 public:
  RowSample(const std::string& file, std::unique_ptr<AnyScanner> scanner, RowContent content = RowContent::Any);

  /// The row is valid until the next call.
  std::optional<Row> next();

 private:
  Bytes at(std::uint64_t offset, std::size_t most) override;

  InputFile file_;
  std::string block_;
  DecodedText text_;
  std::unique_ptr<AnyScanner> scanner_;
  std::uint64_t end_offset_ = 0;  // of the text that the scanner was given
  bool has_ended_ = false;
};

}  // namespace weir::rows
