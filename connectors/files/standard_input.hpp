// Standard input as the file "-". A pipe cannot be read twice, so the process keeps its first 1 MiB, for the header, and its last 32 MiB. A
// task that is rescaled or restarted continues from there exactly; if that is not enough, the job fails.
//
// A job that resumes in a new process has a different input. It reads all of it as new rows, and warns. Offsets continue from those of the
// earlier process, which distinguishes the two cases.
#pragma once

#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include <weir/connectors/text_rows.hpp>

namespace weir {

inline constexpr std::string_view kStandardInputPath = "-";
inline constexpr std::string_view kStandardInputName = "<stdin>";  // of its split

/// Any thread.
class StandardInput {
 public:
  /// Borrows the descriptor.
  explicit StandardInput(int descriptor);
  /// The instance for descriptor 0. It is global because the buffered input must outlive tasks.
  static StandardInput& of_process();

  /// A reader, which must not outlive this. `start` needs no text.
  std::unique_ptr<UntypedReader> open(TextRows::Start start, Encoding encoding, OperatorContext& context);
  /// Returns up to `most` bytes without waiting: an empty string at the end of the input, and nullopt if none have arrived yet.
  std::optional<std::string> read(std::uint64_t offset, std::size_t most);

 private:
  void receive();

  const int descriptor_;
  std::mutex mutex_;
  std::string head_;
  std::deque<std::string> recent_;
  std::uint64_t recent_begin_ = 0;  // the offset of the first of them
  std::uint64_t received_ = 0;
  bool ended_ = false;
  std::optional<std::int64_t> first_offset_;  // as positions count; known once a reader was opened
};

}  // namespace weir
