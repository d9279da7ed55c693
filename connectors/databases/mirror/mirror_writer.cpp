#include <weir/connectors/mirror_writer.hpp>

#include <chrono>
#include <deque>

#include <weir/dataflow/drift_gauges.hpp>
#include <weir/dataflow/mirror_endpoint.hpp>
#include <weir/state/annotations.hpp>

namespace weir::databases {
namespace {

class MirrorWriter final : public SinkWriter<DatabaseChange>, private MirrorEndpoint {
 public:
  MirrorWriter(StagingOptions staging, std::shared_ptr<SchemaChangeLog> log, FencingListener listener, std::shared_ptr<MirrorBoard> board)
      : log_(std::move(log)), listener_(std::move(listener)), board_(std::move(board)), sink_(std::move(staging)) {}

  void check_start(const StartCheck& check) override { sink_.check_start(check); }
  void open(OperatorContext& context) override {
    context_ = &context;
    stored_ = &context.state().list<std::string>("source tables", ChunkKind::Union);
    schema_ = SourceSchema(*stored_);
    restated_ = schema_.restated();
    if (board_) {
      identity_ = &context.state().list<SchemaVersion>(annotation_name("mirror"), ChunkKind::Union);
      identify();
      serve_mirror(context);
    }
    sink_.open(context);
  }

  void write(Batch<DatabaseChange>& batch) override {
    stage(std::exchange(restated_, {}));
    for (const DatabaseChange& change : batch.records) {
      if (change.is_row()) {
        const MirroredChange row{schema_.table(change.table.view()), &change, nullptr};
        sink_.add(&row);
      } else if (change.action >= DatabaseAction::Pause) {
        stage_command(change);
      } else {
        const std::chrono::nanoseconds now = std::chrono::system_clock::now().time_since_epoch();
        stage(schema_.apply(change, static_cast<SchemaVersion>(now.count())));
      }
    }
    sink_.end_batch();
  }

  void on_processing_time(ProcessingTime now) override {
    report();
    if (board_) watch_tables(now);
    sink_.on_processing_time(now);
  }
  void before_snapshot(CheckpointId checkpoint) override {
    if (std::exchange(has_changed_, false)) *stored_ = schema_.packed();
    sink_.before_snapshot(checkpoint);
    repeat_reports(checkpoint);
    report();
  }
  void on_complete(CheckpointId checkpoint) override {
    if (listener_) listener_(fencing_token(*context_));
    sink_.on_complete(checkpoint);
    std::erase_if(unconfirmed_, [&](const SentReport& sent) { return sent.repeated_at <= checkpoint; });
    report();
  }
  bool accepts() const override { return sink_.accepts(); }
  void finish() override {
    is_finished_ = true;
    sink_.finish();
  }
  bool drained() const override { return sink_.drained(); }

 private:
  struct SentReport {
    ChangeReport report;
    CheckpointId repeated_at = UINT64_MAX;
  };

  void stage(const std::vector<SchemaEvent>& events) {
    for (const SchemaEvent& event : events) {
      has_changed_ = true;
      if (board_) identify();
      else if (event.action >= DatabaseAction::CopyEnd) continue;
      const MirroredChange change{event.table, nullptr, &event};
      sink_.add(&change);
    }
  }

  void stage_command(const DatabaseChange& command) {
    const SourceTable none;
    const SourceTable* const table = command.action == DatabaseAction::Mark ? nullptr : schema_.find(command.table.view());
    if (!board_ || (table == nullptr && command.action == DatabaseAction::Pause)) return;
    const MirroredChange change{table != nullptr ? *table : none, &command, nullptr};
    sink_.add(&change);
    context_->task_services().note_change();
    context_->task_services().request_checkpoint();
  }

  void identify() {
    if (identity_->empty() && schema_.first_table() != 0) identity_->push_back(schema_.first_table());
    if (!identity_->empty()) board_->set_mirror(identity_->front());
  }

