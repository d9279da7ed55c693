// Finds the files of a Delta log, and deletes the expired ones. Calls block.
//
//   _delta_log := (version ".json" | version ".crc" | version "." version ".compacted.json" | checkpoint)* "_last_checkpoint"? "_sidecars/"?
//   checkpoint := version ".checkpoint" (".parquet" | "." part "." parts ".parquet" | "." uuid (".parquet" | ".json"))
#pragma once

#include <map>
#include <set>

#include <weir/lake/table_folder.hpp>

namespace weir::lake::delta {

inline constexpr std::string_view kClassicCheckpoint = ".checkpoint.parquet";
std::string log_name(std::int64_t version, std::string_view suffix = ".json");

struct LogCheckpoint {
  std::int64_t version = -1;  // -1: none, so replay begins with the first commit
  std::vector<std::string> parts = {};
};

struct LogListing {
  std::set<std::int64_t> commits;
  std::map<std::int64_t, std::vector<std::string>> checkpoints;  // only complete ones

  /// -1 if there is no table.
  std::int64_t newest() const;
  LogCheckpoint checkpoint_for(std::int64_t version) const;
};

/// The content of _last_checkpoint, which may be absent or out of date.
struct CheckpointHint {
  std::int64_t version = -1;
  std::int64_t actions = 0;
};
CheckpointHint read_hint(TableFolder& folder);
void write_hint(TableFolder& folder, CheckpointHint hint);

LogListing list_log(TableFolder& folder);
/// Omits most files before the hinted checkpoint, if that exists.
LogListing list_recent_log(TableFolder& folder);
/// A recent checkpoint at or before the version. It usually needs no listing.
LogCheckpoint find_checkpoint(TableFolder& folder, std::int64_t version);
/// The modification times of the commits by version, adjusted to increase strictly.
std::map<std::int64_t, std::int64_t> commit_file_times(TableFolder& folder);

/// Deletes at most `limit` of the files that no version since the cutoff needs, oldest first. Returns whether it has deleted all.
bool clean_log(TableFolder& folder, std::int64_t cutoff_ms, std::size_t limit);

}  // namespace weir::lake::delta
