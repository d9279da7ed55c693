#include <weir/rows/group_aggregate.hpp>

#include <algorithm>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/batch_groups.hpp>
#include <weir/rows/consolidation.hpp>
#include <weir/rows/current_rows.hpp>
#include <weir/rows/packed_emitter.hpp>
#include <weir/rows/slot_timers.hpp>

namespace weir::rows {
namespace {

/// For each batch: finds the batch's groups in the state, computes their old results, adds all rows, computes the new results, and emits
/// the differences.
class GroupAggregate final : public ContextOperator, public CurrentRows, public BatchSizeAdvice {
 public:
  explicit GroupAggregate(GroupAggregateSpec spec)
      : options_(std::move(spec)),
        spec_(options_.aggregate),
        aggregates_(spec_.calls, spec_.input->fields(), spec_.signs()),
        adder_(aggregates_, spec_.merged) {
    const auto counts_rows = [](const AggregateCall& call) { return call.arguments.empty() && !call.filter; };
    const bool appends = !spec_.input->has_signs();
    repeats_ = !spec_.calls.empty() && (options_.time_to_live || (appends && std::ranges::any_of(spec_.calls, counts_rows)));
    needs_old_ = !(repeats_ && appends && options_.upserts);
  }

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    GroupTable::Options table{.key = spec_.key_fields(), .moves_large_sets = true, .packs_small_bags = true};
    if (options_.time_to_live) {
      context.state().setting("time to live", std::to_string(options_.time_to_live->count()) + " ms",
                              "the new TTL counts from each group's last update");
      table.forgetting = [this](Slot slot, const RowKey&, const GroupHead&) { expiry_.cancel(slot); };
      table.restored = [this](Slot slot, const RowKey&, const GroupHead& head) { expiry_.set(slot, expiry_of(head)); };
      table.due = [this](const GroupHead& head) { return expiry_of(head); };
      table.form = std::to_string(options_.time_to_live->count());
    }
    if (options_.at_end) track_withheld(table);
    table_.emplace(context, aggregates_, std::move(table));
    (options_.at_end ? withheld_ : expiry_).follow(table_->groups());
    if (starts_without_rows()) context.wake_at(context.now());
    wake_for_expiry();
  }
  bool opens_ahead() const override { return true; }
  void catch_up() override {
    table_->catch_up();
    wake_for_expiry();
  }
  void before_snapshot(CheckpointId checkpoint) override {
    table_->before_snapshot(checkpoint);
    if (withheld_marker_ != nullptr) withheld_marker_->resize(withheld_.earliest() ? 1 : 0);
  }
  std::size_t wanted_records() const override { return wanted_records_; }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    const RowBatch& rows = rows_of(*batch);
    if (options_.has_row_for_no_rows) begin_without_rows();
    const Vectors key = find_groups(rows);
    if (options_.at_end) return add_withheld(rows, key);
    std::vector<Vector> results = aggregates_.make_results();
    for (Vector& result : results) result.reserve(groups_.size() + (needs_old_ ? known_.size() : 0));
    if (needs_old_) aggregates_.append_results(known_, results);
    adder_.add(rows, 0, in_batch_.numbers(), groups_);
    aggregates_.append_results(groups_, results);
    list_changes(results);
    if (spec_.has_lists()) wanted_records_ = records_that_amortize_lists();
    note_times();
    send(key, share(std::move(results)));
  }

  Progress on_watermark(EventTime time) override {
    if (time != EventTime::max()) return Progress::Done;
    if (options_.has_row_for_no_rows) begin_without_rows();
    return options_.at_end ? release_withheld() : Progress::Done;
  }
  /// More rows can follow the end of event time if a resumed source has new input.
  Progress finish() override {
    while (options_.at_end && on_watermark(context().watermark()) == Progress::More) {}
    return Progress::Done;
  }

