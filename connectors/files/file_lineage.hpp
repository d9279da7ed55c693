// Which task reads a followed file must not change when the file is renamed, nor when a longer copy takes its name: only that task knows
// how far it was read. Neither name nor inode lasts through both, and tasks look at different moments, so that they cannot agree by what
// each has seen. Instead the process notes for every file the name that it, or the first file whose name it took, was first seen under.
// That name decides the task.
//
// There is one for the process, as there is one file system: tasks make their sources independently. Nothing of it is stored, since at a
// restore every task sees all positions. Any thread.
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

  /// The first name of a file that is followed under its present one.
  std::string enter(const File& file, Clock::time_point now = Clock::now());
  /// The same for any file, without noting it: one that is still written under a temporary name must take over the name that it will get.
  std::string first_name(const File& file) const;

 private:
  using Identity = std::tuple<std::uint64_t, std::uint64_t, std::int64_t>;
  struct Entry {
    std::string first_name;
    std::optional<Clock::time_point> missed = {};  // since when its name does not lead to it
  };

  std::string find(const File& file) const;
  void forget_old(Clock::time_point now);

  mutable std::mutex mutex_;
  std::map<Identity, std::pair<std::string, Entry>> files_;  // each with its last name
  std::map<std::string, Entry> names_;                       // that are not the first one of the file that had them last
  std::size_t kept_ = 0;                                     // files, when old ones were last forgotten,
  std::size_t present_ = 0;                                  // and those of them that were not missed
};

}  // namespace weir
