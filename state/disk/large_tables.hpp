// Manages the tables of one operator whose state may spill to disk. Tables that cannot spill also count against the memory budget, so that
// the other tables make room for them. Borrows the tables. Single-threaded.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include <weir/state/paged_table.hpp>

namespace weir {

class OverflowTable;

class LargeTables {
 public:
  explicit LargeTables(StateScope scope) : scope_(std::move(scope)), fixed_(scope_.disk->memory) {}

  /// Records the local copies that the restored checkpoint names. Call it before the tables are declared.
  void note_copies(const StateChunk& chunk);
  /// The operator's state owns the result.
  std::unique_ptr<PagedTable> add(const std::string& name, std::unique_ptr<HotTable> table);
  /// The caller must declare the result under this name, after its time to live if it has one.
  std::unique_ptr<OverflowTable> add_overflow(const std::string& name, const std::string& form = {});
  /// Must be called for every declared table.
  void watch(const std::string& name, const Table& table);
  /// Returns the names of the tables that were opened from a local copy, and so need no chunks of the restored checkpoint.
  const std::vector<std::string>& recovered() const { return recovered_; }
  void end_first_round();
  void end_round();

  void set_terms(const SnapshotTerms& terms);
  /// Spills, flushes or evicts if memory is short. Call it only between two calls of the operator.
  Relief relieve();
  bool is_flushing() const;
  /// The task should pause while the disk is full or compaction is behind.
  std::string why_full() const;
  bool is_stalled() const;
  std::uint64_t disk_bytes() const;

 private:
  void manage(const std::string& name, DiskTable& table);
  void count_fixed();

  StateScope scope_;
  MemoryBudget::Holder fixed_;
  std::map<std::string, DiskTable*> on_disk_;
  std::map<std::string, const Table*> in_memory_;
  std::vector<StoreCopy> copies_;
  std::vector<std::string> recovered_;
  std::uint32_t steps_ = 0;
  bool has_warned_ = false;
};

}  // namespace weir