  Progress on_processing_time(ProcessingTime now) override {
    if (starts_without_rows()) begin_without_rows();
    expiry_.wake_some(now.ms);
    const Progress progress = expire(kExpiriesInOneStep);
    wake_for_expiry();
    return progress;
  }

  std::size_t places(std::uint32_t /*input*/) override { return table_->groups().slots(); }

  CurrentRow row_at(std::uint32_t /*input*/, std::size_t place) override {
    table_->pack_oldest();
    const auto slot = static_cast<Slot>(place);
    if (!table_->groups().is_live(slot) || !has_emitted(table_->look(slot))) return {};
    const Group group = table_->look(slot);
    std::vector<Vector> results = aggregates_.make_results();
    aggregates_.append_results({&group, 1}, results);
    CurrentRow row{std::string(table_->key(slot).bytes), 1};
    for (const Vector& result : results) pack_value(result, 0, row.packed);
    return row;
  }

 private:
  static constexpr std::size_t kWritten = 0;   // index into GroupHead::times: the processing time of the last row
  static constexpr std::size_t kWithheld = 1;  // index into GroupHead::times: 1 while the group's result has not been emitted, otherwise 0
  static constexpr std::size_t kExpiriesInOneStep = 4096;

  bool starts_without_rows() const { return options_.has_row_for_no_rows && !options_.at_end; }

  bool has_result(Group group) const { return head_of(group).rows > 0 || options_.has_row_for_no_rows; }

  bool has_emitted(Group group) const { return has_result(group) && head_of(group).times[kWithheld] == 0; }

  /// Returns the key of each group of the batch.
  Vectors find_groups(const RowBatch& rows) {
    Vectors key = rows.columns_at(spec_.key.key);
    in_batch_.assign(key, rows.size());
    key = in_batch_.of_firsts(key);
    keys_.assign(key, spec_.key.partitioned_by == spec_.key.key ? key : in_batch_.of_firsts(rows.columns_at(spec_.key.partitioned_by)),
                 in_batch_.size());
    table_->prefetch(keys_.all());
    if (options_.time_to_live) expire(table_->size());
    slots_.clear();
    groups_.clear();
    known_.clear();
    old_rows_.clear();
    for (const RowKey& one : keys_.all()) {
      slots_.push_back(table_->find_or_add(one).first);
      groups_.push_back(table_->edit(slots_.back()));
      old_rows_.push_back(has_emitted(groups_.back()) ? static_cast<std::uint32_t>(known_.size()) : kNoRow);
      if (old_rows_.back() != kNoRow) known_.push_back(groups_.back());
    }
    return key;
  }

  /// A batch builds the lists of its groups once, so it should be in proportion to their length. If there are very many groups, a larger
  /// batch only reaches more of them, and saves work for the longest lists alone.
  std::size_t records_that_amortize_lists() const {
    constexpr std::size_t kElementsPerRecord = 8;               // building this many costs about as much as adding a record
    constexpr std::size_t kFewGroups = kLargestMiniBatch / 16;  // each gets enough rows of a mini-batch to justify a long step
    std::size_t elements = 0;
    std::size_t longest = 0;
    for (const Group group : groups_) {
      const auto length = static_cast<std::size_t>(head_of(group).rows);
      elements += length;
      longest = std::max(longest, length);
    }
    const bool has_few_groups = table_->size() <= kFewGroups && !table_->groups().is_on_disk();
    return (has_few_groups ? elements : longest) / kElementsPerRecord;
  }

