#include <weir/connectors/staged_sink.hpp>

#include <algorithm>
#include <map>
#include <random>

#include <weir/base/clock.hpp>
#include <weir/base/hash.hpp>
#include <weir/base/hex.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/delivered_lanes.hpp>
#include <weir/connectors/json_writing.hpp>
#include <weir/connectors/outbox.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/dataflow/checkpoint_request.hpp>
#include <weir/dataflow/fencing_token.hpp>
#include <weir/dataflow/late_publishing.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/dataflow/operator_profile.hpp>
#include <weir/dataflow/task_services.hpp>
#include <weir/dataflow/transaction_context.hpp>

namespace weir {
namespace {

constexpr std::size_t kPieceBytes = 512 << 10;  // written to a snapshot in one step, as one chunk
constexpr std::size_t kSpareBytes = 16 << 10;   // after a piece, for the row that fills it
constexpr Duration kBatchPause{20};             // of a full sink: a barrier gets through soon, and memory grows by little until then
constexpr std::size_t kSlowedBatches = 250;     // five seconds of such pauses are worth a warning
constexpr Duration kLookEvery{250};             // whether the thread has failed, while neither rows nor checkpoints come
constexpr Duration kLookWhenEmpty{5000};        // the same while it has nothing to publish
constexpr Duration kAskAgain{20};               // for a checkpoint: a request is dropped while another one is under way
constexpr const char* kRowsTable = "staged rows";

std::string random_lane() {
  std::random_device random;
  std::string name(32, '0');
  for (char& digit : name) digit = kHexDigits[random() % kHexDigits.size()];
  return name;
}

std::string room_for_piece() {
  std::string room;
  room.reserve(kPieceBytes + kSpareBytes);
  return room;
}

/// Staged rows in checkpoints. Unlike a list it is written piece by piece, and at another parallelism a lane goes to one task as a whole.
class StagedTable final : public Table {
 public:
  explicit StagedTable(const StateScope& scope) : task_(scope.task), parallelism_(scope.parallelism) {}

  std::vector<SharedRows> take_restored() {
    std::ranges::sort(restored_, {}, [](const SharedRows& staged) {
      return std::tie(staged->place.generation, staged->place.lane, staged->place.number);
    });
    return std::exchange(restored_, {});
  }
  /// The content of the next snapshot. Its last `held` pieces wait for a later checkpoint.
  void set(std::vector<SharedRows> staged, std::size_t held) {
    first_held_ = staged.size() - held;
    unwritten_ = std::move(staged);
    bytes_ = 0;
    for (const SharedRows& piece : unwritten_) bytes_ += piece->rows.size();
  }
  /// The pieces that have been spilled or published, but stay in memory until the snapshot in progress has written them.
  std::size_t retained_bytes() const {
    if (written_) return 0;
    std::size_t bytes = 0;
    for (const SharedRows& piece : unwritten_) bytes += piece.use_count() == 1 ? piece->rows.size() : 0;
    return bytes;
  }

  void freeze(SnapshotMode) override { written_ = false; }
  bool write_some(std::size_t, const ChunkSink& sink) override {
    if (written_) return true;
    ChunkWriter<StagedRows> chunk;
    for (; !unwritten_.empty() && !chunk.ready(); unwritten_.pop_back()) {
      const StagedRows& piece = *unwritten_.back();
      const bool held = unwritten_.size() > first_held_;
      if (held == piece.held) chunk.add(piece);
      else chunk.add(StagedRows{piece.place, piece.rows, piece.layout, piece.spilled, held});
    }
    if (!chunk.ready()) chunk.close();
    chunk.send(kRowsTable, ChunkKind::Split, sink);
    written_ = unwritten_.empty();
    return written_;
  }
  void discard() override { unwritten_.clear(); }
  void restore(const StateChunk& chunk) override {
    ListState<StagedRows> all(kRowsTable, ChunkKind::Union, task_, parallelism_);
    all.restore(chunk);
    for (StagedRows& staged : all.items) {
      if (chunk.kind == ChunkKind::Own || hash_bytes(staged.place.lane) % parallelism_ == task_)
        restored_.push_back(std::make_shared<const StagedRows>(std::move(staged)));
    }
  }
  std::size_t memory_bytes() const override { return bytes_; }

