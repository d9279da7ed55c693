// The checkpoint format of an OverflowTable, and the table that restores it in a task whose state is in memory.
//
//   entries    := ((hash, key), value)*        a StateKey and a text; a value is never empty
//   tombstones := (hash, key)*                 the first four bytes of a key are the upper half of the hash, big-endian; the rest of it is 0
//
// An overflow table is named after the table whose rows it holds. Outlines and messages show only the name of that table.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include <weir/state/table.hpp>

namespace weir {

inline constexpr std::string_view kOverflowPrefix = "~overflow of ";

inline std::string overflow_name(const std::string& table) { return std::string(kOverflowPrefix) + table; }
inline bool is_overflow(const std::string& table) { return table.starts_with(kOverflowPrefix); }
/// Returns the name of the table that an overflow table belongs to.
inline std::string owner_of_overflow(const std::string& table) { return table.substr(kOverflowPrefix.size()); }

/// In these functions an empty value stands for a tombstone.
struct OverflowRows {
  using Visit = std::function<void(std::string_view key, std::string_view value)>;

  static std::string schema();
  static void append(Columns& rows, std::string_view key, std::string_view value);
  /// Visits the rows whose key groups are owned. Throws Failure if the chunk has another schema.
  static void read(const StateChunk& chunk, const KeyOwnership& ownership, const Visit& visit);
};

/// Holds restored rows until the operator has moved them into its own tables, which it must do before its first snapshot. Single-threaded.
class RestoredOverflow final : public Table {
 public:
  explicit RestoredOverflow(const KeyOwnership& ownership) : ownership_(ownership) {}

  void freeze(SnapshotMode) override { rows.clear(); }
  bool write_some(std::size_t, const ChunkSink&) override { return true; }
  void discard() override {}
  void restore(const StateChunk& chunk) override;
  std::size_t memory_bytes() const override { return 0; }

  std::map<std::string, std::string, std::less<>> rows;

 private:
  KeyOwnership ownership_;
};

}  // namespace weir