  /// `results` holds the old results of known_, if they are needed, followed by the new results of groups_.
  void list_changes(const std::vector<Vector>& results) {
    const auto first_new = static_cast<std::uint32_t>(needs_old_ ? known_.size() : 0);
    for (std::uint32_t group = 0; group < groups_.size(); ++group) {
      const std::uint32_t old_row = old_rows_[group];
      const std::uint32_t new_row = first_new + group;
      const auto is_same = [&](const Vector& result) { return compare(result, old_row, result, new_row) == 0; };
      if (!has_result(groups_[group])) {
        if (old_row != kNoRow) list_change(group, old_row, -1);
      } else if (old_row == kNoRow) {
        list_change(group, new_row, options_.upserts ? kInsertion : Sign{1});
      } else if (repeats_ || !std::ranges::all_of(results, is_same)) {
        if (!options_.upserts) list_change(group, old_row, -1);
        list_change(group, new_row, 1);
      }
    }
  }

  void list_change(std::uint32_t group, std::uint32_t result, Sign sign) {
    sent_keys_.push_back(group);
    sent_results_.push_back(result);
    sent_signs_.push_back(sign);
  }

  /// Erases the groups that have become empty, and records the update time of the others. The time is recorded even without a TTL, in case
  /// one is set later.
  void note_times() {
    const std::int64_t now = context().now().ms;
    for (std::size_t i = 0; i < groups_.size(); ++i) {
      if (!has_result(groups_[i])) {
        expiry_.cancel(slots_[i]);
        table_->erase(slots_[i]);
        continue;
      }
      head_of(groups_[i]).times[kWritten] = now;
      if (options_.time_to_live && old_rows_[i] == kNoRow) expiry_.set(slots_[i], expiry_of(head_of(groups_[i])));
    }
    wake_for_expiry();
  }

  void send(const Vectors& key, const Vectors& results) {
    if (sent_signs_.empty()) return;
    const bool has_negative = std::ranges::find(sent_signs_, Sign{-1}) != sent_signs_.end();
    Vectors columns = !has_negative && sent_keys_.size() == groups_.size() ? key : gather(key, sent_keys_);
    for (const VectorPtr& result : results) {
      columns.push_back(!has_negative && result->size() == sent_results_.size() ? result : gather(*result, sent_results_));
    }
    RowBatchPtr out = make_batch(spec_.output, std::move(columns), sent_signs_.size());
    if (has_negative || (options_.upserts && spec_.input->has_signs())) out->signs = sent_signs_;
    sent_keys_.clear();
    sent_results_.clear();
    sent_signs_.clear();
    context().emit(0, std::move(out));
  }

  void begin_without_rows() {
    keys_.assign({}, {}, 1);
    table_->groups().fetch(keys_[0].hash);
    if (table_->size() > 0 || !context().state().scope().ownership.owns(keys_[0].hash)) return;
    const Slot slot = table_->find_or_add(keys_[0]).first;
    const Group group = table_->edit(slot);
    if (options_.at_end) return withhold(slot, group);
    std::vector<Vector> results = aggregates_.make_results();
    aggregates_.append_results({&group, 1}, results);
    context().emit(0, make_batch(spec_.output, share(std::move(results)), 1));
  }

  void track_withheld(GroupTable::Options& table) {
    // A job in streaming mode would never emit withheld groups. It does not declare this marker, so it refuses a checkpoint that has any.
    const std::string marker = "results withheld in batch mode";
    withheld_marker_ = &context().state().list<std::string>(marker, ChunkKind::Union);
    context().state().mark_optional(marker);
    table.forgetting = [this](Slot slot, const RowKey&, const GroupHead&) { withheld_.cancel(slot); };
    table.restored = [this](Slot slot, const RowKey&, const GroupHead& head) {
      if (head.times[kWithheld] != 0) withheld_.set(slot, 0);
    };
    table.due = [](const GroupHead& head) { return head.times[kWithheld] != 0 ? 0 : RowTable::Due(); };
    table.form = "at the end";
  }

  void withhold(Slot slot, Group group) {
    head_of(group).times[kWithheld] = 1;
    withheld_.set(slot, 0);
  }

