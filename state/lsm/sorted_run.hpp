// A run: files whose keys follow each other. A store is a list of runs, in which a newer one's change of a key counts before an older one's.
// A value, whose files are shared with other versions of the store and with cursors.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include <weir/state/change_cursor.hpp>
#include <weir/state/sorted_file.hpp>

namespace weir::lsm {

struct SortedRun {
  std::uint64_t id = random_id();
  std::string floor = {};  // the keys below it have been compacted into another run, and no longer count here
  std::vector<std::shared_ptr<const SortedFile>> files = {};

  ChangeCounts counts() const;
  /// The one whose range has the key, or null.
  const SortedFile* file_of(std::string_view key) const;
  /// Raises the floor, and lets go of the files below it.
  void drop_below(const std::string& key);
};

using Runs = std::vector<SortedRun>;  // the oldest first

/// Adds cursors, the newest first, that begin at a key. They borrow the runs.
void add_cursors(std::span<const SortedRun> runs, std::string_view first, std::vector<std::unique_ptr<ChangeCursor>>& cursors);

///   manifest := (length floor count file-id*)*
void make_copy(StoreFolder& folder, CopyId copy, const Runs& runs);
/// Throws Failure when a file is missing or damaged.
Runs open_runs(StoreFolder& folder, std::string_view manifest);

}  // namespace weir::lsm
