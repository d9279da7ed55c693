#include <weir/rows/hash_aggregate.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/rows/final_rows.hpp>
#include <weir/rows/join_spec.hpp>
#include <weir/rows/row_segments.hpp>
#include <weir/rows/spill_policy.hpp>
#include <weir/rows/stored_groups.hpp>

namespace weir::rows {
namespace {

/// Returns a suffix for the names of the state, which changes whenever the stored columns or cells would mean something else.
std::string layout_suffix_of(const AggregateSpec& spec) {
  std::uint64_t layout = layout_of(partial_fields_of(spec));
  for (const std::uint32_t column : spec.key.key) layout = hash_join(layout, column);
  for (const AggregateCall& call : spec.calls) {
    layout = hash_join(layout, hash_bytes(call.identity + (call.overflow_fails ? " or fail" : "")));
    for (const std::uint32_t column : call.arguments) layout = hash_join(layout, column);
    if (call.filter) layout = hash_join(layout, *call.filter);
  }
  return " #" + std::to_string(static_cast<std::uint32_t>(layout));
}

class HashAggregate final : public ContextOperator {
 public:
  explicit HashAggregate(HashAggregateSpec spec) : options_(std::move(spec)), spec_(options_.aggregate) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    const std::string layout = layout_suffix_of(spec_);
    table_ = &StoredGroups::declare(context.state(), "hashed groups" + layout, spec_);
    spilled_ = &RowSegments::declare(context.state(), {.name = "spilled rows" + layout,
                                                       .fields = groups().partial_fields(),
                                                       .partitioned_by = spec_.key.partitioned_by,
                                                       .split_by = spec_.key.key});
    end_.open(context.state(), "end of the input", spec_.key.partitioned_by);
  }
  bool opens_ahead() const override { return true; }
  void catch_up() override { end_.catch_up(); }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    const RowBatch& rows = rows_of(*batch);
    start();
    end_.check(rows);
    add(rows.columns, rows.size());
  }

  Progress on_watermark(EventTime time) override {
    if (time != EventTime::max()) return Progress::Done;
    start();
    if (!std::exchange(has_ended_, true)) end_input();
    if (groups().size() == 0) return spills_ ? load_next_partition() : Progress::Done;
    emit_groups();
    return Progress::More;
  }

  void before_snapshot(CheckpointId /*checkpoint*/) override {
    start();
    table_->before_snapshot();
    spilled_->before_snapshot();
  }

 private:
  static constexpr std::size_t kGroupBytesPerRowByte = 2;  // an estimate for spilled rows whose keys are all different

  HashGroups& groups() { return table_->groups(); }
  bool fits(std::size_t bytes) { return spec_.key.key.empty() || fits_in_memory(context().state().scope(), bytes); }

  /// Takes in the restored groups. No checkpoint has a key both among them and among the spilled rows.
  void start() {
    if (std::exchange(has_started_, true)) return;
    spills_ = spilled_->any_partition().has_value();
    table_->take_restored([this](const Vectors& columns, std::size_t rows) { add(columns, rows); });
  }

  void add(const Vectors& columns, std::size_t rows) {
    if (spills_) return spilled_->add(groups().as_partial_rows(columns, rows), rows);
    const std::size_t known = groups().size();
    table_->add(columns, rows);
    if (groups().size() > known && !fits(groups().memory_bytes())) spill_groups();
  }

  void spill_groups() {
    spills_ = true;
    while (groups().size() > 0) {
      const std::size_t count = std::min(HashGroups::kBlockGroups, groups().size() - table_->dropped());
      spilled_->add(groups().partial_rows(table_->dropped(), count), count);
      if (!spilled_->has_spilled()) spilled_->split(kAllHashes);
      table_->drop(count);
    }
  }

  void end_input() {
    if (options_.has_row_for_no_rows && !end_.was_reached() && context().state().scope().ownership.owns(0)) table_->add({}, 0);
    end_.reach();
  }

  /// A partition is loaded in one step, so that no checkpoint sees only some of its rows aggregated.
  Progress load_next_partition() {
    if (spilled_->has_spilled()) spilled_->split(kAllHashes);
    const std::optional<HashPartition> next = spilled_->any_partition();
    if (!next) return Progress::Done;
    if (RowSegments::can_split(*next) && !fits(spilled_->bytes_of(*next) * kGroupBytesPerRowByte)) {
      spilled_->split(*next);
      return Progress::More;
    }
    for (; spilled_->load_segment(*next); spilled_->drop_loaded()) table_->add(spilled_->loaded().columns, spilled_->loaded().size);
    return Progress::More;
  }

  void emit_groups() {
    using Output = HashAggregateSpec::Output;
    const std::size_t first = table_->dropped();
    const std::size_t count = std::min(context().batch_records(), groups().size() - first);
    Vectors columns = options_.output == Output::Results ? groups().keys(first, count) : groups().partial_rows(first, count);
    if (options_.output != Output::Partial) std::ranges::move(groups().results(first, count), std::back_inserter(columns));
    table_->drop(count);
    context().emit(0, make_batch(spec_.output, std::move(columns), count));
  }

  const HashAggregateSpec options_;
  const AggregateSpec& spec_;
  StoredGroups* table_ = nullptr;
  RowSegments* spilled_ = nullptr;  // partial rows
  InputEnd end_;
  bool has_started_ = false;
  bool spills_ = false;  // all rows go to spilled_, and table_ holds one partition at a time after the end
  bool has_ended_ = false;
};

class PartialAggregate final : public ContextOperator {
 public:
  explicit PartialAggregate(const AggregateSpec& spec) : output_(spec.output), groups_(spec) {}

  bool opens_ahead() const override { return true; }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    RowBatch& rows = rows_of(*batch);
    const std::size_t size = rows.size();
    if (combine(rows)) {
      rows.columns = groups_.partial_rows(0, groups_.size());
      rows.times.resize(groups_.size());
      rows.signs.clear();
    } else {
      rows.columns = groups_.as_partial_rows(std::move(rows.columns), size);
    }
    rows.row_type = output_;
    context().emit(0, std::move(batch));
  }

 private:
  static constexpr std::size_t kLeastRowsPerGroup = 4;  // a partial row costs the receiver about as much as this many input rows
  static constexpr std::size_t kLongestPause = 255;     // batches

  /// Returns false if pre-aggregation does not pay. The pause before the next attempt doubles with each such batch.
  bool combine(const RowBatch& rows) {
    if (context().parallelism() == 1 || rows.size() < kLeastRowsPerGroup) return false;
    if (paused_batches_ < pause_) {
      ++paused_batches_;
      return false;
    }
    groups_.clear();
    groups_.add(rows.columns, rows.size());
    pause_ = groups_.size() * kLeastRowsPerGroup <= rows.size() ? 0 : std::min(2 * pause_ + 1, kLongestPause);
    paused_batches_ = 0;
    return pause_ == 0;
  }

  RowTypePtr output_;
  HashGroups groups_;
  std::size_t pause_ = 0;
  std::size_t paused_batches_ = 0;
};

}  // namespace

OperatorFactory hash_aggregate(HashAggregateSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<HashAggregate>(spec); };
}

OperatorFactory partial_aggregate(AggregateSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<PartialAggregate>(spec); };
}

}  // namespace weir::rows
