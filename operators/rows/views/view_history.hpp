// Counts the rows of a materialized view in a table, and can report the counts as of earlier points in time (multiversion reads).
//
// An epoch begins at each barrier, and whenever a live read needs several pages. The first change to an existing entry in an epoch records
// its previous count, in memory only. An entry keeps its slot for as long as any epoch may show it, so pages can be addressed by slot. An
// entry that is added and removed within one epoch, like the rows of a busy group, leaves no record. An epoch that can no longer be read is
// merged into the previous one, so an old checkpoint costs at most one record per row. Not thread-safe.
#pragma once

#include <cstdint>
#include <cstring>
#include <list>
#include <optional>
#include <unordered_map>
#include <vector>

#include <weir/dataflow/kept_view.hpp>
#include <weir/rows/view_log.hpp>
#include <weir/rows/view_search.hpp>

namespace weir::rows {

/// Returns the current count of an entry in a view's table.
inline std::int64_t view_count_in(const RowTable& table, Slot slot) {
  std::int64_t count = 0;
  std::memcpy(&count, table.value(slot).data(), sizeof count);
  return count;
}

struct ViewTotals {
  std::int64_t rows = 0;
  std::uint64_t digest = 0;

  void add(std::uint64_t hash, std::int64_t count) {
    rows += count;
    digest += digest_of_row(hash, count);
  }
};

class ViewHistory {
  struct Epoch {
    CheckpointId checkpoint = 0;  // the checkpoint at which it begins; 0 if it begins at the start or at a live read
    std::uint32_t number = 0;
    ProcessingTime began = {};
    ViewTotals totals = {};
    ProcessingTime held_until = {};
    std::unordered_map<Slot, std::int64_t> counts_before = {};  // for the entries that existed at its beginning and have changed since
  };

 public:
  /// The beginning of an epoch, or the present. Valid until an epoch begins or a checkpoint completes.
  using Snapshot = std::list<Epoch>::const_iterator;
  static constexpr std::uint32_t kPresent = ~std::uint32_t{0};

  /// Both arguments must outlive this object.
  ViewHistory(RowTable& table, ViewIndexes& indexes) : table_(table), indexes_(indexes) {}
  ViewHistory(const ViewHistory&) = delete;
  ViewHistory& operator=(const ViewHistory&) = delete;

  /// Call it before any change or epoch, with the totals of the restored rows.
  void start(const ViewTotals& totals, ProcessingTime now);
  void add(const RowKey& key);
  void retract(const RowKey& key);

  /// Returns the epoch's number, which is never 0.
  std::uint32_t begin_epoch(CheckpointId checkpoint, ProcessingTime now);
  /// Returns true if this is the newest cut now.
  bool on_cut(CheckpointId checkpoint);
  void on_complete(CheckpointId checkpoint, ProcessingTime now);
  /// As KeptView::hold.
  ViewCut hold(ProcessingTime now);
  /// Keeps an epoch for as long as a query may take.
  void hold(std::uint32_t epoch, ProcessingTime now);

  struct Changes {
    CheckpointId checkpoint = 0;
    std::vector<CountChange> rows = {};
  };
  /// Returns the changes up to the next barrier, if that has passed. They follow those of the previous call, or else the start.
  std::optional<Changes> take_changes();
  /// Makes the next changes follow the cut that is newest then.
  void forget_changes() { taken_ = 0; }

  CheckpointId cut() const { return cut_; }
  Duration age_of(CheckpointId checkpoint, ProcessingTime now) const;
  /// Returns 0 if no epoch is kept for the checkpoint.
  std::uint32_t epoch_of(CheckpointId checkpoint) const;
  std::optional<Snapshot> snapshot(std::uint32_t epoch) const;
  std::int64_t count_at(Snapshot snapshot, Slot slot) const;
  const ViewTotals& totals_at(Snapshot snapshot) const { return snapshot == epochs_.end() ? totals_ : snapshot->totals; }

 private:
  /// Epoch numbers; 0 is the time before the first epoch.
  struct EntryHistory {
    std::uint32_t added = 0;
    std::uint32_t changed = 0;
  };

  std::int64_t count_of(Slot slot) const { return view_count_in(table_, slot); }
  void set_count(Slot slot, std::int64_t count);
  void erase(Slot slot);
  void drop_unwanted(ProcessingTime now);
  void pass_notes_back(std::list<Epoch>::iterator epoch);

  RowTable& table_;
  ViewIndexes& indexes_;
  std::vector<EntryHistory> entries_;          // by slot
  std::list<Epoch> epochs_;                    // from the oldest readable epoch to the current one
  std::vector<std::uint32_t> changed_blocks_;  // for each block of slots, the last epoch that changed one
  ViewTotals totals_;
  std::uint32_t epoch_ = 0;
  std::uint32_t taken_ = 0;  // the epoch up to whose beginning the changes were taken
  CheckpointId complete_ = 0;
  CheckpointId cut_ = 0;
  ProcessingTime cuts_held_until_ = {};
};

}  // namespace weir::rows
