// The bytes that were read of a log may be gone from under its name and inode: copytruncate has emptied it, or it was renamed where inodes
// do not count. What was written since the last look is then in a file with the name of a rotated log, behind those bytes.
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
  std::optional<FoundSplit> rest;  // the file to go on in
};

struct LogSearch {
  std::string source;
  std::int64_t looked_ns = 0;  // the look before this one
  bool is_restore = false;
  std::function<bool(const FoundSplit&)> is_known;
};

/// Whether a name is that of a compressed file of the log's series, as `app.log.2.gz` is for `app.log` and `app.log.1`.
bool is_compressed_log(const std::string& name, const std::string& log);

/// At a restore. A log that was empty has no bytes to be traced by, so only its birth shows that it was moved away or compressed.
void warn_of_empty_logs(const std::vector<const SplitRecord*>& stored, const std::string& source, FollowedSplits& files);

/// Whether a file has the bytes that were read of a log, and so all that was written behind them.
bool holds_rest_of(const SplitRecord& log, FollowedSplits& files, const FoundSplit& file);

/// The logs that have a rest, and those that have none and were not read to their end. Of the others it warns if rows may be lost.
/// `files` may be null when there are no records.
std::vector<LostLog> trace_logs(std::vector<SplitRecord> records, const LogSearch& search, FollowedSplits* files);

}  // namespace weir