  /// Adds a batch without computing new results, and retracts the results that its groups have already emitted.
  void add_withheld(const RowBatch& rows, const Vectors& key) {
    std::vector<Vector> emitted = aggregates_.make_results();
    aggregates_.append_results(known_, emitted);
    adder_.add(rows, 0, in_batch_.numbers(), groups_);
    for (std::uint32_t group = 0; group < groups_.size(); ++group) {
      if (old_rows_[group] != kNoRow) list_change(group, old_rows_[group], -1);
      if (has_result(groups_[group])) withhold(slots_[group], groups_[group]);
      else withheld_.cancel(slots_[group]);
    }
    note_times();
    send(key, share(std::move(emitted)));
  }

  /// Emits one batch of results.
  Progress release_withheld() {
    std::vector<std::string_view> keys;
    groups_.clear();
    table_->pack_oldest();
    withheld_.wake_some(0);
    for (const std::size_t most = context().batch_records(); groups_.size() < most;) {
      const Slot slot = withheld_.take_due(0);
      if (slot == kNoSlot) break;
      groups_.push_back(table_->edit(slot));
      head_of(groups_.back()).times[kWithheld] = 0;
      keys.push_back(table_->key(slot).bytes);
    }
    if (!groups_.empty()) {
      Vectors columns = unpacked_columns(spec_.key_fields(), keys);
      std::vector<Vector> results = aggregates_.make_results();
      aggregates_.append_results(groups_, results);
      for (Vector& result : results) columns.push_back(share(std::move(result)));
      context().emit(0, make_batch(spec_.output, std::move(columns), groups_.size()));
    }
    return withheld_.earliest() ? Progress::More : Progress::Done;
  }

  std::int64_t expiry_of(const GroupHead& head) const { return (ProcessingTime{head.times[kWritten]} + *options_.time_to_live).ms; }

  /// A group's timer is not moved when the group gets rows. It is rescheduled when it fires too early.
  Progress expire(std::size_t budget) {
    const std::int64_t now = context().now().ms;
    for (; budget > 0; --budget) {
      const Slot slot = expiry_.take_due(now);
      if (slot == kNoSlot) return Progress::Done;
      table_->pack_oldest();
      const std::int64_t due = expiry_of(head_of(table_->look(slot)));
      if (due <= now) table_->erase(slot);
      else expiry_.set(slot, due);
    }
    return Progress::More;
  }

  void wake_for_expiry() {
    if (const auto due = expiry_.earliest()) context().wake_at({*due});
  }

  const GroupAggregateSpec options_;
  const AggregateSpec& spec_;
  bool repeats_ = false;    // every group that gets a row is emitted, whether or not its result has changed
  bool needs_old_ = false;  // the results from before a batch are needed
  Aggregates aggregates_;
  RowAdder adder_;
  SlotTimers expiry_;
  SlotTimers withheld_;                                  // in batch mode: the groups whose results are still to be emitted, all due at 0
  std::vector<std::string>* withheld_marker_ = nullptr;  // has one item while there are withheld groups
  std::optional<GroupTable> table_;
  std::size_t wanted_records_ = 0;

  // Scratch space, with one entry per group of the batch.
  BatchGroups in_batch_;
  RowKeys keys_;
  std::vector<Slot> slots_;
  std::vector<Group> groups_;
  RowNumbers old_rows_;       // the group's index in known_, or kNoRow
  std::vector<Group> known_;  // the groups that had a result before the batch

  // One entry per output row.
  RowNumbers sent_keys_;
  RowNumbers sent_results_;
  std::vector<Sign> sent_signs_;
};

}  // namespace

Fields AggregateSpec::key_fields() const { return items_at(input->fields(), key.key); }

bool AggregateSpec::has_lists() const {
  const auto is_list = [](const AggregateCall& call) {
    return call.kind >= AggregateKind::ListAgg && call.kind <= AggregateKind::JsonObject;
  };
  return std::ranges::any_of(calls, is_list);
}

OperatorFactory group_aggregate(GroupAggregateSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<GroupAggregate>(spec); };
}

}  // namespace weir::rows
