// Finds the unread end of a rotated log. A log's name and inode may no longer lead to the bytes that were read, because copytruncate has
// emptied it, or because it was renamed where inodes are not usable. The rows written since the last directory scan are then in a file with
// the name of a rotated log, after those bytes.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <weir/operators/split_record.hpp>

namespace weir {

struct LostLog {
  SplitRecord record;
  std::optional<FoundSplit> rest;  // the file in which reading continues
};

struct LogSearch {
  std::string source;
  std::int64_t looked_ns = 0;  // the time of the previous directory scan
  bool is_restore = false;
  std::function<bool(const FoundSplit&)> is_known;
};

/// Whether a name is that of a compressed file of the log's series, as `app.log.2.gz` is for `app.log` and `app.log.1`.
bool is_compressed_log(const std::string& name, const std::string& log);

/// Called on restore. An empty log cannot be traced by its content, so only its creation time shows that it was moved or compressed.
void warn_of_empty_logs(const std::vector<const SplitRecord*>& stored, const std::string& source, FollowedSplits& files);

/// Whether a file contains the bytes that were read from a log, and therefore also everything written after them.
bool holds_rest_of(const SplitRecord& log, FollowedSplits& files, const FoundSplit& file);

/// Returns the logs that continue in another file or were not read to their end. For the others, it warns if rows may be lost.
/// `files` may be null when there are no records.
std::vector<LostLog> trace_logs(std::vector<SplitRecord> records, const LogSearch& search, FollowedSplits* files);

}  // namespace weir
