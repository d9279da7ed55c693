#include <weir/connectors/last_rows.hpp>

#include <algorithm>
#include <cstdlib>
#include <ctime>
#include <utility>

#include <weir/connectors/warning.hpp>

namespace weir {
namespace {

constexpr std::int64_t kWritingPause = 10;         // seconds: more than programs that close the file pause within a line
constexpr std::uint64_t kWriterBlockBytes = 4096;  // buffers of stdio and of most languages have a multiple of it
constexpr Duration kQuotePatience{5'000};          // more than it takes to write a row of several lines
constexpr std::uint64_t kMostQuotedLines = 1000;   // more than a stack trace has

bool was_just_written(const struct stat& file) {
  // A time that lies further ahead than clocks differ says nothing.
  return std::abs(std::time(nullptr) - file.st_mtim.tv_sec) < kWritingPause;
}

/// Whether a longer copy has taken the name of a file that was removed. Then that has the rest of its last row.
bool has_longer_copy(const InputFile& file, std::uint64_t bytes) {
  std::string ours(std::min(kWriterBlockBytes, bytes), '\0');
  std::string theirs = ours;
  try {
    const InputFile copy(file.path());
    return copy.read(bytes - theirs.size(), theirs) == file.read(bytes - ours.size(), ours) && ours == theirs;
  } catch (const Failure&) {
    return false;
  }
}

std::string place_of(const LastRows::End& end) { return end.file.path() + ":" + std::to_string(end.held.begin.line); }

}  // namespace

bool LastRows::is_final(const End& end, OperatorContext& context) {
  const std::string& name = end.file.path();
  // The writer first: one that closes the file after this has written before the look at its size.
  const bool may_rest = end.held.bytes > 0 && (!was_just_written(end.file.status()) || end.file.status().st_nlink == 0);
  const InputFile::Writer writer = may_rest ? end.file.writer() : InputFile::Writer::Present;
  const struct stat status = end.file.status();
  if (end.held.bytes == 0 || status.st_nlink == 0) waits_.erase(name);
  if (end.held.bytes == 0) return status.st_nlink == 0 || !was_just_written(status);
  if (status.st_nlink == 0) {
    if (has_longer_copy(end.file, end.bytes)) return false;
    if (writer != InputFile::Writer::Present) return true;
    warn(context.name(), place_of(end) + ": half a row is left out, since the file was removed while it was being written");
    return false;
  }
  const bool rests = may_rest && !was_just_written(status) && static_cast<std::uint64_t>(status.st_size) == end.bytes;
  const bool is_unknown = rests && writer == InputFile::Writer::Unknown;
  const bool is_done = (rests && writer == InputFile::Writer::None) || (is_unknown && end.bytes % kWriterBlockBytes != 0);
  if (is_done && is_unknown && !std::exchange(told_unknown_writer_, true)) {
    warn(context.name(), place_of(end) + ": a last row without a line end is taken for whole after ten seconds, since it cannot be told " +
                             "whether its writer is done; that needs a local disk, and a job that runs as the file's owner");
  }
  if (is_done || !keep_waiting(end, context)) {
    waits_.erase(name);
    return true;
  }
  Wait& wait = waits_[name];
  if (is_unknown && !std::exchange(wait.told, true))
    warn(context.name(), place_of(end) + ": the last row waits for its line end, since the file ends with a full buffer of its writer");
  wait.rests_at = rests && (end.held.line_ends == 0 || wait.told) ? std::optional(end.bytes) : std::nullopt;
  return false;
}

bool LastRows::keep_waiting(const End& end, OperatorContext& context) {
  Wait& wait = waits_[end.file.path()];
  if (wait.line != end.held.begin.line) wait = {end.held.begin.line, context.now()};
  if (end.held.line_ends == 0) return true;
  if (end.held.bytes > end.max_row_bytes) return false;
  if (context.now() - wait.since < kQuotePatience) return true;
  if (end.held.line_ends > kMostQuotedLines) return false;
  if (!std::exchange(wait.told, true)) {
    warn(context.name(), place_of(end) + ": a quote in this row is not closed, so it and all later lines wait; if quotes stand for " +
                             "themselves, set .quotes = CsvQuotes::Plain");
  }
  return true;
}

bool LastRows::may_be_completed(const End& end) {
  waits_.erase(end.file.path());
  if (end.file.status().st_nlink == 0) return has_longer_copy(end.file, end.bytes);
  if (was_just_written(end.file.status())) return true;
  if (end.file.writer() != InputFile::Writer::Present) return end.file.size() != end.bytes;
  waits_[end.file.path()].rests_at = end.bytes;
  return true;
}

void LastRows::give_up(const std::string& file, OperatorContext& context) {
  const auto wait = waits_.extract(file);
  if (!wait) return;
  const std::string line = wait.mapped().line > 0 ? ":" + std::to_string(wait.mapped().line) : "";
  warn(context.name(), file + line + ": the last row is left out, since the file was removed while that waited for its end");
}

bool LastRows::awaits_writer(const std::string& file, std::uint64_t bytes) const {
  const auto wait = waits_.find(file);
  if (wait == waits_.end() || wait->second.rests_at != bytes) return false;
  try {
    return InputFile(file).writer() != InputFile::Writer::None;
  } catch (const Failure&) {
    return true;  // it is gone, which the next look finds
  }
}

}  // namespace weir
