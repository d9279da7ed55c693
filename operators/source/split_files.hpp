// Makes and updates the records of splits that are files. A file is read by its name, which it may lose between any two calls.
#pragma once

#include <weir/operators/split_record.hpp>

namespace weir {

void set_place(SplitRecord& record, const FoundSplit& now);

/// Where a file has lost its name since it was found, bytes that were read by that name may be another file's.
bool has_lost_name(FollowedSplits& files, const FoundSplit& found);

/// A split that is not begun yet.
SplitRecord unread(const FoundSplit& split);
/// The same with its first bytes. They tell it from a successor that takes its name.
SplitRecord unread_with_head(const FoundSplit& split, FollowedSplits& files);
/// The record of a log, to go on in another file that has the bytes that were read.
SplitRecord continued_in(SplitRecord record, const FoundSplit& rest);

}  // namespace weir
