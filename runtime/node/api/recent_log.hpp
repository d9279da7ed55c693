// An in-memory log of the recent lines of a node and its workers. Lines that differ only in their numbers are of one kind: they are
// counted, and the last three are kept. A job that repeats itself therefore evicts nothing, and a job with many distinct lines is limited
// to its quota. The log files have every line.
//
// It holds at most 2,000 kinds, 200 per job, and 500 bytes of each line. Thread-safe.
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include <weir/actors/log_call.hpp>
#include <weir/node/api_types.hpp>

namespace weir {

/// The most lines that one request may ask for, which keeps a node's response below 2 MiB.
inline constexpr std::uint32_t kMostRecentLines = 1000;

class RecentLog {
 public:
  /// The line's `count` and `first_ms` are ignored.
  void add(wire::RecentLine line);
  /// Returns at most `most` lines and as many kinds of one job, or with job 0 of all jobs and the node.
  wire::RecentLines lines(JobId job, std::uint32_t most) const;

 private:
  struct Kind {
    std::string pattern;
    std::vector<std::pair<std::uint64_t, wire::RecentLine>> last;  // oldest first, with their numbers among all lines
  };
  struct Kinds {
    std::list<Kind> by_age;  // ordered by their newest lines, oldest first
    std::unordered_map<std::string_view, std::list<Kind>::iterator> by_pattern;
  };

  void drop_oldest(Kinds& kinds);

  mutable std::mutex mutex_;
  std::map<JobId, Kinds> jobs_;
  std::size_t kinds_ = 0;
  std::uint64_t added_ = 0;
};

/// Returns "warning" or "error" if a line that the job's code has printed has that label, and otherwise "info". Weir's own records
/// carry their level (worker_output.hpp).
std::string_view level_of_output(std::string_view line);

/// Parses the query parameters from their JSON form, which is empty if there are none.
Result<api::RecentLogRequest> recent_log_request(const std::string& json);

/// Returns the newest `most` lines of all nodes, and the kinds that occur at least three times in total.
api::RecentLogInfo merge_recent_lines(GatheredLogs gathered, std::uint32_t most, std::int64_t now_ms);

}  // namespace weir
