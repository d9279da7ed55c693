#include <weir/connectors/mirror_writer.hpp>

#include <deque>

#include <weir/dataflow/drift_gauges.hpp>
#include <weir/dataflow/mirror_endpoint.hpp>
#include <weir/state/annotations.hpp>

namespace weir::databases {
namespace {

class MirrorWriter final : public SinkWriter<DatabaseChange>, private MirrorEndpoint {
 public:
  explicit MirrorWriter(MirrorWriterOptions options)
      : log_(options.links.log),
        board_(options.links.board),
        make_keeper_(std::move(options.keeper)),
        listener_(std::move(options.listener)),
        sink_(with_refusal_handler(std::move(options.staging))) {}

  void check_start(const StartCheck& check) override { sink_.check_start(check); }
  void open(OperatorContext& context) override {
    context_ = &context;
    stored_ = &context.state().list<std::string>("source tables", ChunkKind::Union);
    schema_ = SourceSchema(*stored_);
    restated_ = schema_.restated();
    identity_ = &context.state().list<SchemaVersion>(annotation_name("mirror"), ChunkKind::Union);
    identify();
    keeper_ = make_keeper_({context, schema_, sink_, *log_, *board_});
    serve_mirror(context);
    sink_.open(context);
  }

  void write(Batch<DatabaseChange>& batch) override {
    stage(std::exchange(restated_, {}));
    for (const DatabaseChange& change : batch.records) {
      if (change.is_row()) keeper_->take({schema_.table(change.table.view()), &change, nullptr});
      else if (change.action >= DatabaseAction::Pause) stage_command(change);
      else stage(schema_.apply(change, schema_version_now()));
    }
    sink_.end_batch();
  }

  void on_processing_time(ProcessingTime now) override {
    report();
    watch_tables(now);
    sink_.on_processing_time(now);
  }
  void before_snapshot(CheckpointId checkpoint) override {
    if (std::exchange(has_changed_, false)) *stored_ = schema_.packed();
    keeper_->before_snapshot();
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
    keeper_->finish();
    sink_.finish();
  }
  bool drained() const override { return sink_.drained(); }

 private:
  struct SentReport {
    ChangeReport report;
    CheckpointId repeated_at = UINT64_MAX;
  };

  StagingOptions with_refusal_handler(StagingOptions staging) {
    staging.take_refusal = [this](const RefusedRow& row) {
      keeper_->take_refusal(row);
      context_->task_services().note_change();
    };
    return staging;
  }

  void stage(const std::vector<SchemaEvent>& events) {
    for (const SchemaEvent& event : events) {
      has_changed_ = true;
      identify();
      keeper_->take({event.table, nullptr, &event});
    }
  }

  void stage_command(const DatabaseChange& command) {
    const SourceTable none;
    const SourceTable* const table = command.action == DatabaseAction::Mark ? nullptr : schema_.find(command.table.view());
    if (table == nullptr && command.action == DatabaseAction::Pause) return;
    keeper_->take({table != nullptr ? *table : none, &command, nullptr});
    request_commit();
  }

  void request_commit() {
    context_->task_services().note_change();
    context_->task_services().request_checkpoint();
  }

  void identify() {
    if (identity_->empty() && schema_.first_table() != 0) identity_->push_back(schema_.first_table());
    if (!identity_->empty()) board_->set_mirror(identity_->front());
  }

  MirrorReport answer(const api::MirrorCommand* /*command*/) override { return {.mirror = {context_->name(), keeper_->tables()}}; }

  void watch_tables(ProcessingTime now) {
    constexpr Duration kWatchEvery{1'000};
    context_->wake_at(now + kWatchEvery);
    if (now < next_watch_) return;
    next_watch_ = now + kWatchEvery;
    if (keeper_->tend(now)) {
      request_commit();
      sink_.end_batch();
    }
    double held = 0;
    double letters = 0;
    double stale = 0;
    for (const api::MirrorTableInfo& table : keeper_->tables()) {
      held += table.state == api::table_state::kHeld || table.state == api::table_state::kPaused ? 1 : 0;
      stale += table.state == api::table_state::kFollowing && table.reason ? 1 : 0;
      letters += static_cast<double>(table.dead_letters.value_or(0));
    }
    drift::show(context_->metrics(), drift::kHeldTables, held);
    drift::show(context_->metrics(), drift::kDeadLetters, letters);
    drift::show(context_->metrics(), drift::kTablesWithStaleRows, stale);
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
  const std::shared_ptr<MirrorBoard> board_;
  const MakeTableKeeper make_keeper_;
  const FencingListener listener_;
  StagedSink sink_;
  OperatorContext* context_ = nullptr;
  SourceSchema schema_;
  std::unique_ptr<TableKeeper> keeper_;
  std::vector<SchemaEvent> restated_;
  std::deque<SentReport> unconfirmed_;
  std::vector<std::string>* stored_ = nullptr;
  bool has_changed_ = false;                        // since `stored_` was written
  std::vector<SchemaVersion>* identity_ = nullptr;  // see MirrorBoard::mirror()
  ProcessingTime next_watch_;
};

}  // namespace

MirrorWriterPtr make_mirror_writer(MirrorWriterOptions options) { return std::make_unique<MirrorWriter>(std::move(options)); }

}  // namespace weir::databases
