// A member's vote, snapshot and entries. A running member keeps them all in memory, so that it never waits for its disk. A value.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include <weir/consensus/log_entry.hpp>

namespace weir {

struct StoredLog {
  struct Configuration {
    std::uint64_t index = 0;  // 0 if the log has none
    Bytes members = {};
  };

  Vote vote;
  std::optional<LogSnapshot> snapshot;
  std::uint64_t first_index = 1;  // of the entries, which may overlap the snapshot
  std::vector<LogEntry> entries;

  std::uint64_t last_index() const { return first_index + entries.size() - 1; }
  std::uint64_t snapshot_index() const { return snapshot ? snapshot->index : 0; }
  const LogEntry& at(std::uint64_t index) const { return entries.at(index - first_index); }

  /// The term of an entry or of the snapshot's last index; 0 for any other index.
  std::uint64_t term_of(std::uint64_t index) const {
    if (index >= first_index && index <= last_index()) return at(index).term;
    return snapshot && index == snapshot->index ? snapshot->term : 0;
  }

  /// The configuration in effect at an index that is not before the snapshot's.
  Configuration configuration_at(std::uint64_t index) const {
    for (; index > snapshot_index(); --index) {
      if (at(index).kind == EntryKind::Members) return {index, at(index).content};
    }
    return snapshot ? Configuration{snapshot->members_index, snapshot->members} : Configuration{};
  }
};

}  // namespace weir
