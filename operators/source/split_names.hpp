// Derives from a split's name which task reads it, and where its file may have been moved.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <weir/operators/split_record.hpp>

namespace weir {

/// Hashes a name so that names that differ only in their last number, such as part-0.csv and part-1.csv, go to tasks round-robin.
std::uint64_t number_of_name(std::string_view name);

/// The splits of a restored task.
struct RestoredSplits {
  std::vector<const SplitRecord*> gone;
  std::vector<const SplitRecord*> found;
};

/// Throws Failure if the files of a resumed job were moved to another folder, because the job would read them again.
void refuse_moved(const std::string& source, FollowedSplits& files, const RestoredSplits& splits);

/// Returns the advice for the error about a missing split, given the splits that were found.
std::string advice_on_move(const std::string& gone, const std::vector<std::string>& found);

}  // namespace weir
