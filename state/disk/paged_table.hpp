// Wraps a table that may exceed its memory budget. While the table fits, every call is forwarded. Otherwise it spills: a store is opened,
// all rows are flushed, and from then on ColdPages moves the rows and ColdSnapshots writes the snapshots. Single-threaded.
#pragma once

#include <memory>
#include <optional>

#include <weir/state/cold_pages.hpp>
#include <weir/state/cold_snapshots.hpp>
#include <weir/state/disk_table.hpp>
#include <weir/state/restoring_store.hpp>
#include <weir/state/state_disk.hpp>

namespace weir {

class PagedTable final : public DiskTable {
 public:
  PagedTable(std::string name, std::unique_ptr<HotTable> table, const StateScope& scope);

  /// Until this call, restored rows stay in memory, because the operator is not open yet.
  void allow_spilling() { may_spill_ = true; }

  bool open_copy(const std::vector<StoreCopy>& copies) override;
  void end_first_round() override { is_from_copy_ = false; }
  void end_round() override;
  void set_terms(const SnapshotTerms& terms) override { terms_ = terms; }
  Relief relieve() override;
  bool is_flushing() const override { return is_logging_ || (pages_ && pages_->is_flushing()); }
  const KeyValueStore* store() const override { return store_; }

  void freeze(SnapshotMode mode) override;
  bool write_some(std::size_t budget, const ChunkSink& sink) override;
  void discard() override;
  void restore(const StateChunk& chunk) override;
  void finish_restore() override { table_->finish_restore(); }
  std::string row_schema() const override { return table_->row_schema(); }
  std::size_t memory_bytes() const override { return table_->memory_bytes() + paging_bytes(); }

 private:
  std::size_t paging_bytes() const { return pages_ ? pages_->held_bytes() + store_->held_bytes() : 0; }
  Pressure pressure();
  void use_store(std::unique_ptr<KeyValueStore> store);
  void spill();
  void log_some();
  void begin_flush(SnapshotMode mode);
  void flush_some();
  void finish_flush();
  void settle() const;
  void warn_of_large_key(std::size_t bytes);

  std::string operator_name_;
  std::unique_ptr<HotTable> table_;
  StateDisk& disk_;
  MemoryBudget::Holder holder_;
  PageCodec codec_;
  StoreCopy copy_;  // without an id
  std::optional<ColdPages> pages_;
  RestoringStore* store_ = nullptr;  // owned by pages_
  std::optional<ColdSnapshots> snapshots_;
  SnapshotTerms terms_;
  std::uint64_t written_for_ = 0;  // the last checkpoint written before the table spilled; 0 if none
  SnapshotMode flush_mode_ = SnapshotMode::Delta;
  bool is_checkpointed_;
  bool is_frozen_ = false;    // used only before the table spills
  bool is_logging_ = false;   // spilling has started, but the first flush has not
  bool is_as_stored_ = true;  // the rows are exactly those of the restored checkpoint
  bool is_from_copy_ = false;
  bool may_spill_ = false;
  bool has_warned_ = false;
};

}  // namespace weir
