#include <weir/rows/set_operation.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <memory>
#include <utility>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/packed_emitter.hpp>
#include <weir/rows/slot_timers.hpp>
#include <weir/rows/stored_deadlines.hpp>
#include <weir/rows/withheld_rows.hpp>

namespace weir::rows {
namespace {

class SetOperator final : public ContextOperator {
 public:
  explicit SetOperator(SetOperationSpec spec) : spec_(std::move(spec)) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    declare_entry_deadlines(context, "counts", spec_.time_to_live, offsetof(Counts, until));
    table_ = &RowTable::declare(context.state(), "counts",
                                {.inline_bytes = 2 * sizeof(Counts),
                                 .forgetting = [this](const RowTable&, Slot slot) { cancel_end(slot); },
                                 .restored = [this](const RowTable& table, Slot slot) { set_end(slot, read(table, slot).until); },
                                 .on_disk = on_disk()});
    ends_.follow(*table_);
    const bool subtracts = spec_.operation == SetOperation::Except || spec_.operation == SetOperation::ExceptAll;
    if (spec_.at_end && subtracts) withheld_.emplace(context.state(), "withheld results");
    released_.open(context, spec_.output);
    wake_for_ends();
  }
  bool opens_ahead() const override { return true; }
  void catch_up() override { wake_for_ends(); }

  void process(BatchPtr batch, std::uint32_t input) override {
    const RowBatch& in = rows_of(*batch);
    const ProcessingTime now = context().now();
    const ProcessingTime until = now + spec_.time_to_live.value_or(kEndlessLife);
    keys_.assign(in, spec_.key);
    table_->prefetch(keys_.all());
    expire(now);
    RowNumbers changed;
    std::vector<Sign> signs;
    for (std::uint32_t row = 0; row < in.size(); ++row) {
      const Sign sign = count(keys_[row], input, in.sign(row), until);
      if (sign == 0 || (withheld_ && withheld_->withhold({keys_[row].hash, {}}, keys_[row].bytes, sign))) continue;
      changed.push_back(row);
      signs.push_back(sign);
    }
    RowBatchPtr out = make_batch(spec_.output, gather(in.columns, changed), changed.size());
    if (spec_.output->has_signs()) out->signs = std::move(signs);
    context().emit(0, std::move(out));
  }

  Progress on_watermark(EventTime time) override {
    if (!withheld_ || time != EventTime::max()) return Progress::Done;
    return withheld_->release(context().batch_records(), [this](std::span<const std::string_view> rows) {
      for (const std::string_view row : rows) released_.add(1, row);
      released_.flush();
    });
  }
  /// More rows can follow the end of event time if a resumed source has new input.
  Progress finish() override {
    while (on_watermark(context().watermark()) == Progress::More) {}
    return Progress::Done;
  }

  Progress on_processing_time(ProcessingTime now) override {
    ends_.wake_some(now.ms);
    expire(now);
    wake_for_ends();
    return Progress::Done;
  }

 private:
  struct Counts {
    std::array<std::int64_t, 2> of_input = {};
    std::int64_t until = 0;
  };

  RowTable::OnDisk on_disk() const {
    if (!spec_.time_to_live) return {};
    return {.due = [](std::string_view, std::string_view value) { return read(value).until; }};
  }

  void expire(ProcessingTime now) {
    for (Slot slot = ends_.take_due(now.ms); slot != kNoSlot; slot = ends_.take_due(now.ms)) table_->erase(slot);
  }

  void wake_for_ends() {
    if (const auto next = ends_.earliest()) context().wake_at({*next});
  }

  static Counts read(const RowTable& table, Slot slot) { return read(table.value(slot)); }

  static Counts read(std::string_view bytes) { return stored_as<Counts>(bytes, "a row in the state of INTERSECT or EXCEPT is corrupt"); }

  std::int64_t results_of(const Counts& counts) const {
    const auto [left, right] = counts.of_input;
    switch (spec_.operation) {
      case SetOperation::Intersect: return left > 0 && right > 0 ? 1 : 0;
      case SetOperation::IntersectAll: return std::min(left, right);
      case SetOperation::Except: return left > 0 && right == 0 ? 1 : 0;
      case SetOperation::ExceptAll: break;
    }
    return std::max<std::int64_t>(0, left - right);
  }

  /// Updates a row's count, and returns the change of its multiplicity in the result.
  Sign count(const RowKey& key, std::uint32_t input, Sign sign, ProcessingTime until) {
    const Slot slot = table_->find_or_add(key, sizeof(Counts)).first;
    const Counts before = read(*table_, slot);
    Counts counts{before.of_input, until.ms};
    counts.of_input[input] = std::max<std::int64_t>(0, counts.of_input[input] + sign);
    if (counts.of_input[0] == 0 && counts.of_input[1] == 0) {
      cancel_end(slot);
      table_->erase(slot);
    } else {
      table_->store(slot, counts);
      set_end(slot, counts.until);
    }
    return static_cast<Sign>(results_of(counts) - results_of(before));
  }

  void set_end(Slot slot, std::int64_t until) {
    if (!spec_.time_to_live) return;
    ends_.set(slot, until);
    context().wake_at({until});
  }
  void cancel_end(Slot slot) {
    if (spec_.time_to_live) ends_.cancel(slot);
  }

  SetOperationSpec spec_;
  RowTable* table_ = nullptr;
  SlotTimers ends_;
  RowKeys keys_;
  std::optional<WithheldRows> withheld_;
  PackedEmitter released_;
};

}  // namespace

OperatorFactory set_operation(SetOperationSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<SetOperator>(spec); };
}

}  // namespace weir::rows
