#include <weir/connectors/mirror_writer.hpp>

#include <chrono>
#include <deque>

#include <weir/dataflow/task_services.hpp>

namespace weir::databases {
namespace {

class MirrorWriter final : public SinkWriter<DatabaseChange> {
 public:
  MirrorWriter(StagingOptions staging, std::shared_ptr<SchemaChangeLog> log, FencingListener listener)
      : log_(std::move(log)), listener_(std::move(listener)), sink_(std::move(staging)) {}

  void check_start(const StartCheck& check) override { sink_.check_start(check); }
  void open(OperatorContext& context) override {
    context_ = &context;
    stored_ = &context.state().list<std::string>("source tables", ChunkKind::Union);
    schema_ = SourceSchema(*stored_);
    restated_ = schema_.restated();
    sink_.open(context);
  }

  void write(Batch<DatabaseChange>& batch) override {
    stage(std::exchange(restated_, {}));
    for (const DatabaseChange& change : batch.records) {
      if (change.is_row()) {
        const MirroredChange row{schema_.table(change.table.view()), &change, nullptr};
        sink_.add(&row);
      } else {
        const std::chrono::nanoseconds now = std::chrono::system_clock::now().time_since_epoch();
        stage(schema_.apply(change, static_cast<SchemaVersion>(now.count())));
      }
    }
    sink_.end_batch();
  }

  void on_processing_time(ProcessingTime now) override {
    report();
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
  void finish() override { sink_.finish(); }
  bool drained() const override { return sink_.drained(); }

 private:
  struct SentReport {
    ChangeReport report;
    CheckpointId repeated_at = UINT64_MAX;
  };

  void stage(const std::vector<SchemaEvent>& events) {
    for (const SchemaEvent& event : events) {
      const MirroredChange change{event.table, nullptr, &event};
      sink_.add(&change);
      has_changed_ = true;
    }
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
  StagedSink sink_;
  OperatorContext* context_ = nullptr;
  SourceSchema schema_;
  std::vector<SchemaEvent> restated_;
  std::deque<SentReport> unconfirmed_;
  std::vector<std::string>* stored_ = nullptr;
  bool has_changed_ = false;  // since `stored_` was written
};

}  // namespace

MirrorWriterPtr make_mirror_writer(StagingOptions staging, std::shared_ptr<SchemaChangeLog> log, FencingListener listener) {
  return std::make_unique<MirrorWriter>(std::move(staging), std::move(log), std::move(listener));
}

}  // namespace weir::databases