  /// The board's entries for this mirror, under the current names of their tables.
  std::vector<api::MirrorTableInfo> own_tables(const MirrorBoard::Tables& board) const {
    std::vector<api::MirrorTableInfo> tables;
    for (const auto& [id, info] : board.tables) {
      const SourceTable* const table = schema_.find(id);
      if (table == nullptr && !info.backlog_bytes) continue;
      tables.push_back(info);
      if (table != nullptr) tables.back().name = table->definition.id();
    }
    return tables;
  }

  MirrorReport answer(const api::MirrorCommand* /*command*/) override {
    return {.mirror = {context_->name(), own_tables(board_->tables()), true}};
  }

  /// The publisher's thread works only on staged changes, so a retry is staged too.
  void watch_tables(ProcessingTime now) {
    constexpr Duration kWatchEvery{1'000};
    constexpr Duration kRetryEvery{10'000};
    context_->wake_at(now + kWatchEvery);
    if (now < next_watch_) return;
    next_watch_ = now + kWatchEvery;
    const MirrorBoard::Tables board = board_->tables();
    double held = 0;
    double letters = 0;
    double stale = 0;
    for (const api::MirrorTableInfo& table : own_tables(board)) {
      held += table.state == api::table_state::kHeld || table.state == api::table_state::kPaused ? 1 : 0;
      stale += table.state == api::table_state::kFollowing && table.reason ? 1 : 0;
      letters += static_cast<double>(table.dead_letters.value_or(0));
    }
    drift::show(context_->metrics(), drift::kHeldTables, held);
    drift::show(context_->metrics(), drift::kDeadLetters, letters);
    drift::show(context_->metrics(), drift::kTablesWithStaleRows, stale);
    const bool has_new_behavior = std::exchange(behavior_, log_->behavior()) != log_->behavior();
    const bool is_due = now >= next_retry_ || has_new_behavior || board.retry == MirrorBoard::Retry::AtOnce;
    if (board.retry == MirrorBoard::Retry::Never || !is_due || is_finished_) return;
    next_retry_ = now + kRetryEvery;
    stage_command({.action = DatabaseAction::Resume});
    sink_.end_batch();
  }

  void report() {
    constexpr std::size_t kMaxRepeated = 50;  // half of a job's history, which recognizes a repetition only while it has the report
    for (ChangeReport& change : log_->take_reports()) {
      report_change(*context_, change);
      unconfirmed_.push_back({std::move(change)});
      if (unconfirmed_.size() > kMaxRepeated) unconfirmed_.pop_front();
    }
  }

  /// A report is lost if it is sent while a rescale moves the task to the next attempt, or while the cluster has no leader. A checkpoint
  /// that completes shows that the leader was reachable when it was taken.
  void repeat_reports(CheckpointId checkpoint) {
    for (SentReport& sent : unconfirmed_) {
      context_->task_services().job().report_change(sent.report);
      sent.repeated_at = std::min(sent.repeated_at, checkpoint);
    }
  }

  const std::shared_ptr<SchemaChangeLog> log_;
  const FencingListener listener_;
  const std::shared_ptr<MirrorBoard> board_;  // may be null
  StagedSink sink_;
  OperatorContext* context_ = nullptr;
  SourceSchema schema_;
  std::vector<SchemaEvent> restated_;
  std::deque<SentReport> unconfirmed_;
  std::vector<std::string>* stored_ = nullptr;
  bool has_changed_ = false;                          // since `stored_` was written
  std::vector<SchemaVersion>* identity_ = nullptr;    // see MirrorBoard::mirror()
  SchemaChangeBehavior behavior_ = log_->behavior();  // at the last retry
  ProcessingTime next_watch_;
  ProcessingTime next_retry_;
  bool is_finished_ = false;
};

}  // namespace

MirrorWriterPtr make_mirror_writer(StagingOptions staging, std::shared_ptr<SchemaChangeLog> log, FencingListener listener,
                                   std::shared_ptr<MirrorBoard> board) {
  return std::make_unique<MirrorWriter>(std::move(staging), std::move(log), std::move(listener), std::move(board));
}

}  // namespace weir::databases
