#include <weir/rows/bounded_lookup.hpp>

#include <memory>
#include <utility>

#include <weir/operators/lookup_join.hpp>
#include <weir/rows/join_input.hpp>
#include <weir/rows/join_output.hpp>
#include <weir/rows/waiting_rows.hpp>

namespace weir::rows {
namespace {

/// The lookup table. It is the same in every task, so only the first task checkpoints it.
class LookedUpRows final : public Table {
 public:
  static constexpr const char* kName = "rows";  // the name under which the engine reloads it

  LookedUpRows(const StateScope& scope, std::uint32_t layout) : scope_(scope), layout_(layout) {}

  RowBucket& bucket() { return bucket_; }

  void freeze(SnapshotMode) override {
    written_ = 0;
    frozen_ = scope_.task == 0 ? bucket_.size() : 0;
  }

  bool write_some(std::size_t budget, const ChunkSink& sink) override {
    for (; budget > 0 && written_ < frozen_ && !chunks_.ready(); --budget, ++written_)
      chunks_.add(layout_, bucket_.hash_of(written_), key_.assign(bucket_[written_].key()), row_.assign(bucket_[written_].row()));
    if (written_ == frozen_ && chunks_.rows() > 0) chunks_.close();
    chunks_.send(kName, ChunkKind::Union, sink);
    return written_ == frozen_;
  }

  void discard() override {
    frozen_ = written_ = 0;
    chunks_.clear();
  }

  void restore(const StateChunk& chunk) override {
    Cursors in(chunk.block, bind(Chunks::schema(), parse_schema(chunk.schema).or_throw()).or_throw());
    for (std::uint32_t row = 0; row < chunk.block.rows; ++row) {
      if (in.next<std::uint32_t>(0, Kind::UInt32) != layout_)
        throw Failure("the stored lookup table has different columns; to reload it, pass --drop-state '" + scope_.operator_name + "/rows'");
      bucket_.add({in.next<std::uint64_t>(1, Kind::UInt64), in.next_text(2)}, 0, in.next_text(3));
    }
  }

  void forget_items() override { bucket_ = RowBucket(); }
  std::size_t memory_bytes() const override { return bucket_.memory_bytes(); }

 private:
  using Chunks = ChunkWriter<std::uint32_t, std::uint64_t, std::string, std::string>;

  StateScope scope_;
  std::uint32_t layout_;
  RowBucket bucket_;
  std::uint32_t frozen_ = 0;
  std::uint32_t written_ = 0;
  Chunks chunks_;
  std::string key_;
  std::string row_;
};

class BoundedLookup final : public ContextOperator {
 public:
  explicit BoundedLookup(BoundedLookupSpec spec)
      : spec_(std::move(spec)), inputs_{JoinInput(spec_.join, kLeftSide), JoinInput(spec_.join, kRightSide)}, output_(spec_.join) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    output_.open(context);
    OperatorState& state = context.state();
    const std::uint32_t layout = spec_.join.stored_layout(kRightSide);
    table_ = &state.declare(LookedUpRows::kName, std::make_unique<LookedUpRows>(state.scope(), layout)).bucket();
    progress_ = &state.list<LookupProgress>("progress", ChunkKind::Union);
    waiting_.open(state, spec_.join.sides[kLeftSide].type, spec_.stream_partitioned_by);
    surplus_.open(context);
    read_progress();
  }
  bool opens_ahead() const override { return true; }
  void catch_up() override {
    waiting_.catch_up();
    read_progress();
  }

  bool accepts(std::uint32_t input) const override { return input == kRightSide || loaded_ || stopped_ || context().aligning(); }

  void process(BatchPtr batch, std::uint32_t input) override {
    if (input == kRightSide) return loaded_ ? surplus_.refuse(context()) : load(rows_of(*batch));
    idle_ = false;
    if (!loaded_) return waiting_.batches().push_back(std::move(batch));
    const std::size_t joined = join(rows_of(*batch), 0);
    if (joined < batch->size()) context().postpone(std::move(batch), joined, input);
  }

  /// If the job is stopped before the table ends, the rest of the table arrives after a resume, and waiting rows keep waiting.
  void on_input_end(std::uint32_t input, EventTime reached) override {
    if (input != kRightSide || loaded_) return;
    stopped_ = reached != EventTime::max();
    if (stopped_) return;
    loaded_ = true;
    for (const BatchPtr& batch : std::exchange(waiting_.batches(), {})) {
      context().results_are_of(batch->origin);
      for (std::size_t row = 0; row < batch->size();) row = join(rows_of(*batch), row);
    }
    if (context().watermark() != EventTime::min()) context().emit_watermark(context().watermark());
    if (idle_) context().emit_idle();
  }

  /// No watermark may overtake the waiting rows.
  bool makes_watermarks() const override { return !loaded_; }
  void on_idle() override { idle_ = true; }
  Progress on_watermark(EventTime) override {
    idle_ = false;
    return Progress::Done;
  }

  bool drained() const override { return waiting_.batches().empty() || stopped_; }
  void before_snapshot(CheckpointId) override {
    *progress_ = {LookupProgress{loaded_}};
    waiting_.before_snapshot();
  }

 private:
  void read_progress() { loaded_ = !progress_->empty() && progress_->front().loaded; }

  void load(const RowBatch& rows) {
    JoinInput& input = inputs_[kRightSide];
    input.assign(rows);
    for (std::size_t row = 0; row < rows.size(); ++row) {
      if (!input.matches_nothing(row)) table_->add(input.key(row), 0, input.packed(row));
    }
  }

  /// Joins at least one row from `first` on, and returns the index after the last joined row.
  std::size_t join(const RowBatch& in, std::size_t first) {
    JoinInput& input = inputs_[kLeftSide];
    input.assign(in);
    output_.begin(kLeftSide, in.columns, in.size());
    auto row = static_cast<std::uint32_t>(first);
    for (std::size_t seen = 0; row < in.size() && seen < kMatchesPerCall && (row == first || !context().output_full());) {
      const auto keys = input.keys_ahead(row);
      table_->prepare(keys);
      matches_.clear();
      std::uint32_t end = row;
      for (; end < row + keys.size() && matches_.size() < kMatchesPerStep; ++end) table_->find(input.key(end), {}, end, matches_);
      seen += matches_.size();
      output_.test(matches_);
      for (std::span<const JoinMatch> rest = matches_; row < end; ++row) output_.add_final(row, in.sign(row), take_matches(rest, row));
    }
    output_.flush();
    return row;
  }

  BoundedLookupSpec spec_;
  std::array<JoinInput, 2> inputs_;
  JoinOutput output_;
  RowBucket* table_ = nullptr;
  std::vector<LookupProgress>* progress_ = nullptr;
  WaitingRows waiting_;
  SurplusRows surplus_;
  JoinMatches matches_;
  bool loaded_ = false;
  bool stopped_ = false;  // the job was stopped before the table ended
  bool idle_ = false;
};

}  // namespace

OperatorFactory bounded_lookup(BoundedLookupSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<BoundedLookup>(spec); };
}

}  // namespace weir::rows
