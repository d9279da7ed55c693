// The part of a cluster's replicated state that is neither a job nor a node: values by kind and name, such as the catalog, secrets and
// access tokens. Every change raises the revision, and an entry's version is the revision that last wrote it. Versions are never reused,
// so they serve for compare-and-set. Values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/result.hpp>

namespace weir {

/// The limit for all names and values together, since every node receives a full copy after each change.
inline constexpr std::size_t kMostEntryBytes = std::size_t{8} << 20;

/// The kind of the entries that describe the cluster itself.
inline constexpr const char* kClusterEntries = "cluster";
/// The version of Weir that created the cluster. Absent if that was 0.17 or earlier.
inline constexpr const char* kFoundedByEntry = "founded-by";
/// Exists once the log has had a DropObjects command, which Weir 0.18 cannot read.
inline constexpr const char* kAtomicDropsEntry = "atomic-drops";

/// The id of the cluster's backup in object storage (actors/backup), once it has begun or restored one.
inline constexpr const char* kBackupEntry = "backup";

struct StoredEntry {
  std::string value;
  std::uint64_t version = 0;

  friend bool operator==(const StoredEntry&, const StoredEntry&) = default;
};

struct EntryChange {
  std::string kind;
  std::string name;
  std::optional<std::string> value = {};       // absent: the entry is erased
  std::optional<std::uint64_t> expected = {};  // the version that the entry must have; 0: it must not exist

  friend bool operator==(const EntryChange&, const EntryChange&) = default;
};

struct StoredEntries {
  using ByName = std::map<std::string, StoredEntry>;

  std::uint64_t revision = 0;  // 0: nothing was ever stored
  std::map<std::string, ByName> kinds = {};

  /// Null if there is none.
  const StoredEntry* find(const std::string& kind, const std::string& name) const;
  const ByName& of_kind(const std::string& kind) const;
  /// 0 if there is no such entry.
  std::uint64_t version_of(const std::string& kind, const std::string& name) const;
  bool meets_expectations(const std::vector<EntryChange>& changes) const;
  /// Applies all changes, or none if an expectation fails or the entries would exceed their limit.
  Result<void> apply(const std::vector<EntryChange>& changes);

  friend bool operator==(const StoredEntries&, const StoredEntries&) = default;
};

}  // namespace weir
