#include <weir/connectors/last_rows.hpp>

#include <algorithm>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <utility>

#include <fcntl.h>

#include <weir/connectors/rotated_names.hpp>
#include <weir/connectors/warning.hpp>

namespace weir {
namespace {

constexpr std::int64_t kWritingPause = 10;         // seconds: more than programs that close the file pause within a line
constexpr std::uint64_t kWriterBlockBytes = 4096;  // buffers of stdio and of most languages have a multiple of it
constexpr Duration kQuoteTimeout{5'000};           // more than it takes to write a row of several lines
constexpr std::uint64_t kMostQuotedLines = 1000;   // more than a stack trace has

bool was_just_written(const struct stat& file) {
  // A modification time far in the future is ignored.
  return std::abs(std::time(nullptr) - file.st_mtim.tv_sec) < kWritingPause;
}

std::int64_t birth_of(const std::string& name) {
  struct statx status{};
  const bool is_known = ::statx(AT_FDCWD, name.c_str(), 0, STATX_BTIME, &status) == 0 && (status.stx_mask & STATX_BTIME) != 0;
  return is_known ? status.stx_btime.tv_sec * 1'000'000'000 + status.stx_btime.tv_nsec : 0;
}

/// Whether a file is the copy of a log that is older and still written, as copytruncate makes it. It ends where its writer happened to be.
bool is_cut_from_log(const LastRows::End& end) {
  const std::filesystem::path copy = end.file.path();
  return std::ranges::any_of(names_before_rotation(copy.filename().string()), [&](const std::string& name) {
    const std::string log = copy.parent_path() / name;
    const std::int64_t born = birth_of(log);
    try {
      return born != 0 && born < birth_of(copy) &&
             (end.bytes % kWriterBlockBytes == 0 || InputFile(log).writer() == InputFile::Writer::Present);
    } catch (const Failure&) {
      return false;
    }
  });
}

std::string place_of(const LastRows::End& end) { return end.file.path() + ":" + std::to_string(end.held.begin.line); }

}  // namespace

bool LastRows::is_final(const End& end, OperatorContext& context) {
  const std::string& name = end.file.path();
  // Check the writer first: if it closes the file later, its last write is included in the size that is read below.
  const bool may_rest = end.held.bytes > 0 && (!was_just_written(end.file.status()) || end.file.status().st_nlink == 0);
  const InputFile::Writer writer = may_rest ? end.file.writer() : InputFile::Writer::Present;
  const struct stat status = end.file.status();
  if (end.held.bytes == 0 || status.st_nlink == 0) waits_.erase(name);
  if (end.held.bytes == 0) return status.st_nlink == 0 || !was_just_written(status);
  if (status.st_nlink == 0) {
    if (end.file.has_copy_of(end.bytes)) return false;  // which has the rest of the row
    if (writer != InputFile::Writer::Present) return true;
    warn(context.name(), place_of(end) + ": an incomplete row is skipped, because the file was removed while it was being written");
    return false;
  }
  const bool rests = may_rest && !was_just_written(status) && static_cast<std::uint64_t>(status.st_size) == end.bytes;
  if (rests && is_cut_from_log(end)) {
    warn(context.name(), place_of(end) + ": an incomplete row is skipped, because the log was copied while it was being written");
    waits_[name] = {.line = end.held.begin.line, .rests_at = end.bytes, .is_cut = true};
    return false;
  }
  const bool is_unknown = rests && writer == InputFile::Writer::Unknown;
  const bool is_done = (rests && writer == InputFile::Writer::None) || (is_unknown && end.bytes % kWriterBlockBytes != 0);
  if (is_done && is_unknown && !std::exchange(has_warned_of_writer_, true)) {
    warn(context.name(), place_of(end) +
                             ": a last row without a line end is treated as complete after ten seconds, because Weir cannot detect " +
                             "whether its writer has finished; that requires a local disk and a job that runs as the file's owner");
  }
  if (is_done || !keep_waiting(end, context)) {
    waits_.erase(name);
    return true;
  }
  Wait& wait = waits_[name];
  if (is_unknown && !std::exchange(wait.has_warned, true))
    warn(context.name(),
         place_of(end) + ": the last row waits for its line end, because the file ends at a boundary of its writer's buffer");
  wait.rests_at = rests && (end.held.line_ends == 0 || wait.has_warned) ? std::optional(end.bytes) : std::nullopt;
  return false;
}

bool LastRows::keep_waiting(const End& end, OperatorContext& context) {
  Wait& wait = waits_[end.file.path()];
  if (wait.line != end.held.begin.line) wait = {end.held.begin.line, context.now()};
  if (end.held.line_ends == 0) return true;
  if (end.held.bytes > end.max_row_bytes) return false;
  if (context.now() - wait.since < kQuoteTimeout) return true;
  if (end.held.line_ends > kMostQuotedLines) return false;
  if (!std::exchange(wait.has_warned, true)) {
    warn(context.name(), place_of(end) + ": a quote in this row is not closed, so it and all later lines wait; if quotes are ordinary " +
                             "characters, set .quotes = CsvQuotes::Plain, or in SQL 'csv.disable-quote-character'");
  }
  return true;
}

bool LastRows::may_be_completed(const End& end) {
  waits_.erase(end.file.path());
  if (end.file.status().st_nlink == 0) return end.file.has_copy_of(end.bytes);
  if (was_just_written(end.file.status())) return true;
  if (end.file.writer() != InputFile::Writer::Present) return end.file.size() != end.bytes;
  waits_[end.file.path()].rests_at = end.bytes;
  return true;
}

void LastRows::give_up(const std::string& file, OperatorContext& context) {
  const auto wait = waits_.extract(file);
  if (!wait || wait.mapped().is_cut) return;
  const std::string line = wait.mapped().line > 0 ? ":" + std::to_string(wait.mapped().line) : "";
  warn(context.name(), file + line + ": the last row is skipped, because the file was removed before the row was complete");
}

bool LastRows::awaits_writer(const std::string& file, std::uint64_t bytes) const {
  const auto wait = waits_.find(file);
  if (wait == waits_.end() || wait->second.rests_at != bytes) return false;
  try {
    return wait->second.is_cut || InputFile(file).writer() != InputFile::Writer::None;
  } catch (const Failure&) {
    return true;  // it is gone, which the next look finds
  }
}

}  // namespace weir
