// Creates and updates the SplitRecords of files. A file is read by name, and may be renamed between any two calls.
#pragma once

#include <weir/operators/split_record.hpp>

namespace weir {

void set_place(SplitRecord& record, const FoundSplit& now);

/// Whether a file was renamed since it was found, in which case bytes that were read by that name may belong to another file.
bool has_lost_name(FollowedSplits& files, const FoundSplit& found);

/// Returns the record of a split that has not been started.
SplitRecord unread(const FoundSplit& split);
/// Like unread(), with a hash of the first bytes, which distinguishes the file from a later one with the same name.
SplitRecord unread_with_head(const FoundSplit& split, FollowedSplits& files);
/// Returns a log's record, changed to continue in another file that contains the bytes already read.
SplitRecord continued_in(SplitRecord record, const FoundSplit& rest);

}  // namespace weir
