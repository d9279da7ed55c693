// One task's part of a materialized view: its rows, their recent versions, their indexes and their change log. It answers the requests of
// view_requests.hpp. A node also uses it for the rows of a failed job. Not thread-safe.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include <weir/rows/view_history.hpp>

namespace weir::rows {

class ViewStore {
 public:
  /// Declares the table. The state must outlive this object, and may be restored until the first change, barrier or read.
  ViewStore(OperatorState& state, const std::string& table, Fields fields);
  ViewStore(const ViewStore&) = delete;
  ViewStore& operator=(const ViewStore&) = delete;

  const RowTable& table() const { return table_; }

  void apply(const RowBatch& rows, const RowKeys& keys, ProcessingTime now);
  void on_barrier(CheckpointId checkpoint, ProcessingTime now);
  void on_complete(CheckpointId checkpoint, ProcessingTime now);

  /// These three are as in KeptView.
  void on_cut(CheckpointId checkpoint, ProcessingTime now);
  ViewCut hold(ProcessingTime now) { return history_.hold(now); }
  std::optional<ViewPage> read(const PageWanted& wanted, ProcessingTime now);

 private:
  struct KnownCut {
    CutSummary summary;
    ProcessingTime completed;
  };

  RowTable::Options restore_hooks();
  void start(ProcessingTime now);
  void log_changes(ProcessingTime now);
  void merge_unread_changes();
  std::vector<CutSummary> cuts_from(CheckpointId after, ProcessingTime now);
  std::optional<ViewPage> scan(PageWanted wanted, const ViewScan& scan, ProcessingTime now);

  const Fields fields_;
  ViewTotals restored_;                 // the restore sets these two, so they come before the table
  std::vector<Slot> restored_rowless_;  // the entries whose count is 0
  RowTable& table_;
  ViewIndexes indexes_{table_, fields_};
  ViewHistory history_{table_, indexes_};
  ViewLog log_{table_};
  bool is_started_ = false;
  CheckpointId last_barrier_ = 0;
  CheckpointId announced_cut_ = 0;
  ProcessingTime logs_until_ = {};
  std::size_t unsubscribed_changes_ = 0;  // logged since the restore, without a sign of a subscriber
  std::deque<KnownCut> cuts_;
};

}  // namespace weir::rows
