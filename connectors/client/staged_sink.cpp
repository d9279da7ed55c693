#include <weir/connectors/staged_sink.hpp>

#include <algorithm>
#include <random>

#include <weir/base/hash.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/outbox.hpp>
#include <weir/connectors/warning.hpp>
#include <weir/dataflow/late_publishing.hpp>

namespace weir {
namespace {

constexpr std::size_t kPieceBytes = 256 << 10;  // written to a snapshot in one step
constexpr Duration kBatchPause{20};             // of a full sink: a barrier gets through soon, and memory grows by little until then
constexpr std::size_t kSlowedBatches = 250;     // five seconds of such pauses are worth a warning
constexpr Duration kLookEvery{250};             // whether the thread has failed, while neither rows nor checkpoints come
constexpr const char* kRowsTable = "staged rows";

std::string random_lane() {
  std::random_device random;
  std::string name(32, '0');
  for (char& digit : name) digit = "0123456789abcdef"[random() % 16];
  return name;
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
  /// The content of the next snapshot.
  void set(std::vector<SharedRows> staged) {
    unwritten_ = std::move(staged);
    bytes_ = 0;
    for (const SharedRows& piece : unwritten_) bytes_ += piece->rows.size();
  }

  void freeze(SnapshotMode) override { written_ = false; }
  bool write_some(std::size_t, const ChunkSink& sink) override {
    if (written_) return true;
    ChunkWriter<StagedRows> chunk;
    for (; !unwritten_.empty() && !chunk.ready(); unwritten_.pop_back()) chunk.add(*unwritten_.back());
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

}  // namespace

struct StagedSink::Opened {
  StagedTable& table;
  std::vector<LanePlace>& ends;  // of this task's unpublished lanes; after a restore, of those of all tasks
  LanePlace last;                // of this task's own lane
  Outbox outbox;
};

StagedSink::StagedSink(StagingOptions options) : options_(std::move(options)) {
  if (options_.buffer_bytes == 0) throw PermanentFailure("a sink's buffer_bytes must be at least 1");
}

StagedSink::~StagedSink() = default;

void StagedSink::open(OperatorContext& context) {
  context_ = &context;
  StagedTable& table = context.state().declare(kRowsTable, std::make_unique<StagedTable>(context.state().scope()));
  std::vector<LanePlace>& ends = context.state().list<LanePlace>("staged lanes", ChunkKind::Union);
  LanePlace own{random_lane(), 0, 0};
  for (const LanePlace& end : ends) own.generation = std::max(own.generation, end.generation + 1);

  OutboxOptions outbox{options_.connect, options_.parcel_bytes, own.lane, table.take_restored(), ends};
  for (const LanePlace& held : lane_ends(outbox.restored))
    std::erase_if(outbox.others, [&](const LanePlace& end) { return end.lane == held.lane; });
  opened_.reset(new Opened{table, ends, own, Outbox(std::move(outbox), context)});
  context.wake_at(context.now() + kLookEvery);
}

void StagedSink::add(const void* record) {
  options_.encode(rows_, record);
  if (rows_.size() >= std::min(kPieceBytes, options_.parcel_bytes)) cut_piece();
}

void StagedSink::cut_piece() {
  if (rows_.empty()) return;
  pieces_bytes_ += rows_.size();
  pieces_.push_back(rows_);  // the copy has no spare capacity
  rows_.clear();
}

void StagedSink::hand_over(CheckpointId checkpoint) {
  cut_piece();
  for (std::string& piece : std::exchange(pieces_, {})) {
    ++opened_->last.number;
    opened_->outbox.add({opened_->last, std::move(piece)}, checkpoint);
  }
  pieces_bytes_ = 0;
}

void StagedSink::end_batch() {
  if (!context_->checkpointed()) return hand_over(0);
  const Outbox::Status status = opened_->outbox.status();
  if (status.due || status.bytes + pieces_bytes_ + rows_.size() < options_.buffer_bytes) return;
  next_batch_ = context_->now() + kBatchPause;
  context_->wake_at(next_batch_);
  if (++slowed_batches_ != kSlowedBatches) return;
  warn(context_->name(),
       "more rows come between two checkpoints than the sink may hold, which slows the job; take checkpoints more often "
       "or raise .buffer_bytes, now " +
           bytes_text(options_.buffer_bytes));
}

bool StagedSink::accepts() const {
  const Outbox::Status status = opened_->outbox.status();
  if (status.checking || (options_.can_encode && !options_.can_encode())) return false;
  if (status.bytes + pieces_bytes_ + rows_.size() < options_.buffer_bytes) return true;
  return !status.due && context_->now() >= next_batch_;
}

void StagedSink::on_processing_time(ProcessingTime now) {
  opened_->outbox.status();
  context_->wake_at(next_batch_ > now ? next_batch_ : now + kLookEvery);
}

void StagedSink::before_snapshot(CheckpointId checkpoint) {
  if (!context_->checkpointed()) return;
  hand_over(checkpoint);
  std::vector<SharedRows> staged = opened_->outbox.unpublished();
  opened_->ends = lane_ends(staged);
  opened_->table.set(std::move(staged));
}

void StagedSink::on_complete(CheckpointId checkpoint) {
  opened_->outbox.release(checkpoint);
  const Outbox::Status status = opened_->outbox.status();
  if (status.checking || (status.due && *status.due <= checkpoint)) still_publishing(*context_);
}

}  // namespace weir
