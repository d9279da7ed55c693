// A window that has changed since it last fired is pending, and remembers the result that the next firing must retract:
//
//   a group's key := end key
//   "pending"     := a group's key -> deadline result        the processing time of the firing, in 8 bytes
//   result        := empty | key value*                      packed, after a byte that tells it from no result
#include <weir/rows/firing_aggregate.hpp>

#include <algorithm>
#include <utility>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/batch_groups.hpp>
#include <weir/rows/passed_time.hpp>
#include <weir/rows/slot_timers.hpp>

namespace weir::rows {
namespace {

class FiringAggregate final : public ContextOperator {
 public:
  explicit FiringAggregate(FiringAggregateSpec spec)
      : spec_(std::move(spec)),
        slicer_(spec_.windows),
        aggregates_(spec_.aggregate.calls, spec_.aggregate.input->fields(), spec_.aggregate.signs()),
        adder_(aggregates_, std::nullopt) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    passed_.open(context);
    Fields key = spec_.aggregate.key_fields();
    key.insert(key.begin(), {"end", DataType::of(TypeId::BigInt)});
    table_.emplace(
        context, aggregates_,
        GroupTable::Options{.key = std::move(key),
                            .forgetting = [this](Slot slot, const RowKey&, const GroupHead&) { timers_.cancel(slot); },
                            .restored = [this](Slot slot, const RowKey&, const GroupHead& head) { timers_.set(slot, head.times[kDue]); },
                            .due = [](const GroupHead& head) { return head.times[kDue]; }});
    pending_ = &RowTable::declare(
        context.state(), "pending",
        {.forgetting = [this](const RowTable&, Slot slot) { deadlines_.cancel(slot); },
         .restored = [this](const RowTable& table, Slot slot) { schedule(table, slot); },
         .on_disk = RowTable::OnDisk{.due = [](std::string_view, std::string_view value) { return deadline_in(value); }}});
    timers_.follow(table_->groups());
    deadlines_.follow(*pending_);
    request_wake();
  }
  bool opens_ahead() const override { return true; }
  void catch_up() override {
    table_->catch_up();
    passed_.read();
    request_wake();
  }
  void before_snapshot(CheckpointId checkpoint) override {
    table_->before_snapshot(checkpoint);
    passed_.save();
  }
  std::optional<Duration> lateness_horizon() const override {
    return follows_clock() || spec_.aggregate.input->has_signs() ? std::nullopt : std::optional(Duration::max());
  }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    const RowBatch& rows = rows_of(*batch);
    const Windows& windows = spec_.windows;
    const Vector slices = slicer_.slices_of(rows.columns, rows.size(), now());
    const std::int64_t step = windows.kind == Windows::Kind::Tumble ? windows.size_ms : windows.step_ms;
    for (std::int64_t back = 0; back < windows.size_ms; back += step) {
      Vector ends = slices.copy();
      for (std::int64_t& end : ends.edit<std::int64_t>())
        end = end == kNoTime || windows.last_with(end) - back < end ? kNoTime : windows.last_with(end) - back;
      const VectorPtr shared = share(std::move(ends));
      if (add(rows, shared) > 0 && back == 0) count_late(rows, *shared);
    }
    fire_due(rows.size());
  }

  Progress on_watermark(EventTime time) override {
    return follows_clock() && time != EventTime::max() ? Progress::Done : close_until(slicer_.clock().closed_until(time.ms));
  }

  Progress on_processing_time(ProcessingTime /*now*/) override {
    if (follows_clock() && close_until(slicer_.clock().closed_until(now() - 1)) == Progress::More) return Progress::More;
    deadlines_.wake_some(now());
    fire_due(context().batch_records());
    return Progress::Done;
  }

 private:
  // Indexes into GroupHead::times.
  static constexpr std::size_t kEnd = 0;
  static constexpr std::size_t kDue = 1;  // the window's last millisecond, and afterwards that of its allowed lateness

  static RowTable::Due deadline_in(std::string_view value) {
    const auto deadline = stored_as<std::int64_t>(value.substr(0, sizeof(std::int64_t)), "the state of a window is corrupt");
    return deadline == kNoTime ? RowTable::Due() : deadline;
  }
  void schedule(const RowTable& pending, Slot slot) {
    if (const RowTable::Due deadline = deadline_in(pending.value(slot))) deadlines_.set(slot, *deadline);
  }

  bool follows_clock() const { return spec_.windows.clock == Windows::Clock::Processing; }
  std::int64_t now() { return now_ = std::max(now_, context().now().ms); }
  std::int64_t expiry_of(std::int64_t end) const { return (EventTime{end - 1} + spec_.firing.allowed_lateness).ms; }
  bool has_passed(std::int64_t time, const RowKey& key) const { return !follows_clock() && passed_.has_passed(time, key.hash); }

  /// Adds each row to the window with the given end, if any. Returns how many rows were not added.
  std::size_t add(const RowBatch& rows, const VectorPtr& ends) {
    Vectors key = rows.columns_at(spec_.aggregate.key.key);
    key.insert(key.begin(), ends);
    in_batch_.assign(key, rows.size());
    keys_.assign(in_batch_.of_firsts(key), in_batch_.of_firsts(rows.columns_at(spec_.aggregate.key.partitioned_by)), in_batch_.size());
    table_->prefetch(keys_.all());
    pending_->fetch_all(keys_.all());
    groups_.clear();
    for (std::size_t i = 0; i < keys_.size(); ++i)
      groups_.push_back(edit_window(keys_[i], ends->values<std::int64_t>()[in_batch_.firsts()[i]]));
    return adder_.add(rows, 0, in_batch_.numbers(), groups_);
  }

