// A log may come and be rotated between two looks, or while its job is down, so that it is never seen under a name that is followed. It is
// known by its birth after the last look. But copies are young, too, and their rows would come twice. So what may be a copy is not read,
// and a warning names it if it may have rows that no other file has. In a cluster, without birth times, and for a log that is
// compressed already, there is only that warning.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/operators/split_record.hpp>

namespace weir {

/// What a task knew at its last look.
struct SeenLogs {
  std::string source;
  std::map<std::string, const SplitRecord*> by_name;
  std::int64_t looked_ns = 0;
  std::optional<std::int64_t> restored_ns;  // at a restore: the last look of any task
  bool has_inodes = true;                   // they are what its files are known by
};

/// Those to be read, in their order, among files that no task knows and that were born or written since the last look.
std::vector<FoundSplit> unseen_logs(std::vector<RotatedSplit> recent, const SeenLogs& seen, FollowedSplits& files);

}  // namespace weir
