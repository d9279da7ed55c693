#include <weir/dataflow/net_changes.hpp>

#include <algorithm>
#include <optional>
#include <utility>

#include <weir/base/operator_warning.hpp>
#include <weir/dataflow/change_holder.hpp>
#include <weir/dataflow/checkpoint_request.hpp>
#include <weir/dataflow/held_changes.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/dataflow/rejecting_sink.hpp>
#include <weir/dataflow/replay_window.hpp>
#include <weir/dataflow/task_services.hpp>
#include <weir/dataflow/transaction_context.hpp>
#include <weir/state/annotations.hpp>

namespace weir {

/// What a task stores beside its held changes.
struct NetChangeProgress {
  std::string format;  // of the codec
  std::int64_t last_sequence = 0;
  bool has_committed = false;
  Duration replay_left{0};
  std::optional<std::int64_t> replayable_since_ms;  // the time of the checkpoint, if it can be restored after later ones were published
};
WEIR_RECORD(NetChangeProgress, format, last_sequence, has_committed, replay_left, replayable_since_ms);

namespace {

constexpr std::size_t kSinkBufferBytes = 64 << 20;  // as in sinks to servers; half of it is worth a commit
constexpr std::size_t kReleasedRecords = 1024;      // in one step
constexpr Duration kRepeatCommitRequest{20};        // a request is dropped while another checkpoint is in progress
constexpr Duration kFullSinkPause{500};             // or until a checkpoint completes; the next batch makes the sink request one again
constexpr Duration kHoldWithoutCheckpoints{1000};   // the interval that such a job would otherwise be given
constexpr Duration kUnknownReplay{3'600'000};       // for a checkpoint of an earlier release, which does not state its age

class NetChanges : public Operator, public ChangeHolder {
  using Hold = NetChangeOptions::Hold;
  using Until = HeldChanges::Until;

 public:
  NetChanges(std::unique_ptr<Operator> sink, const NetChangeOptions& options, std::unique_ptr<Partitioner> key_groups)
      : sink_(std::move(sink)), options_(options), codec_(options.make_codec()), key_groups_(std::move(key_groups)) {}

  void open(OperatorContext& context) override {
    use_monotonic_clock(context);
    context_ = &context;
    task_ = &context.task_services();
    feedback_ = task_->sink_feedback();
    wake_ = context.waker();
    restore();
    sink_->open(context);
    if (!context.checkpointed() && options_.hold == Hold::UntilCommit && !options_.has_deletions) options_.hold = Hold::Deletions;
  }

  bool accepts(std::uint32_t input) const override { return sink_->accepts(input); }

  void process(BatchPtr batch, std::uint32_t input) override {
    // The release is faster than the input, so that the sink's backpressure reaches it.
    if (held_->is_releasing() && !paused_until_) pass_on(2 * batch->size());
    if (BatchPtr unheld = hold(std::move(batch))) sink_->process(std::move(unheld), input);
    if (options_.hold != Hold::UntilEnd) limit_holding();
    if (held_->has_omitted_deletion() && std::exchange(options_.may_replay, false)) {
      warn(context_->name(),
           "keys that the input inserts and then deletes are left as they are in the target; if an earlier run has written them, start the "
           "job over with 'sink.net-changes' = 'all-deletions'");
    }
  }

  void on_consistent_barrier() override {
    if (options_.hold == Hold::UntilEnd) return;
    has_committed_ = true;
    held_->begin_release(Until::End);
  }
  Release release_some() override {
    if (!held_->is_releasing()) return Release::Done;
    if (paused_until_) return Release::Full;
    if (!sink_->accepts(0)) return Release::Blocked;
    pass_on(kReleasedRecords);
    return Release::More;
  }
  bool holds_changes() const override { return has_ended_ ? held_->is_releasing() : !held_->empty(); }

  void before_snapshot(CheckpointId checkpoint) override {
    if (may_write_early()) write_early();
    added_bytes_ = 0;
    if (context_->last_snapshot() && !held_->empty())
      warn(context_->name(), "the job stops before the changes of some keys are final; they are written only if the job is resumed");
    NetChangeProgress progress{codec_->format(), held_->last_sequence(), has_committed_, replay_.left(), {}};
    // A state directory can be an old copy, too. Only a source's own deletions are written for that mere possibility.
    if (task_->may_be_replayed() || options_.is_copy) progress.replayable_since_ms = wall_time(*context_).ms;
    *progress_ = {std::move(progress)};
    sink_->before_snapshot(checkpoint);
    continue_release();
  }
  void on_complete(CheckpointId checkpoint) override {
    sink_->on_complete(checkpoint);
    paused_until_.reset();
    continue_release();
  }