  void count_late(const RowBatch& rows, const Vector& last_ends) {
    for (std::size_t row = 0; row < rows.size(); ++row) {
      if (groups_[in_batch_.numbers()[row]].cells == nullptr && last_ends.values<std::int64_t>()[row] != kNoTime)
        passed_.count_late(1, slicer_.clock().to_local(rows.column(spec_.windows.time_column).values<std::int64_t>()[row]));
    }
  }

  /// Makes the window pending. Returns a group without cells if it has expired.
  Group edit_window(const RowKey& key, std::int64_t end) {
    if (end == kNoTime || has_passed(expiry_of(end), key)) return {};
    const bool is_late = has_passed(end - 1, key);
    const auto [slot, is_new] = table_->find_or_add(key);
    if (is_new) set_timer(slot, end, is_late ? expiry_of(end) : end - 1);
    if (const auto [entry, is_first] = pending_->find_or_add(key); is_first) {
      const std::optional<Duration> delay = is_late ? spec_.firing.late_delay : spec_.firing.early_delay;
      const std::int64_t deadline = delay ? (ProcessingTime{now_} + *delay).ms : kNoTime;
      pending_->assign(entry, std::string(sizeof deadline, '\0') + result_of(slot));
      pending_->store(entry, deadline);
      schedule(*pending_, entry);
    }
    return table_->edit(slot);
  }

  void set_timer(Slot slot, std::int64_t end, std::int64_t due) {
    head_of(table_->edit(slot)).times = {end, due};
    timers_.set(slot, due);
  }

  std::string result_of(Slot slot) {
    const Group group = table_->look(slot);
    if (head_of(group).rows <= 0) return {};
    std::string_view key = table_->key(slot).bytes;
    unpack_integer(key);
    std::string result = "+" + std::string(key);
    std::vector<Vector> values = aggregates_.make_results();
    aggregates_.append_results({&group, 1}, values);
    for (const Vector& value : values) pack_value(value, 0, result);
    return result;
  }

  void fire(Slot slot, Slot entry) {
    const std::string_view before = pending_->value(entry).substr(sizeof(std::int64_t));
    if (const std::string after = result_of(slot); after != before) {
      if (!spec_.upserts || after.empty()) send(slot, before, -1);
      send(slot, after, spec_.upserts && before.empty() ? kInsertion : Sign{1});
    }
    deadlines_.cancel(entry);
    pending_->erase(entry);
  }

  void fire_due(std::size_t most) {
    for (; most > 0; --most) {
      const Slot entry = deadlines_.take_due(now_);
      if (entry == kNoSlot) break;
      fire(table_->groups().find(pending_->key(entry)), entry);
    }
    flush();
    request_wake();
  }

  Progress close_until(std::int64_t closed) {
    passed_.advance({closed});
    timers_.wake_some(closed);
    for (std::size_t left = context().batch_records(); left > 0; --left) {
      const Slot slot = timers_.take_due(closed);
      if (slot == kNoSlot) break;
      if (const Slot entry = pending_->find(table_->key(slot)); entry != kNoSlot) fire(slot, entry);
      const std::int64_t end = head_of(table_->look(slot)).times[kEnd];
      passed_.sent(std::min(expiry_of(end), closed));
      if (expiry_of(end) > closed) set_timer(slot, end, expiry_of(end));
      else table_->erase(slot);
    }
    flush();
    const std::optional<std::int64_t> next = timers_.earliest();
    return next && *next <= closed ? Progress::More : Progress::Done;
  }

  void request_wake() {
    constexpr std::int64_t kLongestWaitMs = 1000;  // since local time may jump forward
    if (const auto deadline = deadlines_.earliest()) context().wake_at({*deadline});
    if (const auto due = follows_clock() ? timers_.earliest() : std::nullopt) {
      const std::int64_t from = now();
      context().wake_at({from + std::clamp<std::int64_t>(*due - slicer_.clock().closed_until(from - 1), 0, kLongestWaitMs)});
    }
  }

  void send(Slot slot, std::string_view result, Sign sign) {
    if (result.empty()) return;
    sent_rows_.add(result.substr(1));
    sent_ends_.push_back(head_of(table_->look(slot)).times[kEnd]);
    sent_starts_.push_back(spec_.windows.start_of(sent_ends_.back()));
    sent_signs_.push_back(sign);
  }

  void flush() {
    if (sent_signs_.empty()) return;
    const Vectors bounds = slicer_.bounds_of(std::exchange(sent_starts_, {}), std::exchange(sent_ends_, {}));
    const Fields& fields = spec_.aggregate.output->fields();
    Vectors columns = sent_rows_.take(Fields(fields.begin(), fields.end() - std::ssize(bounds)));
    columns.insert(columns.end(), bounds.begin(), bounds.end());
    RowBatchPtr out = make_batch(spec_.aggregate.output, std::move(columns), sent_signs_.size());
    out->signs = std::exchange(sent_signs_, {});
    context().emit(0, std::move(out));
  }

  const FiringAggregateSpec spec_;
  Slicer slicer_;
  Aggregates aggregates_;
  RowAdder adder_;
  PassedTime passed_;     // in local time
  SlotTimers timers_;     // of table_, in local time
  SlotTimers deadlines_;  // of pending_, in processing time
  std::optional<GroupTable> table_;
  RowTable* pending_ = nullptr;
  std::int64_t now_ = 0;

  // Scratch space for one batch.
  BatchGroups in_batch_;
  RowKeys keys_;
  std::vector<Group> groups_;

  // The output buffer.
  CopiedRows sent_rows_;
  std::vector<std::int64_t> sent_starts_;
  std::vector<std::int64_t> sent_ends_;
  std::vector<Sign> sent_signs_;
};

}  // namespace

OperatorFactory firing_aggregate(FiringAggregateSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<FiringAggregate>(spec); };
}

}  // namespace weir::rows
