// A sorted run is a sequence of files with disjoint, ascending key ranges. A store is a list of runs, in which newer changes override older
// ones. A value; its files are shared with cursors and with other versions of the store.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include <weir/state/change_cursor.hpp>
#include <weir/state/sorted_file.hpp>

namespace weir::lsm {

struct SortedRun {
  std::uint64_t id = random_id();
  std::string floor = {};  // keys below the floor have been compacted into another run, and are ignored here
  std::vector<std::shared_ptr<const SortedFile>> files = {};

  ChangeCounts counts() const;
  /// Returns the file whose range contains the key, or null.
  const SortedFile* file_of(std::string_view key) const;
  /// Raises the floor, and releases the files below it.
  void drop_below(const std::string& key);
};

using Runs = std::vector<SortedRun>;  // the oldest first

/// Appends a cursor for each run that may have keys in the range, newest first. The cursors borrow the runs, and may pass the range's end.
void add_cursors(std::span<const SortedRun> runs, const KeyRange& range, std::vector<std::unique_ptr<ChangeCursor>>& cursors);

///   manifest := (length floor count file-id*)*
void make_copy(StoreFolder& folder, CopyId copy, const Runs& runs);
/// Throws Failure when a file is missing or damaged.
Runs open_runs(StoreFolder& folder, std::string_view manifest);

}  // namespace weir::lsm
