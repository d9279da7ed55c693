#include <weir/rows/hash_join.hpp>

#include <algorithm>
#include <numeric>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/rows/final_rows.hpp>
#include <weir/rows/join_table.hpp>
#include <weir/rows/spill_policy.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kMostFilterKeys = 4'000'000;  // per task; a larger filter would miss the cache as often as the join does

class HashJoin final : public ContextOperator {
 public:
  explicit HashJoin(HashJoinSpec spec) : spec_(std::move(spec)) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    build_ = &declare_side(spec_.build_side);
    probe_ = &declare_side(1 - spec_.build_side);
    build_end_.open(context.state(), "end of the build side", spec_.join.sides[spec_.build_side].key.partitioned_by);
    probe_end_.open(context.state(), "end of the probe side", spec_.join.sides[1 - spec_.build_side].key.partitioned_by);
  }
  bool opens_ahead() const override { return true; }
  void catch_up() override {
    build_end_.catch_up();
    probe_end_.catch_up();
  }

  bool accepts(std::uint32_t input) const override {
    return input == spec_.build_side || phase_ != Phase::Building || !spec_.holds_probe_side || context().aligning();
  }

  void process(BatchPtr batch, std::uint32_t input) override {
    const RowBatch& in = rows_of(*batch);
    const bool builds = input == spec_.build_side;
    (builds ? build_end_ : probe_end_).check(in);
    if (builds || !table_) return (builds ? build_ : probe_)->add(in.columns, in.size());
    const std::size_t joined = table_->probe(in.columns, in.size());
    if (joined < in.size()) context().postpone(std::move(batch), joined, input);
  }

  /// If the job is stopped, the rest of the build side arrives after it is resumed.
  void on_input_end(std::uint32_t input, EventTime reached) override {
    if (input != spec_.build_side || phase_ != Phase::Building) return;
    if (reached == EventTime::max()) end_build_side();
    else phase_ = Phase::Stopped;
  }

  Progress on_processing_time(ProcessingTime /*now*/) override { return table_ ? join_stored_rows() : Progress::Done; }

  Progress on_watermark(EventTime time) override {
    if (time != EventTime::max()) return Progress::Done;
    if (phase_ != Phase::Built) end_build_side();
    probe_end_.reach();
    if (!table_) return load_next_partition();
    if (join_stored_rows() == Progress::More || table_->emit_unmatched() == Progress::More) return Progress::More;
    table_.reset();
    build_->drop_loaded();
    publish_keys();
    return Progress::More;
  }

  void before_snapshot(CheckpointId /*checkpoint*/) override {
    build_->before_snapshot();
    probe_->before_snapshot();
  }

 private:
  enum class Phase : std::uint8_t { Building, Stopped, Built };

  /// The name changes whenever the stored columns would mean something else.
  RowSegments& declare_side(std::uint32_t number) {
    const JoinSide& side = spec_.join.sides[number];
    std::uint64_t layout = layout_of(side.type->fields());
    for (const std::uint32_t column : spec_.join.kept_columns(number)) layout = hash_join(layout, column);
    for (const std::uint32_t column : side.key.key) layout = hash_join(layout, column);
    const bool builds = number == spec_.build_side;
    const std::string name = (builds ? "build " : "probe ") + side.state + " #" + std::to_string(static_cast<std::uint32_t>(layout));
    RowSegments::Options options{name, side.type->fields(), side.key.partitioned_by, !builds || has_key(), builds};
    for (std::size_t i = 0; i < side.key.key.size(); ++i) {
      if (!spec_.join.null_matches[i]) options.strict_keys.push_back(side.key.key[i]);
    }
    return RowSegments::declare(context().state(), std::move(options));
  }

  void end_build_side() {
    phase_ = Phase::Built;
    build_end_.reach();
    if (!fits(kAllHashes)) build_->split(kAllHashes);
    if (build_->has_spilled()) probe_->split(kAllHashes);
    else load(kAllHashes);
    publish_keys();
    context().wake_at(context().now());
  }

  /// Without a key the build side cannot be partitioned.
  bool has_key() const { return !spec_.join.null_matches.empty(); }

  bool fits(HashPartition partition) {
    return !has_key() || !RowSegments::can_split(partition) || fits_in_memory(context().state().scope(), build_->bytes_of(partition));
  }

  void load(HashPartition partition) {
    partition_ = partition;
    build_->load_partition(partition);
    table_.emplace(spec_.join, spec_.build_side, build_->loaded(), context());
  }

  /// Without all keys in memory, it tells the scans that any key may match. So it does after the end, when new rows must be noticed.
  void publish_keys() {
    const bool has_all = table_ && partition_ == kAllHashes && !probe_end_.was_reached() && build_->loaded().size <= kMostFilterKeys;
    std::vector<std::shared_ptr<const RuntimeFilter::Part>> parts;
    for (const ColumnFilter& filter : spec_.filters) {
      const RuntimeFilter::Part part{context().state().scope().ownership, has_all ? build_->loaded().columns[filter.column] : nullptr};
      filter.filter->publish(parts.emplace_back(std::make_shared<const RuntimeFilter::Part>(part)));
    }
    published_ = std::move(parts);
  }

  /// Both sides are always split together, so their partitions correspond.
  Progress load_next_partition() {
    build_->split(kAllHashes);
    probe_->split(kAllHashes);
    const std::optional<HashPartition> next = std::max(build_->any_partition(), probe_->any_partition());
    if (!next) return Progress::Done;
    if (fits(*next)) {
      load(*next);
    } else {
      build_->split(*next);
      probe_->split(*next);
    }
    return Progress::More;
  }

  /// Joins a batch of the stored probe rows that belong to the loaded partition.
  Progress join_stored_rows() {
    MarkedRows& stored = probe_->loaded();
    if (next_stored_ == stored.size) {
      probe_->drop_loaded();
      next_stored_ = 0;
      if (!probe_->load_segment(partition_ == kAllHashes ? probe_->any_partition().value_or(kAllHashes) : partition_))
        return Progress::Done;
    }
    RowNumbers rows(std::min(context().batch_records(), stored.size - next_stored_));
    std::iota(rows.begin(), rows.end(), next_stored_);
    const std::size_t joined = table_->probe(gather(stored.columns, rows), rows.size());
    std::ranges::fill(std::span(stored.marks).subspan(next_stored_, joined), 1);
    next_stored_ += joined;
    return Progress::More;
  }

  const HashJoinSpec spec_;
  RowSegments* build_ = nullptr;
  RowSegments* probe_ = nullptr;  // a mark means that the row has been joined
  InputEnd build_end_;
  InputEnd probe_end_;
  Phase phase_ = Phase::Building;
  std::optional<JoinTable> table_;
  HashPartition partition_ = kAllHashes;  // the partition that table_ has
  std::size_t next_stored_ = 0;           // among the loaded probe rows
  std::vector<std::shared_ptr<const RuntimeFilter::Part>> published_;
};

}  // namespace

OperatorFactory hash_join_operator(HashJoinSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<HashJoin>(spec); };
}

}  // namespace weir::rows