 private:
  std::uint32_t task_;
  std::uint32_t parallelism_;
  std::vector<SharedRows> restored_;
  std::vector<SharedRows> unwritten_;
  std::size_t first_held_ = 0;
  std::size_t bytes_ = 0;
  bool written_ = true;
};

std::vector<LanePlace> lane_ends(const std::vector<SharedRows>& staged) {
  std::vector<LanePlace> ends;
  for (const SharedRows& piece : staged) {
    if (ends.empty() || ends.back().lane != piece->place.lane) ends.push_back(piece->place);
    ends.back().number = piece->place.number;
  }
  return ends;
}

bool is_in_commit_group(OperatorContext& context) { return context.task_services().commit_group() != nullptr; }

/// Until the publisher has seen its target, constraints between rows are assumed.
ConnectPublisher reporting_constraints(const ConnectPublisher& connect, OperatorContext& context) {
  const SinkFeedbackPtr feedback = context.task_services().sink_feedback();
  if (!feedback) return connect;
  feedback->needs_history = true;
  return [connect, feedback](const PublisherContext& connecting) {
    std::unique_ptr<Publisher> publisher = connect(connecting);
    publisher->report_constraints(feedback);
    return publisher;
  };
}

/// Adds what only the task's thread can find out to the publisher's context.
ConnectPublisher describing_task(const ConnectPublisher& connect, const OperatorContext& context) {
  return [connect, generation = job_generation(context), task = context.task(),
          parallelism = context.parallelism()](PublisherContext connecting) {
    connecting.generation = generation;
    connecting.task = task;
    connecting.parallelism = parallelism;
    return connect(connecting);
  };
}

/// Restored held rows must be published together with their successors, but without a DatabaseSession a transaction has only one lane.
/// They can move to the task's own lane, because no attempt has published them.
void adopt_held_rows(OutboxOptions& outbox, LanePlace& own, const std::string& layout) {
  const std::span<SharedRows> held(std::ranges::find(outbox.restored, true, &StagedRows::held), outbox.restored.end());
  for (const LanePlace& end : lane_ends({held.begin(), held.end()})) outbox.interrupted.push_back(end.lane);
  if (std::ranges::any_of(held, [&](const SharedRows& piece) { return piece->spilled > 0 || piece->layout != layout; })) return;
  for (SharedRows& piece : held) {
    ++own.number;
    piece = std::make_shared<const StagedRows>(StagedRows{own, piece->rows, layout, 0, true});
  }
}

void warn_of_held_rows(const std::string& sink, const std::vector<RefusedRow>& rows) {
  if (rows.empty()) return;
  warn(sink, "the job stops, so bad rows of its last checkpoint reach their stream only when it is resumed: " +
                 std::to_string(rows.size()) + "; the first: " + one_line(rows.front()));
}

/// Shows since when rows have waited for the server although their checkpoint is complete.
class PublishingBacklog {
 public:
  explicit PublishingBacklog(OperatorMetrics* metrics) : metrics_(metrics) {}

  void completed(CheckpointId checkpoint) { completed_.try_emplace(checkpoint, steady_now()); }

  void show(const Outbox::Status& status) {
    completed_.erase(completed_.begin(), status.due ? completed_.lower_bound(*status.due) : completed_.end());
    SinkBacklog backlog;
    if (!completed_.empty()) backlog = {.bytes = status.bytes, .since_ms = completed_.begin()->second.ms};
    if (metrics_ != nullptr) metrics_->show([&](OperatorProfile& profile) { profile.unwritten = backlog; });
  }

 private:
  OperatorMetrics* metrics_;
  std::map<CheckpointId, ProcessingTime> completed_;  // whose rows may be unpublished
};

/// Whether a sink should not wait for the job's interval. Half of the buffer is left for the rows that come until the checkpoint is complete.
/// The rows of earlier checkpoints must be nearly gone, since this one would store them again, and the server is busy with them anyway.
bool needs_checkpoint(std::size_t new_bytes, std::size_t earlier_bytes, std::size_t buffer_bytes) {
  return new_bytes > buffer_bytes / 2 && earlier_bytes <= new_bytes / 4;
}

}  // namespace

struct StagedSink::Opened {
  StagedTable& table;
  std::vector<LanePlace>& ends;       // of this task's unpublished lanes; after a restore, of those of all tasks
  std::vector<LanePlace>& published;  // see OutboxOptions
  LanePlace last;                     // of this task's own lane
  DeliveredLanes delivered;
  RefusedRows refused;
  Outbox outbox;
  PublishingBacklog backlog;
  TaskServices* task;
  bool whole;                        // rows are held until a consistent checkpoint
  ProcessingTime next_request = {};  // for a checkpoint

