// Partitions are named by what records hold, and a text need not be a name: ".NET", "in/out", "". A sink that refused one would fail at the
// same record whenever it is resumed. So bytes that cannot stand in a folder's name are written as %XX, as in a URL and as Hive does.
#pragma once

#include <string>
#include <string_view>

namespace weir {

/// The name of exactly one folder, for any text: partitioned_by([](const Grant& grant) { return "topic=" + partition_name(grant.topic); }).
/// Decoding %XX gives the text back. An empty text becomes "%empty"; one that is too long for a name is cut, and ends in "~" and its hash.
std::string partition_name(std::string_view text);

/// What a store does not take in a folder's name, beyond what none does.
struct FolderRules {
  std::string_view not_first = {};  // since readers would take the folder for hidden
  std::string_view nowhere = {};
};

/// The path below its directory that a sink makes of a partition. Slashes separate folders, and percent signs stay. What is no name is
/// escaped as by partition_name(), so that the path never leads out of the directory. Empty for an empty partition.
std::string partition_path(std::string_view partition, const FolderRules& rules = {});

}  // namespace weir
