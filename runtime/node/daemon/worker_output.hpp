// Splits the output of a worker, which arrives in arbitrary pieces, into log records and plain lines (base/log_mark.hpp). Pure.
#pragma once

#include <deque>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace weir {

struct WorkerLogRecord {
  std::string text = {};
  std::string_view level = {};  // a constant: "warning" or "error"; empty for a line that the job's code has printed
  bool is_final = false;        // it says why the worker ends
  std::string code = {};        // of a final record: the name of an ErrorCode, or empty

  /// Returns the line as the log shows it.
  std::string line() const;
};

class WorkerOutput {
 public:
  using Listener = std::function<void(const WorkerLogRecord&)>;
  WorkerOutput() = default;
  explicit WorkerOutput(Listener listener) : listener_(std::move(listener)) {}

  /// Returns the bytes for the log file, which has no marks.
  std::string add(std::string_view bytes);
  /// The same at the end of the output.
  std::string finish();

  /// Returns the last lines, with readable backtraces.
  std::vector<std::string> last_lines() const;
  /// Empty if there was none. Many lines of a backtrace may have followed it.
  const WorkerLogRecord& final_record() const { return final_; }

 private:
  void add_to_mark(char c);
  void begin_record(WorkerLogRecord record);
  void add_text(std::string_view text);
  void end_line();

  Listener listener_;
  std::string mark_;      // bytes that may become a mark
  std::string unlogged_;  // the next result of add()
  WorkerLogRecord current_;
  WorkerLogRecord final_;
  std::deque<std::string> lines_;
};

}  // namespace weir