  void on_wake() override {
    sink_->on_wake();
    release_some();
    continue_release();
  }
  Progress on_processing_time(ProcessingTime now) override {
    if (release_at_ && now >= *release_at_) {
      release_at_.reset();
      on_consistent_barrier();
    }
    if (release_at_) context_->wake_at(*release_at_);
    if (paused_until_ && now >= *paused_until_) paused_until_.reset();
    if (paused_until_) context_->wake_at(*paused_until_);
    continue_release();
    return sink_->on_processing_time(now);
  }

  void on_input_end(std::uint32_t input, EventTime reached) override {
    has_ended_ = true;
    if (reached == EventTime::max() || options_.hold != Hold::UntilEnd) held_->begin_release(Until::End);
    continue_release();
    sink_->on_input_end(input, reached);
  }
  Progress finish() override {
    continue_release();
    return held_->is_releasing() ? Progress::More : sink_->finish();
  }

  Progress on_watermark(EventTime time) override { return sink_->on_watermark(time); }
  void on_split(const SplitEvent& event) override { sink_->on_split(event); }
  void show_figures() override { sink_->show_figures(); }

 private:
  void restore() {
    OperatorState& state = context_->state();
    const ProcessingTime now = wall_time(*context_);
    progress_ = &state.list<NetChangeProgress>(annotation_name("held changes"), ChunkKind::Union);
    std::int64_t last_sequence = 0;
    Duration replay = state.restored() && progress_->empty() ? kUnknownReplay : Duration(0);
    for (const NetChangeProgress& stored : *progress_) {
      last_sequence = std::max(last_sequence, stored.last_sequence);
      has_committed_ |= stored.has_committed;
      const Duration age(now.ms - stored.replayable_since_ms.value_or(now.ms));
      replay = std::max({replay, stored.replay_left, ReplayWindow::kSlowdown * age});
    }
    if (options_.hold != Hold::UntilEnd) replay_ = ReplayWindow(replay, context_->now());
    held_.emplace(state, last_sequence);
    if (held_->empty() || progress_->empty() || progress_->front().format == codec_->format()) return;
    throw PermanentFailure(
        "the checkpoint has unwritten changes with other columns or another key than this sink has now; resume the previous version of "
        "the job until it has written them, or start over");
  }

  /// Returns the records that the sink receives at once, or null.
  BatchPtr hold(BatchPtr batch) {
    using enum KeyChange::Kind;
    const std::span<const KeyChange> changes = codec_->read(*batch);
    const bool passes_writes = options_.hold == Hold::Deletions;
    if (passes_writes && held_->empty() && std::ranges::count(changes, Delete, &KeyChange::kind) == 0) return batch;
    const KeyOwnership& ownership = context_->state().scope().ownership;
    groups_.clear();
    key_groups_->route(*batch, ownership.groups, groups_);
    held_->prepare(changes, groups_);
    const bool may_repeat = replay_.on_input(context_->now());
    const bool keeps_history = feedback_->needs_history && (options_.hold != Hold::UntilEnd || options_.is_copy);
    const auto history = keeps_history ? HeldChanges::History::Kept : HeldChanges::History::Dropped;
    passed_.assign(changes.size(), 0);
    for (std::size_t i = 0; i < changes.size(); ++i) {
      // The two halves of an update are usually adjacent, and then need one lookup.
      const bool is_update =
          changes[i].kind == Delete && i + 1 < changes.size() && changes[i + 1].kind != Delete && changes[i + 1].key == changes[i].key;
      if (is_update) ++i;
      const KeyChange::Kind kind = changes[i].kind == Insert && (is_update || may_repeat) ? Upsert : changes[i].kind;
      // Records that were in flight in a checkpoint of an earlier release may have been routed to another task than the key's owner.
      if (!ownership.range.contains(groups_[i]) || kind == Other || (passes_writes && kind != Delete)) {
        held_->forget(i);
        passed_[i] = 1;
      } else {
        added_bytes_ += held_->add(i, {kind, batch->times[i], codec_->pack(i)}, history);
      }
    }
    return passed_records(std::move(batch));
  }

