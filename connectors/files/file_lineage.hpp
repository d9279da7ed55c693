// A followed file must stay with its task when it is renamed or replaced by a longer copy, because only that task knows its position.
// Neither the name nor the inode survives both events, and tasks poll at different times, so they cannot agree on their own. FileLineage
// records the name under which each file, or the first file that it replaced, was first seen. That name selects the task.
//
// There is one instance per process, because tasks create their sources independently. It is not checkpointed: on a restore, every task
// sees all positions. Any thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <tuple>

namespace weir {

class FileLineage {
 public:
  using Clock = std::chrono::steady_clock;

  struct File {
    std::string name;  // absolute
    std::uint64_t device = 0;
    std::uint64_t inode = 0;
    std::int64_t born_ns = 0;  // tells it from an earlier file with that inode; 0 where the file system does not say
  };

  static FileLineage& of_process();

  /// Records a followed file, and returns its first name.
  std::string enter(const File& file, Clock::time_point now = Clock::now());
  /// Returns the first name without recording the file, so that a temporary file can later inherit the name that it is renamed to.
  std::string first_name(const File& file) const;

 private:
  using Identity = std::tuple<std::uint64_t, std::uint64_t, std::int64_t>;
  struct Entry {
    std::string first_name;
    std::optional<Clock::time_point> missed = {};  // since when the file has been missing under its name
  };

  std::string find(const File& file) const;
  void forget_old(Clock::time_point now);

  mutable std::mutex mutex_;
  std::map<Identity, std::pair<std::string, Entry>> files_;  // each with its last name
  std::map<std::string, Entry> names_;                       // names whose latest file has a different first name
  std::size_t kept_ = 0;                                     // the number of files after the last cleanup
  std::size_t present_ = 0;                                  // how many of these still existed
};

}  // namespace weir
