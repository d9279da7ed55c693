// The last row of a followed file may lack its line end because it is the last, or because its writer has flushed a buffer in the middle of
// it: 123 of 1234.56. It is taken for whole when nothing was written for ten seconds and no process has the file open for writing.
//
// Linux tells that to the file's owner and to root, and only of writers on this machine. Where it does not, the ten seconds decide, with a
// warning, unless the file ends with a whole block of 4 KiB, as buffered writers leave it. The copy that copytruncate makes has no
// writer, so there the log that it was made of counts.
//
// A quote that is not closed makes all later lines part of the last row. That is told after five seconds, and the row is given up for bad
// when a thousand lines wait behind it, or more bytes than a row may have.
//
// Of one source's task; one thread.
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
  /// A file that was read to where it ended a moment ago.
  struct End {
    const InputFile& file;
    std::uint64_t bytes = 0;
    HeldRow held;
    std::uint64_t max_row_bytes = 0;
  };

  /// Whether what is held is to be taken for a row.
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

  /// Notes that a row waits. False when it has waited enough.
  bool keep_waiting(const End& end, OperatorContext& context);

  std::map<std::string, Wait> waits_;  // by file
  ClosedLogs closed_logs_;
  bool has_warned_of_writer_ = false;
};

}  // namespace weir
