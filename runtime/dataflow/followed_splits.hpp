// Splits that appear, grow, change their names and go while a job runs, as log files do. A source that has such ones implements this
// beside Source<T>, and its rediscover() says how often to look. The engine then knows a split by what it is: by its place on a disk, and
// by its first bytes, since a place becomes free when a file is removed. Its name only says where to open it.
//
// The offset of a followed split's position is that of a byte. Used by the source's task, in its thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace weir {

class OperatorContext;

struct FoundSplit {
  static constexpr std::int64_t kUnsettled = -1;  // as a version: it changed a moment ago, and the next change might not show

  std::string name;
  std::uint64_t device = 0;
  std::uint64_t inode = 0;  // no two that exist have the same device and inode
  std::uint64_t bytes = 0;
  std::int64_t version = 0;  // changes whenever its bytes do
  /// Decides which task reads a split that has an inode; empty: the inode does. It is the same for all tasks, and lasts when the split is
  /// renamed or another one takes its name.
  std::string first_name = {};
  std::int64_t born_ns = 0;      // tells it from an earlier one with that inode; 0 where that is not known
  std::int64_t modified_ns = 0;  // unlike the version, it stays when the file is renamed; 0 where it is not known
};

/// A split whose name is not followed, but is one that a log gets when it is rotated.
struct RotatedSplit {
  enum class Sign : std::uint8_t {
    Renamed,  // a younger one has the former name, or none does and the source follows only that
    Copied,   // an older one has it
    Unsure,   // none has it; this one may also be about to get it
  };

  FoundSplit split;  // its first name is that of the log
  std::string former_name;
  Sign sign = Sign::Renamed;
};

class FollowedSplits {
 public:
  virtual ~FollowedSplits() = default;

  /// Comes before all else, also where the source's splits are not followed.
  virtual void begin(OperatorContext&) {}
  /// All that exist, in the order in which they should be read. Empty when none has come, gone or been renamed since the last call.
  virtual std::optional<std::vector<FoundSplit>> look() = 0;
  /// What has a name now.
  virtual std::optional<FoundSplit> look_at(const std::string& name) = 0;
  /// All that exist in the folders of these, also under names that look() leaves out: a split may have been renamed to one.
  virtual std::vector<FoundSplit> beside(const std::vector<std::string>& names);
  /// A hash of the first bytes.
  virtual std::uint64_t hash_of_head(const std::string& name, std::uint64_t bytes) = 0;
  /// A hash of some bytes before `end`.
  virtual std::uint64_t hash_before(const std::string& /*name*/, std::uint64_t /*end*/) { return 0; }
  /// Whether all that is unread of a split is the beginning of a record, whose writer is still there and has added nothing.
  virtual bool awaits_writer(const FoundSplit&) { return false; }
  /// Whether a split that look() did not find was removed, and not the whole disk that it is on.
  virtual bool removed(const std::string& name, std::uint64_t device) = 0;
  /// Now, as births are counted; 0 where they are not.
  virtual std::int64_t clock_ns() { return 0; }
  /// Those that were born or written after that time, oldest first. Comes after a look().
  virtual std::vector<RotatedSplit> rotated_since(std::int64_t born_ns);
};

}  // namespace weir
