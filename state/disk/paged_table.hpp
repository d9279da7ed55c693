// A table that may outgrow its memory, as the runtime sees it. Until then it passes every call on, and costs nothing. Then it spills: it gets a
// store, all rows are flushed, and from there on ColdPages moves its rows and ColdSnapshots writes its snapshots. One thread.
#pragma once

#include <memory>
#include <optional>

#include <weir/state/cold_snapshots.hpp>
#include <weir/state/operator_state.hpp>
#include <weir/state/restoring_store.hpp>
#include <weir/state/state_disk.hpp>

namespace weir {

class PagedTable final : public Table {
 public:
  PagedTable(std::string name, std::unique_ptr<HotTable> table, const StateScope& scope);

  /// Before anything is restored: goes on from one of these copies if it can, and passes over chunks until end_first_round().
  bool open_copy(const std::vector<StoreCopy>& copies);
  void end_first_round() { is_from_copy_ = false; }
  /// Puts what was restored into its store now, and not at its first use.
  void end_round();
  /// Before this it takes all that is restored into memory, since its operator is not open yet.
  void allow_spilling() { may_spill_ = true; }

  /// Takes a step towards less memory, if there is too much or a flush is under way.
  Relief relieve();
  bool is_flushing() const { return is_logging_ || (pages_ && pages_->is_flushing()); }
  bool is_on_disk() const { return pages_.has_value(); }
  bool is_stalled() const { return pages_ && pages_->store().is_stalled(); }
  std::uint64_t disk_bytes() const { return pages_ ? pages_->store().bytes() : 0; }

  /// For the next freeze.
  void set_terms(const SnapshotTerms& terms) { terms_ = terms; }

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
  void use_store(std::unique_ptr<ColdStore> store);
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
  RestoringStore* store_ = nullptr;  // of the pages
  std::optional<ColdSnapshots> snapshots_;
  SnapshotTerms terms_;
  std::uint64_t written_for_ = 0;  // the checkpoint that it was last written for before it spilled; 0: none
  SnapshotMode flush_mode_ = SnapshotMode::Delta;
  bool is_checkpointed_;
  bool is_frozen_ = false;    // before it has spilled
  bool is_logging_ = false;   // it spills, and its first flush has not begun
  bool is_as_stored_ = true;  // all its rows are those of the checkpoint that it is restored from
  bool is_from_copy_ = false;
  bool may_spill_ = false;
  bool has_warned_ = false;
};

}  // namespace weir
