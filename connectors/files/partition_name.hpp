// Partition names come from records, and need not be valid directory names: ".NET", "in/out", "". A sink that rejected one would fail at
// the same record after every restart. Invalid bytes are therefore escaped as %XX, as in URLs and in Hive.
#pragma once

#include <string>
#include <string_view>

namespace weir {

/// The name of exactly one folder, for any text: partitioned_by([](const Grant& grant) { return "topic=" + partition_name(grant.topic); }).
/// Decoding %XX gives the text back. An empty text becomes "%empty"; one that is too long for a name is cut, and ends in "~" and its hash.
std::string partition_name(std::string_view text);

/// The additional characters that a particular store does not allow in a directory name.
struct FolderRules {
  std::string_view not_first = {};  // since readers would take the folder for hidden
  std::string_view nowhere = {};
};

/// Returns the path of a partition below the sink's directory. Slashes separate directories, and percent signs are kept. Invalid names are
/// escaped as in partition_name(), so the path never leaves the directory. Empty for an empty partition.
std::string partition_path(std::string_view partition, const FolderRules& rules = {});

}  // namespace weir
