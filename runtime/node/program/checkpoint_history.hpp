// A job's name does not identify it: many scripts are called job.sql. So checkpoints carry a history, in the state directory and with each
// upload. Its id is drawn when a job starts without a checkpoint, and every run that resumes keeps it. Its identity describes the job that
// ran last, and lets a run without local state tell whether the checkpoints are its own. Values.
//
//   history := ID CODE OPTIONS COUNT { DATASET } quoted(ORIGIN)        one line, separated by spaces
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace weir {

struct JobIdentity {
  /// `options` are the job's own, such as the values of placeholders.
  static JobIdentity of(std::string origin, const std::string& code, const std::map<std::string, std::string>& options);
  void add_dataset(const std::string& location);

  bool has_origin_of(const JobIdentity& other) const { return !origin.empty() && origin == other.origin; }
  bool has_all_datasets_of(const JobIdentity& other) const;
  /// False if either has no datasets.
  bool is_disjoint_from(const JobIdentity& other) const;
  friend bool operator==(const JobIdentity&, const JobIdentity&) = default;

  std::string origin = {};                // a script's absolute path, or a program's name; empty for -e and standard input
  std::uint64_t code = 0;                 // a hash of the script and its options
  std::uint64_t options = 0;              // a hash of the options alone
  std::set<std::uint64_t> datasets = {};  // hashes of the locations that it reads and writes
};

struct CheckpointHistory {
  friend bool operator==(const CheckpointHistory&, const CheckpointHistory&) = default;

  std::string id;
  JobIdentity job;
};

std::string history_text(const CheckpointHistory& history);
std::optional<CheckpointHistory> parse_history(const std::string& text);
/// For messages: "history 3f2a... of /jobs/job.sql".
std::string history_label(const CheckpointHistory& history);

/// Empty for the state of releases up to 0.21.
std::optional<CheckpointHistory> read_history(const std::filesystem::path& state_dir);
/// Throws Failure.
void write_history(const std::filesystem::path& state_dir, const CheckpointHistory& history);
/// Returns the id in the state directory, or else a new one.
std::string history_id_for(const std::filesystem::path& state_dir);

}  // namespace weir
