// What the name of a split tells: which task reads it, and where its file may have been moved.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <weir/operators/split_record.hpp>

namespace weir {

/// Names that differ only in their last number, such as part-0.csv and part-1.csv, get numbers that differ by as much: tasks take turns.
std::uint64_t number_of_name(std::string_view name);

/// The splits of a restored task.
struct RestoredSplits {
  std::vector<const SplitRecord*> gone;
  std::vector<const SplitRecord*> found;
};

/// A job that continues with its files in another folder would read again what it has read. Throws Failure if that is so.
void refuse_moved(const std::string& source, FollowedSplits& files, const RestoredSplits& splits);

/// For the message about a split that is gone, among these that are found.
std::string advice_on_move(const std::string& gone, const std::vector<std::string>& found);

}  // namespace weir
