// The task's side of change data capture, whatever its records are. It keeps the progress in the operator's state, takes steps from the
// reader thread in whole transactions, and advances the slot as checkpoints complete. For the task's thread.
#pragma once

#include <set>

#include <weir/dataflow/pending_snapshots.hpp>
#include <weir/postgres/log_reader.hpp>
#include <weir/postgres/row_source.hpp>

namespace weir::postgres {

/// The public functions are those of Rows.
class CaptureTask {
 public:
  explicit CaptureTask(CaptureOptions options);
  /// Drops the slot if the job has ended and the options say so.
  virtual ~CaptureTask();

  void check_start(const StartCheck& check) const;
  void declare_state(OperatorContext& context);
  void open(const std::string& split, const SplitPosition& from, OperatorContext& context);
  SplitPosition position() const { return {0, count_}; }
  SplitLag split_lag() const;
  SourceConsistency consistency() const;
  Lsn log_offset() const { return needed_from(*progress_); }
  void on_snapshot(CheckpointId checkpoint);
  void on_complete(CheckpointId checkpoint);

 protected:
  /// Called after the task's own state is declared.
  virtual void declare_more_state(OperatorContext& /*context*/) {}
  /// Calls `take` for each step, after applying it to the progress.
  ReadResult read_steps(std::size_t most, const std::function<void(const Captured&)>& take);
  void count_record() { ++count_; }

  /// Null until the first read.
  databases::KeepingOverflow* overflow() const { return session_ ? &session_->overflow() : nullptr; }
  const CaptureOptions& options() const { return options_; }
  const SlotProgress& progress() const { return *progress_; }
  OperatorContext& context() const { return *context_; }
  const std::shared_ptr<const std::string>& split() const { return split_; }

 private:
  /// Adapts the stored progress, which is empty in a new job, to the options.
  virtual SlotProgress arrange(SlotProgress stored) = 0;
  /// Returns the work of the thread, which is called again after each transient failure. It must not refer to the subclass.
  virtual std::function<void()> reader(CaptureSession& session, LogPlaces& places) const = 0;

  void use_generated_slot(const std::string& name);
  ReadResult generate_slot();
  ReadResult borrow_generated_slot();
  void start();
  void limit_withheld_log();
  void report(const CaptureStep::Notice& notice);
  void show_stale_tables();
  void count(const std::string& metric);

  CaptureOptions options_;
  OperatorContext* context_ = nullptr;
  std::string source_;
  std::shared_ptr<const std::string> split_;       // owned with the batches
  SlotProgress* progress_ = nullptr;               // of what the task has read; in its state
  std::vector<std::string>* generated_ = nullptr;  // the generated name of the slot, if any; in its state
  std::int64_t count_ = 0;                         // of records
  PendingSnapshots<Lsn> frozen_;
  Lsn complete_ = 0;                    // in the newest complete checkpoint
  Lsn withheld_from_ = 0;               // the first position that was not confirmed because the state is temporary
  CheckpointId last_ = 0;               // the checkpoint with which the job ends
  bool drops_slot_ = false;             // when the task ends
  bool stores_start_ = false;           // a checkpoint must precede the first row of the snapshot
  std::set<std::string> superseded_;    // the tables for which that was reported
  std::optional<EventTime> committed_;  // of the last change that was read, unless the source has caught up since
  LogPlaces places_;
  std::unique_ptr<CaptureSession> session_;
  std::unique_ptr<Feed<Captured>> feed_;
};

/// Makes Rows of a CaptureTask that has their read().
template <class Task>
class CaptureRows final : public Rows {
 public:
  template <class... Arguments>
  explicit CaptureRows(CaptureOptions options, Arguments... more) : task_(std::move(options), std::move(more)...) {}

  void check_start(const StartCheck& check) override { task_.check_start(check); }
  void declare_state(OperatorContext& context) override { task_.declare_state(context); }
  void open(const std::string& split, const SplitPosition& from, OperatorContext& context) override { task_.open(split, from, context); }
  ReadResult read(const ValueType& type, void* records, std::size_t most) override { return task_.read(type, records, most); }
  SplitPosition position() const override { return task_.position(); }
  SplitLag split_lag() const override { return task_.split_lag(); }
  SourceConsistency consistency() const override { return task_.consistency(); }
  void on_snapshot(CheckpointId checkpoint) override { task_.on_snapshot(checkpoint); }
  void on_complete(CheckpointId checkpoint) override { task_.on_complete(checkpoint); }

 private:
  Task task_;
};

}  // namespace weir::postgres
