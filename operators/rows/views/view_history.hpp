// Counts the rows of a materialized view in a table, and can tell the counts of earlier moments.
//
// An epoch begins at each barrier, and where live rows are read in several pages. The first change of an older entry in an epoch notes its
// count before, in memory only. An entry stays in its slot for as long as an epoch may show it, so pages go by slots. One that comes and
// goes within an epoch, as the rows of a busy group do, leaves nothing behind. An epoch that nobody may read joins the one before it, so
// an old cut costs at most one note for each of its rows. One thread.
#pragma once

#include <cstdint>
#include <list>
#include <optional>
#include <unordered_map>
#include <vector>

#include <weir/dataflow/kept_view.hpp>
#include <weir/rows/view_search.hpp>

namespace weir::rows {

class ViewHistory {
  struct Epoch {
    CheckpointId checkpoint = 0;  // at which it begins; 0: at a reading of live rows
    std::uint32_t number = 0;
    ProcessingTime began = {};
    ProcessingTime held_until = {};
    std::unordered_map<Slot, std::int64_t> counts_before = {};  // of the entries that were there at its beginning and have changed
  };

 public:
  /// The beginning of an epoch, or the present. Valid until an epoch begins or a checkpoint completes.
  using Moment = std::list<Epoch>::const_iterator;
  static constexpr std::uint32_t kPresent = ~std::uint32_t{0};

  /// Both outlive it.
  ViewHistory(RowTable& table, ViewIndexes& indexes) : table_(table), indexes_(indexes) {}
  ViewHistory(const ViewHistory&) = delete;
  ViewHistory& operator=(const ViewHistory&) = delete;

  void add(const RowKey& key);
  void take_back(const RowKey& key);

  /// Returns its number, which is not 0. Without a checkpoint it is kept for as long as a query may take.
  std::uint32_t begin_epoch(CheckpointId checkpoint, ProcessingTime now);
  void on_cut(CheckpointId checkpoint);
  void on_complete(CheckpointId checkpoint, ProcessingTime now);
  /// As KeptView::hold.
  ViewCut hold(ProcessingTime now);

  /// 0 if none is kept.
  std::uint32_t epoch_of(CheckpointId checkpoint) const;
  std::optional<Moment> moment(std::uint32_t epoch) const;
  std::int64_t count_at(Moment moment, Slot slot) const;

 private:
  /// Numbers of epochs; 0 is the time before the first.
  struct EntryHistory {
    std::uint32_t added = 0;
    std::uint32_t changed = 0;
  };

  std::int64_t count_of(Slot slot) const;
  void set_count(Slot slot, std::int64_t count);
  void erase(Slot slot);
  void drop_unwanted(ProcessingTime now);
  void pass_notes_back(std::list<Epoch>::iterator epoch);

  RowTable& table_;
  ViewIndexes& indexes_;
  std::vector<EntryHistory> entries_;  // by slot
  std::list<Epoch> epochs_;            // from the oldest that may be read to the present one
  std::uint32_t epoch_ = 0;
  CheckpointId complete_ = 0;
  CheckpointId cut_ = 0;
  ProcessingTime cuts_held_until_ = {};
};

}  // namespace weir::rows
