// A log may be created and rotated between two directory scans, or while its job is down, so that it is never seen under a followed name.
// Such a log is recognised by a creation time after the last scan. But copies are also new, and reading them would duplicate rows. A
// possible copy is therefore skipped, with a warning if it may have rows that no other file has. In a cluster, without creation times, and
// for a log that is already compressed, there is only the warning.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/operators/split_record.hpp>

namespace weir {

/// What a task knew at its last directory scan.
struct SeenLogs {
  std::string source;
  std::map<std::string, const SplitRecord*> by_name;
  std::int64_t looked_ns = 0;
  std::optional<std::int64_t> restored_ns;  // on restore: the time of the last scan by any task
  bool has_inodes = true;                   // whether files are identified by inode
};

/// Selects and orders the files to read, among those that no task knows and that were created or modified since the last scan.
std::vector<FoundSplit> unseen_logs(std::vector<RotatedSplit> recent, const SeenLogs& seen, FollowedSplits& files);

}  // namespace weir
