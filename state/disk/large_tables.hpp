// The tables of an operator whose state may go to disk, as its task sees them. Tables that cannot leave memory count against the budget too,
// so that the others make room. Borrows the tables. One thread.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include <weir/state/paged_table.hpp>

namespace weir {

class LargeTables {
 public:
  explicit LargeTables(StateScope scope) : scope_(std::move(scope)), fixed_(scope_.disk->memory) {}

  /// Those of the checkpoint that the task begins with, before its tables are declared.
  void note_copies(const StateChunk& chunk);
  /// For the operator's state to own.
  std::unique_ptr<PagedTable> add(const std::string& name, std::unique_ptr<HotTable> table);
  /// Of every table that is declared.
  void watch(const std::string& name, const Table& table);
  /// The names of those that go on from a local copy, and need no chunks of that checkpoint.
  const std::vector<std::string>& recovered() const { return recovered_; }
  void end_first_round();
  void end_round();

  void set_terms(const SnapshotTerms& terms);
  /// Between two calls of the operator.
  Relief relieve();
  bool is_flushing() const;
  /// The task should wait while the disk is full, or behind with compacting.
  std::string why_full() const;
  bool is_stalled() const;
  std::uint64_t disk_bytes() const;

 private:
  void count_fixed();

  StateScope scope_;
  MemoryBudget::Holder fixed_;
  std::map<std::string, PagedTable*> paged_;
  std::map<std::string, const Table*> in_memory_;
  std::vector<StoreCopy> copies_;
  std::vector<std::string> recovered_;
  std::uint32_t steps_ = 0;
  bool has_warned_ = false;
};

}  // namespace weir
