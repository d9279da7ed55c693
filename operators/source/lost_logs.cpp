#include <weir/operators/lost_logs.hpp>

#include <algorithm>
#include <map>
#include <utility>

#include <weir/base/compressed_name.hpp>
#include <weir/base/operator_warning.hpp>

namespace weir {
namespace {

constexpr std::int64_t kClockSlackNs = 2'000'000'000;  // file timestamps may lag behind the clock by this much

/// Rotated files, indexed by both the name of their log and their own name. Files with the same key are ordered oldest first.
using RotatedFiles = std::multimap<std::string, FoundSplit>;

RotatedFiles rotated_files(FollowedSplits& files, std::int64_t since_ns) {
  RotatedFiles by_name;
  for (const RotatedSplit& rotated : files.rotated_since(since_ns)) {
    by_name.emplace(rotated.former_name, rotated.split);
    by_name.emplace(rotated.split.name, rotated.split);
  }
  return by_name;
}

/// Whether enough bytes were read to identify a log. A shorter prefix may be a header that older logs share.
bool is_distinct(const SplitRecord& log) { return log.head_bytes == SplitRecord::kHeadBytes; }

bool is_itself(const SplitRecord& log, const FoundSplit& file) {
  return file.born_ns == log.born_ns && (file.name == log.split || (file.inode != 0 && in_one_place(log, file)));
}

/// Finds the file that continues a log: the one with its inode, or else the longest. If only a header may match, it is the oldest.
std::optional<FoundSplit> rest_among(const RotatedFiles& rotated, const SplitRecord& log, const LogSearch& search, FollowedSplits& files) {
  std::optional<FoundSplit> rest;
  for (auto [at, end] = rotated.equal_range(log.split); at != end; ++at) {
    const FoundSplit& file = at->second;
    if (search.is_known(file) || !holds_rest_of(log, files, file)) continue;
    if (file.name == log.split && !is_itself(log, file)) continue;  // the next log has been rotated to its name
    if (file.inode != 0 && in_one_place(log, file)) return file;
    if (!rest || (is_distinct(log) && file.bytes > rest->bytes)) rest = file;
  }
  return rest;
}

std::string first_and_more(const std::vector<std::string>& logs) {
  return logs.front() + (logs.size() > 1 ? " (and " + std::to_string(logs.size() - 1) + " more)" : "");
}

void warn_of_replaced(const std::vector<std::string>& logs, const std::string& source) {
  if (logs.empty()) return;
  warn(source, first_and_more(logs) + " was replaced while the job was down, and no file in its folder has the bytes that were read;" +
                   " rows appended to the old file after the checkpoint are not read");
}

/// Warns of `logs` that were replaced and whose bytes no file has. While a job runs, the source itself reports moved or removed logs.
void warn_of_lost_rows(const std::vector<std::string>& logs, const LogSearch& search, FollowedSplits& files) {
  if (logs.empty()) return;
  if (search.is_restore) return warn_of_replaced(logs, search.source);
  for (const FoundSplit& file : files.beside(logs)) {
    if (file.version != FoundSplit::kUnsettled && file.version <= search.looked_ns) continue;
    const auto log = std::ranges::find_if(logs, [&](const std::string& name) { return is_compressed_log(file.name, name); });
    if (log == logs.end()) continue;
    return warn(search.source, *log + " was truncated and its copy compressed immediately, so rows written since the last scan" +
                                   " may be missing; use delaycompress");
  }
  warn(search.source, first_and_more(logs) + " was truncated or rewritten, and no file in its folder has the bytes that were read," +
                          " so rows written since the last scan may be missing; keep a log's copy in its folder, as NAME.1");
}

/// Whether a log was moved out of its folder and another file has taken its name. In a copied folder, all files have new identities.
bool has_left_its_folder(const SplitRecord& log, FollowedSplits& files) {
  const auto successor = files.look_at(log.split);
  if (log.born_ns == 0 || !successor || successor->born_ns <= log.born_ns) return false;
  const auto folder = files.look_at(log.split.substr(0, log.split.rfind('/') + 1));
  if (folder && folder->born_ns > log.born_ns) return false;
  return std::ranges::none_of(files.beside({log.split}), [&](const FoundSplit& file) { return is_itself(log, file); });
}

}  // namespace

bool is_compressed_log(const std::string& name, const std::string& log) {
  return is_compressed_name(name) && name.starts_with(log.substr(0, log.find('.', log.rfind('/') + 2)));
}

void warn_of_empty_logs(const std::vector<const SplitRecord*>& stored, const std::string& source, FollowedSplits& files) {
  std::vector<std::string> replaced;
  for (const SplitRecord* log : stored) {
    if (is_blank(*log) && has_left_its_folder(*log, files)) replaced.push_back(log->split);
  }
  warn_of_replaced(replaced, source);
}

bool holds_rest_of(const SplitRecord& log, FollowedSplits& files, const FoundSplit& file) {
  return log.head_bytes > 0 && std::cmp_greater_equal(file.bytes, log.position.offset) && has_bytes_of(log, files, file);
}

std::vector<LostLog> trace_logs(std::vector<SplitRecord> records, const LogSearch& search, FollowedSplits* files) {
  if (records.empty()) return {};
  const RotatedFiles recent = search.looked_ns > 0 ? rotated_files(*files, search.looked_ns - kClockSlackNs) : RotatedFiles();
  const RotatedFiles all = search.is_restore || std::ranges::any_of(records, is_distinct) ? rotated_files(*files, 0) : RotatedFiles();
  std::vector<LostLog> logs;
  std::vector<std::string> without_trace;
  for (SplitRecord& record : records) {
    auto rest = rest_among(all, record, search, *files);
    if (!rest || !(is_distinct(record) || is_itself(record, *rest))) rest = rest_among(recent, record, search, *files);
    // Without an inode, a header alone would pass for the beginning of the next log that gets this name.
    if (rest && rest->inode == 0 && !is_distinct(record) && std::cmp_equal(rest->bytes, record.position.offset)) continue;
    if (rest || !record.ended) {
      logs.push_back({std::move(record), std::move(rest)});
      continue;
    }
    const auto successor = files->look_at(record.split);
    const auto rotated = all.find(record.split);
    const bool was_rotated_before = rotated != all.end() && rotated->second.name == record.split;
    if (!successor || was_rotated_before || has_bytes_of(record, *files, *successor)) continue;
    if (search.is_restore || in_one_place(record, *successor)) without_trace.push_back(record.split);
  }
  warn_of_lost_rows(without_trace, search, *files);
  return logs;
}

}  // namespace weir
