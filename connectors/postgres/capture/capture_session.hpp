// The state that the stages of change data capture share: the options, the progress, the queue to the task, and the wording of errors. It
// lives as long as the task, across reconnections. Only the feed's thread uses it.
#pragma once

#include <weir/connectors/feed.hpp>
#include <weir/connectors/lost_position.hpp>
#include <weir/dataflow/job_generation.hpp>
#include <weir/postgres/capture_options.hpp>
#include <weir/postgres/capture_progress.hpp>
#include <weir/postgres/key_order.hpp>
#include <weir/postgres/lock_wait.hpp>
#include <weir/postgres/session_fence.hpp>
#include <weir/postgres/trial_slot.hpp>

namespace weir::postgres {

/// The index among the options' tables of the one that reads this table, if there is one.
std::optional<std::size_t> declaration_of(const CaptureOptions& options, const CaptureProgress& table);

class CaptureSession {
 public:
  CaptureSession(CaptureOptions options, SlotProgress progress, OperatorContext& context);

  /// Must be called first.
  void attach(Feed<Captured>& feed) { feed_ = &feed; }
  Feed<Captured>& feed() const { return *feed_; }

  const CaptureOptions& options() const { return options_; }
  /// The declared tables, with each pattern replaced by its matches. A whole database has none.
  std::size_t tables() const { return tables_.size(); }
  const CapturedTable& table(std::size_t index) const { return tables_[index]; }
  /// The columns for which the table's record has fields.
  const std::vector<std::string>& columns(std::size_t index) const { return columns_[index]; }
  /// Whether the field of this name may be read as NULL while the table has no such column.
  bool may_lack(std::size_t index, const std::string& column) const;
  /// Selects columns() from a table of this shape, with NULL for those that it lacks and may lack.
  std::string select_list(std::size_t index, const TableShape& shape) const;
  /// The progress including every step that the feed has accepted.
  const SlotProgress& progress() const { return progress_; }
  /// Whether the job has a position in the log.
  bool begun() const { return needed_from(progress_) != 0; }
  /// Whether the job has created or accepted its slot, which precedes its first position.
  bool has_slot() const { return has_slot_ || begun(); }
  void set_has_slot() { has_slot_ = true; }
  SessionOwner owner() const { return {generation_, source_}; }
  TrialSlot& trial_slot() { return trial_slot_; }

  /// A connection without the server's time limits, since the job sets the pace, and without row-level security, like the log.
  std::unique_ptr<Connection> connect(Connection::Mode mode);
  /// Runs a statement that may wait for other transactions, and warns which ones block it.
  std::vector<Tuple> run_telling_waits(Connection& server, const std::string& sql) const {
    return lock_wait_.run(server, sql, feed_->stop());
  }
  /// Waits until queries see what a transaction in the log has written.
  void await_visible(const Connect& connection, const Transaction& transaction) const;
  /// Throws Failure if the task stops meanwhile.
  void pause(Duration time) const;

  /// Waits for room in the feed, and calls `meanwhile` twice a second until there is some.
  void hand_on(Captured captured, const std::function<void()>& meanwhile = {});

  /// "PostgreSQL at db:5432"
  const std::string& server() const { return server_; }
  [[noreturn]] void refuse(const std::string& why, const SharedErrorDetails& details = {}) const {
    throw PermanentFailure(server_ + ": " + why, details);
  }
  [[noreturn]] void refuse_lost_column(std::size_t index, const std::string& column) const;
  /// Fails the job with advice on reading the tables again. `better` describes an alternative remedy, if there is one.
  [[noreturn]] void lose(const std::string& place, PositionLoss cause, const std::string& evidence, const std::string& better = {},
                         const SharedErrorDetails& details = {}) const;
  /// Handles a change that is not in the WAL: fails the job, or returns a notice for the task.
  Captured unlogged(std::size_t index, const std::string& what) const;
  /// The same, but a table whose rows are kept is read again.
  Captured restart_or_report(std::size_t index, const std::string& what) const;
  /// The task may use it too.
  databases::KeepingOverflow& overflow() { return overflow_; }
  /// "table 'orders' of PostgreSQL at db:5432"
  std::string title_of(std::size_t index) const { return "table '" + table(index).name + "' of " + server_; }

 private:
  void relieve_overflow(const std::function<void()>& meanwhile);
  void add_table(const CaptureProgress& progress);
  std::string advice_on_state(const std::string& place) const;

  const CaptureOptions options_;
  const std::string source_;
  const JobGeneration generation_;
  const LockWait lock_wait_;
  std::vector<CapturedTable> tables_;
  std::vector<std::vector<std::string>> columns_;
  SlotProgress progress_;
  Feed<Captured>* feed_ = nullptr;
  std::string server_;
  bool has_slot_ = false;
  TrialSlot trial_slot_;
  databases::KeepingOverflow overflow_;
};

}  // namespace weir::postgres
