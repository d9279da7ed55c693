#include <weir/node/worker_output.hpp>

#include <weir/base/backtrace_line.hpp>
#include <weir/base/log_mark.hpp>
#include <weir/base/mapped.hpp>
#include <weir/node/worker_process.hpp>

namespace weir {
namespace {

constexpr std::size_t kKeptLines = 40;
constexpr std::size_t kLongestLine = 2000;    // bytes; the rest of a line is only in the log
constexpr std::size_t kLongestLogMark = 100;  // bytes; enough for any error code

}  // namespace

std::string WorkerLogRecord::line() const { return is_final ? std::string(kLastWords) + text : text; }

std::string WorkerOutput::add(std::string_view bytes) {
  for (const char c : bytes) {
    if (c == log_mark::kBegin.front()) add_text(std::exchange(mark_, std::string(1, c)));
    else if (mark_.empty()) add_text({&c, 1});
    else add_to_mark(c);
  }
  return std::exchange(unlogged_, {});
}

std::string WorkerOutput::finish() {
  add_text(std::exchange(mark_, {}));
  if (!current_.text.empty()) end_line();
  return std::exchange(unlogged_, {});
}

std::vector<std::string> WorkerOutput::last_lines() const { return mapped(lines_, readable_backtrace_line); }

/// The job's code may print the same control characters, so bytes that do not form a mark are text.
void WorkerOutput::add_to_mark(char c) {
  mark_ += c;
  if (!mark_.ends_with(log_mark::kEnd) && c != '\n' && mark_.size() < kLongestLogMark) return;
  const std::string mark = std::exchange(mark_, {});
  if (!mark.starts_with(log_mark::kBegin) || !mark.ends_with(log_mark::kEnd)) return add_text(mark);
  const std::string kind = mark.substr(log_mark::kBegin.size(), mark.size() - log_mark::kBegin.size() - log_mark::kEnd.size());
  if (kind == log_mark::kWarning) return begin_record({.level = "warning"});
  if (!kind.starts_with(log_mark::kFinal)) return add_text(mark);
  begin_record({.level = "error", .is_final = true, .code = kind.substr(log_mark::kFinal.size())});
}

void WorkerOutput::begin_record(WorkerLogRecord record) {
  if (!current_.text.empty()) add_text("\n");  // the job's code has left a line unfinished
  current_ = std::move(record);
  unlogged_ += current_.line();  // only its label so far
}

void WorkerOutput::add_text(std::string_view text) {
  for (const char c : text) {
    unlogged_ += c;
    if (c == '\n') end_line();
    else if (current_.text.size() < kLongestLine) current_.text += c;
  }
}

void WorkerOutput::end_line() {
  const WorkerLogRecord record = std::exchange(current_, {});
  if (record.is_final) final_ = record;
  if (listener_) listener_(record);
  lines_.push_back(record.line());
  if (lines_.size() > kKeptLines) lines_.pop_front();
}

}  // namespace weir
