// Which files there are in a place that is followed. Log files are written while they are read, renamed when they are rotated, and removed;
// names alone would count one of them twice and its successor never. So a file is known by device and inode, and by its first bytes, since
// a new file often gets the inode of one that was just removed: operators/task_splits.hpp. Where inodes do not last, on FUSE and SMB
// mounts, it is known by its name and first bytes.
//
// A file is read as far as it has whole rows, and on when it grows. The last row may lack its line end only in a file that its writer is
// done with: one that nobody has written to for ten seconds.
//
// A look costs next to nothing while no directory changes. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <sys/stat.h>

#include <weir/dataflow/followed_splits.hpp>

namespace weir {

class FollowedFiles : public FollowedSplits {
 public:
  /// `path` is as for find_files().
  explicit FollowedFiles(std::string path) : path_(std::move(path)) {}

  /// Throws Failure the first time when there is nowhere to look. Later a directory that is missing is one without files.
  std::optional<std::vector<FoundSplit>> look() override;
  std::optional<FoundSplit> look_at(const std::string& name) override;
  std::vector<FoundSplit> beside(const std::vector<std::string>& names) override;
  std::uint64_t hash_of_head(const std::string& name, std::uint64_t bytes) override;
  bool removed(const std::string& name, std::uint64_t device) override;

 private:
  /// What tells whether names in a directory have changed, if its inode lasts.
  struct Directory {
    std::uint64_t device = 0;
    std::uint64_t inode = 0;
    std::int64_t seconds = 0;
    std::int64_t nanoseconds = 0;
    friend bool operator==(const Directory&, const Directory&) = default;
  };

  /// 0 where a file may have another one at the next look.
  std::uint64_t inode_of(const std::string& name, const struct stat& status);
  std::vector<Directory> directories();
  std::vector<FoundSplit> list();

  std::string path_;
  bool looked_ = false;
  std::map<std::uint64_t, bool> keeps_inodes_;       // by device
  std::optional<std::vector<Directory>> unchanged_;  // as they were at the last look, if every later change can be told from that
};

/// Whether somebody may still be writing to a file that one has open.
bool may_grow(const struct stat& file);

}  // namespace weir