  BatchPtr passed_records(BatchPtr batch) const {
    const auto count = static_cast<std::size_t>(std::ranges::count(passed_, 1U));
    if (count == 0) return nullptr;
    if (count == batch->size()) return batch;
    std::vector<BatchPtr> parts(2);
    batch->type().scatter(*batch, passed_, parts);
    return std::move(parts[1]);
  }

  /// Sees to it that changes do not wait forever, and that a commit normally fits into the sink's buffer.
  void limit_holding() {
    const ProcessingTime now = context_->now();
    if (!context_->checkpointed() && !release_at_ && !held_->empty()) context_->wake_at(release_at_.emplace(now + kHoldWithoutCheckpoints));
    // A full sink slows its input batch by batch, which has no effect on rows that collect here.
    if (paused_until_ && !options_.has_deletions && may_write_early()) write_early();
    if (added_bytes_ < task_->buffer_limit(kSinkBufferBytes) / 2) return;
    if (may_write_early()) write_early();
    if (now < next_request_) return;
    request_checkpoint(*context_);
    next_request_ = now + kRepeatCommitRequest;
  }

  /// The initial snapshot of a copied table is not held, since it can be of any size and has no intermediate rows.
  bool may_write_early() const {
    return options_.hold == Hold::UntilCommit && !has_ended_ && (!options_.has_deletions || (options_.is_copy && !has_committed_));
  }
  /// A snapshot yields to a full sink, since its consistent barrier releases the rest. A job without deletions may never have such a barrier.
  void write_early() {
    held_->begin_release(options_.has_deletions ? Until::FirstDeletion : Until::End);
    while (held_->is_releasing() && (!options_.has_deletions || sink_has_room())) pass_on(kReleasedRecords);
    continue_release();
    added_bytes_ = 0;
  }

  void pass_on(std::size_t max_records) {
    const std::vector<HeldChange> changes = held_->take(max_records);
    if (!changes.empty()) sink_->process(codec_->unpack(changes), 0);
    if (feedback_->was_full.exchange(false)) context_->wake_at(paused_until_.emplace(context_->now() + kFullSinkPause));
  }

  /// A sink that does not accept records wakes the task itself, or sets a timer.
  void continue_release() {
    if (held_->is_releasing() && sink_has_room()) wake_();
  }
  bool sink_has_room() const { return !paused_until_ && sink_->accepts(0); }

  const std::unique_ptr<Operator> sink_;
  NetChangeOptions options_;
  const std::unique_ptr<ChangeCodec> codec_;
  const std::unique_ptr<Partitioner> key_groups_;
  OperatorContext* context_ = nullptr;
  TaskServices* task_ = nullptr;
  SinkFeedbackPtr feedback_;
  Waker wake_;

  std::optional<HeldChanges> held_;
  std::vector<NetChangeProgress>* progress_ = nullptr;
  ReplayWindow replay_;
  bool has_committed_ = false;  // the job has had a consistent checkpoint
  bool has_ended_ = false;
  std::size_t added_bytes_ = 0;                 // since the last checkpoint
  ProcessingTime next_request_;                 // for a checkpoint
  std::optional<ProcessingTime> release_at_;    // in a job without checkpoints
  std::optional<ProcessingTime> paused_until_;  // the release, because the sink is full

  // For each record of the current batch.
  std::vector<KeyGroup> groups_;
  std::vector<std::uint32_t> passed_;
};

class RejectingNetChanges final : public NetChanges, public RejectingSinkOperator {
 public:
  using NetChanges::NetChanges;
};

}  // namespace

std::unique_ptr<Operator> with_net_changes(std::unique_ptr<Operator> sink, const NetChangeOptions& options,
                                           std::unique_ptr<Partitioner> key_groups) {
  if (dynamic_cast<const RejectingSinkOperator*>(sink.get()) != nullptr)
    return std::make_unique<RejectingNetChanges>(std::move(sink), options, std::move(key_groups));
  return std::make_unique<NetChanges>(std::move(sink), options, std::move(key_groups));
}

}  // namespace weir
