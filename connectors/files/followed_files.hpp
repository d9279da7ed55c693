// Which files there are in a place that is followed. Log files are written while they are read, renamed when they are rotated, and removed;
// names alone would count one of them twice and its successor never. So a file is known by device and inode, and by the first and last
// bytes that were read of it, since a new file often gets the inode of one that was just removed: operators/task_splits.hpp. Where inodes
// do not last, on FUSE and SMB mounts, it is known by its name and these bytes.
//
// A file is read as far as it has whole rows, and on when it grows. When its last row may lack its line end: last_rows.hpp.
//
// A look costs next to nothing while no directory changes. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/connectors/file_set.hpp>
#include <weir/dataflow/followed_splits.hpp>

namespace weir {

class LastRows;

class FollowedFiles : public FollowedSplits {
 public:
  /// `path` is as for find_files().
  explicit FollowedFiles(std::string path);

  void begin(OperatorContext& context) override { context_ = &context; }
  /// Throws Failure the first time when there is nowhere to look. Later a directory that is missing is one without files.
  std::optional<std::vector<FoundSplit>> look() override;
  std::optional<FoundSplit> look_at(const std::string& name) override;
  /// Of a link, also those beside its target.
  std::vector<FoundSplit> beside(const std::vector<std::string>& names) override;
  std::uint64_t hash_of_head(const std::string& name, std::uint64_t bytes) override;
  std::uint64_t hash_before(const std::string& name, std::uint64_t end) override;
  bool awaits_writer(const FoundSplit& split) override;
  bool removed(const std::string& name, std::uint64_t device) override;
  std::int64_t clock_ns() override;
  std::vector<RotatedSplit> rotated_since(std::int64_t born_ns) override;

 protected:
  /// As find_files(), with a warning of folders that are left out.
  std::vector<std::string> files(Follow follow);
  const std::shared_ptr<LastRows>& last_rows() const { return last_rows_; }

 private:
  /// What tells whether names in a directory have changed, if its inode lasts.
  struct Directory {
    std::uint64_t device = 0;
    std::uint64_t inode = 0;
    std::int64_t seconds = 0;
    std::int64_t nanoseconds = 0;
    friend bool operator==(const Directory&, const Directory&) = default;
  };
  enum class Name : std::uint8_t { Followed, Any };

  bool keeps_inodes(const std::string& name, std::uint64_t device);
  std::optional<FoundSplit> describe(const std::string& name, Name kind);
  std::vector<Directory> directories();
  std::vector<FoundSplit> list();
  void warn_of_folders(const FileListing& listing);
  /// Those that a file of this name lies in, or did at the look before: its own, and those that it leads to as a link.
  std::set<std::string> folders_of(const std::string& name) const;

  /// The name under which a file of this name would be followed, if any: its own, or that of a link to it.
  std::optional<std::string> followed_as(const std::string& name) const;
  std::optional<RotatedSplit> as_rotated(const std::string& name, const std::string& former_name, std::int64_t since_ns);

  std::string path_;
  OperatorContext* context_ = nullptr;
  std::shared_ptr<LastRows> last_rows_;  // owned with the readers
  bool looked_ = false;
  bool has_links_ = false;
  bool warned_of_folders_ = false;
  std::vector<std::string> searched_;                   // directories, at the last listing
  std::set<std::string> listed_;                        // absolute names of files, likewise
  std::map<std::uint64_t, bool> keeps_inodes_;          // by device
  std::optional<std::vector<Directory>> unchanged_;     // as they were at the last look, if every later change can be told from that
  std::map<std::string, std::string> targets_;          // of links, by their absolute names: the folder at the last look,
  std::map<std::string, std::string> earlier_targets_;  // and at the one before
};

}  // namespace weir