  std::size_t buffer_bytes(const StagingOptions& options) const { return task->buffer_limit(options.buffer_bytes); }
};

StagedSink::StagedSink(StagingOptions options) : options_(std::move(options)) {
  if (options_.buffer_bytes == 0) throw PermanentFailure("a sink's buffer_bytes must be at least 1");
}

StagedSink::~StagedSink() = default;

void StagedSink::check_start(const StartCheck& check) const {
  if (options_.check_start) options_.check_start(check, StopSignal());
}

void StagedSink::open(OperatorContext& context) {
  use_monotonic_clock(context);
  context_ = &context;
  StagedTable& table = context.state().declare(kRowsTable, std::make_unique<StagedTable>(context.state().scope()));
  std::vector<LanePlace>& ends = context.state().list<LanePlace>("staged lanes", ChunkKind::Union);
  LanePlace own{random_lane(), 0, 0};
  for (const LanePlace& end : ends) own.generation = std::max(own.generation, end.generation + 1);

  const ConnectPublisher connect = describing_task(reporting_constraints(options_.connect, context), context);
  OutboxOptions outbox{connect, options_.parcel_bytes, own.lane, table.take_restored(), ends};
  for (const LanePlace& held : lane_ends(outbox.restored))
    std::erase_if(outbox.others, [&](const LanePlace& end) { return end.lane == held.lane; });
  std::vector<LanePlace>& published = context.state().list<LanePlace>("published lanes", ChunkKind::Split);
  for (const LanePlace& place : published) {
    if (std::ranges::count(ends, place.lane, &LanePlace::lane) == 0) outbox.published.push_back(place);
  }
  DeliveredLanes delivered(context, outbox.others);
  outbox.delivered = delivered.restored();
  outbox.errors = options_.errors.rows;
  outbox.describe = options_.describe;
  outbox.place = options_.place;
  outbox.at_once = options_.publishing == Publishing::AtOnce;
  context.task_services().declare_commits(outbox.at_once ? SinkCommits::None : options_.commits);
  const bool whole = context.checkpointed() && !outbox.at_once && is_in_commit_group(context);
  outbox.whole = whole;
  if (whole) adopt_held_rows(outbox, own, options_.layout);
  // NOLINTNEXTLINE(modernize-make-unique): its members cannot be moved
  opened_.reset(new Opened{table,
                           ends,
                           published,
                           own,
                           std::move(delivered),
                           {options_.place, options_.errors, context},
                           Outbox(std::move(outbox), context),
                           PublishingBacklog(context.metrics()),
                           &context.task_services(),
                           whole});
  if (options_.take_refusal) opened_->refused.flush(options_.take_refusal);
  context.wake_at(context.now() + kLookEvery);
}

void StagedSink::add(const void* record, EventTime time) {
  std::optional<RefusedRow> refused = try_add(record, time);
  if (!refused) return;
  if (options_.errors.rows == BadRows::Fail) fail_for(*refused);
  opened_->refused.add(*std::move(refused));
}

std::optional<RefusedRow> StagedSink::try_add(const void* record, EventTime time) {
  const std::size_t before = rows_.size();
  std::optional<RefusedRow> refused = stage(record, time);
  if (refused || (divert_ && rows_.size() > before && divert_(std::string_view(rows_).substr(before)))) rows_.resize(before);
  cut_full_piece();
  return refused;
}

void StagedSink::add_encoded(std::string_view row) {
  rows_ += row;
  cut_full_piece();
}

void StagedSink::cut_full_piece() {
  if (rows_.size() >= std::min(kPieceBytes, options_.parcel_bytes)) cut_piece();
}

std::uint64_t StagedSink::position() {
  cut_piece();
  return opened_->last.number + pieces_.size();
}

/// The outbox replaces a piece by its refusals in one step, so the pieces are examined first.
bool StagedSink::is_settled(std::uint64_t position) const {
  const std::vector<SharedRows> staged = opened_->outbox.unpublished();
  const LanePlace& last = opened_->last;
  const bool is_published = staged.empty() ? last.number >= position : staged[0]->place.lane == last.lane && staged[0]->after() >= position;
  return is_published && !opened_->outbox.status().has_refused && opened_->refused.collected().empty();
}

/// Appends the record to the rows, or some of it if it is refused.
std::optional<RefusedRow> StagedSink::stage(const void* record, EventTime time) {
  const std::size_t before = rows_.size();
  try {
    if (options_.encode_timed) options_.encode_timed(rows_, record, time);
    else options_.encode(rows_, record);
  } catch (const PermanentFailure& failure) {
    if (options_.place.empty()) throw;
    RefusedRow refused{.place = options_.place, .message = failure.what()};
    if (options_.record != nullptr) append_json(refused.text, *options_.record, record, TimeStyle::Iso);
    return refused;
  }
  const std::string_view row = std::string_view(rows_).substr(before);
  std::optional<RowFault> fault = options_.check && !row.empty() ? options_.check(row) : std::nullopt;
  if (!fault) return std::nullopt;
  return RefusedRow{options_.place, std::move(fault->column), std::move(fault->reason),
                    options_.describe ? options_.describe(row, options_.layout) : ""};
}

void StagedSink::cut_piece() {
  if (rows_.empty()) return;
  pieces_bytes_ += rows_.size();
  if (rows_.size() >= kPieceBytes) pieces_.push_back(std::exchange(rows_, room_for_piece()));
  else pieces_.push_back(rows_);  // the copy has no spare capacity
  rows_.clear();
  if (pieces_.back().capacity() > pieces_.back().size() + 2 * kSpareBytes) pieces_.back().shrink_to_fit();  // after a large row
}

void StagedSink::hand_over(CheckpointId checkpoint) {
  cut_piece();
  hand_over_pieces(checkpoint);
}

void StagedSink::hand_over_pieces(CheckpointId checkpoint) {
  for (std::string& piece : std::exchange(pieces_, {})) {
    ++opened_->last.number;
    opened_->outbox.add({opened_->last, std::move(piece), options_.layout}, checkpoint);
  }
  pieces_bytes_ = 0;
}

void StagedSink::end_batch() {
  context_->wake_at(context_->now() + kLookEvery);
  hear_refusals();
  opened_->refused.flush(options_.take_refusal);
  if (!context_->checkpointed()) return hand_over(0);
  if (options_.publishing == Publishing::AtOnce) return hand_over(newest_ + 1);
  if (opened_->whole) hand_over_pieces(Outbox::kHeld);
  const Outbox::Status status = opened_->outbox.status();
  const std::size_t new_bytes = status.held_bytes + pieces_bytes_ + rows_.size();
  const std::size_t buffer_bytes = opened_->buffer_bytes(options_);
  // A whole checkpoint should fit into the buffer, so its request does not wait for earlier rows.
  if (needs_checkpoint(new_bytes, opened_->whole ? 0 : status.bytes, buffer_bytes) && context_->now() >= opened_->next_request) {
    request_checkpoint(*context_);
    opened_->next_request = context_->now() + kAskAgain;
  }
  if (opened_->whole && new_bytes >= buffer_bytes) {
    hand_over(Outbox::kHeld);
    opened_->outbox.start_spilling(buffer_bytes);
  }
  if (status.makes_room || status.bytes - status.held_bytes + new_bytes < buffer_bytes) return;
  const SinkFeedbackPtr feedback = opened_->task->sink_feedback();
  if (feedback && !opened_->outbox.status().makes_room) feedback->was_full = true;  // spilling may have just begun
  next_batch_ = context_->now() + kBatchPause;
  context_->wake_at(next_batch_);
  if (++slowed_batches_ != kSlowedBatches) return;
  const std::string setting = buffer_bytes < options_.buffer_bytes ? "--worker-memory for a larger buffer" : ".buffer_bytes";
  warn(context_->name(), "more rows arrive during a checkpoint than the sink may hold, which slows the job; raise " + setting + ", now " +
                             bytes_text(buffer_bytes));
}

bool StagedSink::accepts() const {
  const Outbox::Status status = opened_->outbox.status();
  if (status.checking || (options_.can_encode && !options_.can_encode())) return false;
  const std::size_t retained = opened_->table.retained_bytes();
  if (status.bytes + retained + pieces_bytes_ + rows_.size() < opened_->buffer_bytes(options_)) return true;
  return retained == 0 && !status.makes_room && context_->now() >= next_batch_ && !opened_->task->lacks_memory();
}

void StagedSink::on_processing_time(ProcessingTime now) {
  hear_refusals();
  opened_->refused.flush(options_.take_refusal);
  const Outbox::Status status = opened_->outbox.status();
  opened_->backlog.show(status);
  if (finished_) ask_for_checkpoint();
  const bool is_empty = status.empty && !status.checking && !status.has_refused && !finished_ && rows_.empty() && pieces_.empty();
  context_->wake_at(next_batch_ > now ? next_batch_ : now + (is_empty && accepts() ? kLookWhenEmpty : kLookEvery));
}

void StagedSink::before_snapshot(CheckpointId checkpoint) {
  if (!context_->checkpointed()) return;
  hand_over(opened_->whole ? Outbox::kHeld : checkpoint);
  if (opened_->whole && is_consistent(*context_)) opened_->outbox.end_transaction(checkpoint, opened_->buffer_bytes(options_));
  else if (opened_->whole) opened_->outbox.continue_transaction(checkpoint, opened_->buffer_bytes(options_));
  newest_ = checkpoint;
  opened_->next_request = {};
  stopping_ = context_->last_snapshot();
  if (opened_->task->is_savepoint()) opened_->outbox.keep_refusals();
  Outbox::Snapshot held = opened_->outbox.snapshot(checkpoint);
  for (RefusedRow& row : held.refused) opened_->refused.add(std::move(row));
  if (stopping_ && !options_.take_refusal) warn_of_held_rows(context_->name(), opened_->refused.collected());
  if (stopping_ && held.held_pieces > 0)
    warn(context_->name(), "the job stops inside an initial snapshot or a source transaction; its rows are published when it is resumed");
  opened_->published = std::move(held.published);
  opened_->ends = lane_ends(held.staged);
  opened_->delivered.before_snapshot(checkpoint, opened_->ends);
  opened_->table.set(std::move(held.staged), held.held_pieces);
}

void StagedSink::on_complete(CheckpointId checkpoint) {
  newest_ = std::max(newest_, checkpoint);
  opened_->delivered.on_complete(checkpoint);
  opened_->outbox.release(checkpoint);
  const Outbox::Status status = opened_->outbox.status();
  opened_->backlog.completed(checkpoint);
  opened_->backlog.show(status);
  hear_refusals();
  if (status.checking || (status.due && *status.due <= checkpoint)) still_publishing(*context_);
}

void StagedSink::hear_refusals() {
  std::vector<RefusedRow> rows = opened_->outbox.take_refused();
  if (stopping_ && options_.errors.rows == BadRows::Collect && !options_.take_refusal) warn_of_held_rows(context_->name(), rows);
  for (RefusedRow& row : rows) opened_->refused.add(std::move(row));
}

void StagedSink::finish() {
  finished_ = true;
  context_->wake_at(context_->now() + kLookEvery);
  ask_for_checkpoint();
}

/// The last checkpoint of a job comes when all streams have ended, which is too late for the rows that the server then refuses. So a sink
/// that collects them has one taken earlier, and ends its stream when all is published.
void StagedSink::ask_for_checkpoint() {
  if (options_.errors.rows != BadRows::Collect) return;
  const Outbox::Status status = opened_->outbox.status();
  if (!rows_.empty() || !pieces_.empty() || (!status.empty && !status.due)) request_checkpoint(*context_);
}

bool StagedSink::drained() const {
  if (options_.errors.rows != BadRows::Collect) return true;
  const Outbox::Status status = opened_->outbox.status();
  return rows_.empty() && pieces_.empty() && status.empty && !status.has_refused && opened_->refused.collected().empty();
}

}  // namespace weir
