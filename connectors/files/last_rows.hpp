// The last row of a followed file may lack its line end because the file is complete, or because the writer has flushed only part of the
// row, such as 123 of 1234.56. The row counts as complete when nothing was written for ten seconds and no process has the file open for
// writing.
//
// Linux reports writers only to the file's owner and to root, and only local ones. Otherwise the ten seconds alone decide, with a warning,
// unless the file's size is a multiple of 4 KiB, which suggests a buffered writer. A copy made by copytruncate has no writer, so the writer
// of the original log is checked instead.
//
// An unclosed quote makes all later lines part of the last row. That causes a warning after five seconds. The row becomes a bad row once it
// spans a thousand lines or exceeds the maximum row size.
//
// One instance per task; one thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include <weir/connectors/closed_logs.hpp>
#include <weir/connectors/input_file.hpp>
#include <weir/connectors/row_text.hpp>

namespace weir {

class LastRows {
 public:
  /// A file that was read to its current end.
  struct End {
    const InputFile& file;
    std::uint64_t bytes = 0;
    HeldRow held;
    std::uint64_t max_row_bytes = 0;
  };

  /// Whether the buffered partial row counts as a complete row.
  bool is_final(const End& end, OperatorContext& context);
  /// Whether a compressed file that ends in the middle of a member may still be completed.
  bool may_be_completed(const End& end);
  /// Whether reading a file of this size again would only find the same row waiting.
  bool awaits_writer(const std::string& file, std::uint64_t bytes) const;
  /// The file is gone. Warns if a row of it was waiting.
  void give_up(const std::string& file, OperatorContext& context);

  ClosedLogs& closed_logs() { return closed_logs_; }

 private:
  struct Wait {
    std::uint64_t line = 0;
    ProcessingTime since = {};
    bool has_warned = false;
    std::optional<std::uint64_t> rests_at = {};  // the file's size, when only its writer can end the wait
    bool is_cut = false;                         // the rest of the row went to another file
  };

  /// Records that a row is waiting for its end. Returns false when the wait is over.
  bool keep_waiting(const End& end, OperatorContext& context);

  std::map<std::string, Wait> waits_;  // by file
  ClosedLogs closed_logs_;
  bool has_warned_of_writer_ = false;
};

}  // namespace weir
