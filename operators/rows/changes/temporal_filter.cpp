#include <weir/rows/temporal_filter.hpp>

#include <set>
#include <utility>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/evaluator.hpp>
#include <weir/rows/row_table.hpp>
#include <weir/rows/sort_key.hpp>

namespace weir::rows {
namespace {

class TemporalFilter final : public ContextOperator {
 public:
  explicit TemporalFilter(TemporalFilterSpec spec)
      : spec_(std::move(spec)), evaluator_({spec_.bound}), key_{.key = {}, .partitioned_by = spec_.partitioned_by} {
    for (std::uint32_t column = 0; column < spec_.output->fields().size(); ++column) key_.key.push_back(column);
  }

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    evaluator_.open(context);
    table_ = &RowTable::declare(context.state(), spec_.table,
                                {.forgetting = [this](const RowTable& table, Slot slot) { unlist(table, slot); },
                                 .restored = [this](const RowTable& table, Slot slot) { list(table, slot); }});
    catch_up();
  }
  bool opens_ahead() const override { return true; }
  void catch_up() override { context().wake_at(context().now()); }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    const RowBatch& rows = rows_of(*batch);
    read_clock();
    keys_.assign(rows, key_);
    RowNumbers passed;
    for (std::uint32_t row = 0; row < rows.size(); ++row) {
      if (!rows.column(spec_.column).is_null(row) && apply(rows, row)) passed.push_back(row);
    }
    wake_for_tick();
    if (passed.empty()) return;
    RowBatchPtr out = rows.gather(passed);
    out->row_type = spec_.output;
    context().emit(0, std::move(out));
  }

  Progress on_processing_time(ProcessingTime /*now*/) override {
    read_clock();
    if (advance(passing_, Phase::Passing) || advance(waiting_, Phase::Waiting)) return Progress::More;
    wake_for_tick();
    return Progress::Done;
  }

 private:
  /// A row goes through these in order, and may skip any.
  enum class Phase : std::uint8_t { Waiting, Passing, Final };
  using Test = TemporalFilterSpec::Test;
  using Index = std::set<std::pair<std::string, Slot>>;  // by sort key, which is the order in which rows change their phase

  static constexpr Duration kTick{250};              // a fraction of the checkpoint interval of views
  static constexpr std::size_t kRowsPerStep = 4096;  // keeps a call within about a millisecond
  static constexpr std::size_t kFlagAt = sizeof(std::int64_t);
  static constexpr std::size_t kSortKeyAt = kFlagAt + 1;

  bool passes_finally() const { return spec_.test < Test::Equal; }

  void read_clock() {
    bound_.clear();
    append_sort_key(*evaluator_.evaluate({}, 1).front(), 0, bound_);
  }

  Phase phase_of(std::string_view sort_key) const {
    const int order = sort_key.compare(bound_);
    if (order < 0) return Phase::Final;
    if (order > 0) return spec_.test <= Test::Equal ? Phase::Waiting : Phase::Passing;
    if (spec_.test == Test::Less) return Phase::Waiting;
    return spec_.test == Test::LessOrEqual || spec_.test == Test::Greater ? Phase::Final : Phase::Passing;
  }

  static bool is_emitted(const RowTable& table, Slot slot) { return table.value(slot)[kFlagAt] != 0; }
  Index& index_of(const RowTable& table, Slot slot) { return is_emitted(table, slot) ? passing_ : waiting_; }
  void list(const RowTable& table, Slot slot) { index_of(table, slot).emplace(table.value(slot).substr(kSortKeyAt), slot); }
  void unlist(const RowTable& table, Slot slot) { index_of(table, slot).erase({std::string(table.value(slot).substr(kSortKeyAt)), slot}); }

  std::int64_t count_at(Slot slot) const {
    return stored_as<std::int64_t>(table_->value(slot).substr(0, kFlagAt), "the state of a temporal filter is corrupt");
  }

  /// Returns whether the change is forwarded. A row that is retracted without being stored has reached its final phase.
  bool apply(const RowBatch& rows, std::uint32_t row) {
    Slot slot = table_->find(keys_[row]);
    if (slot == kNoSlot) {
      std::string value(kSortKeyAt, '\0');
      append_sort_key(rows.column(spec_.column), row, value);
      const Phase phase = phase_of(std::string_view(value).substr(kSortKeyAt));
      if (rows.sign(row) < 0 || phase == Phase::Final) return passes_finally();
      value[kFlagAt] = phase == Phase::Passing ? 1 : 0;
      slot = table_->find_or_add(keys_[row]).first;
      table_->assign(slot, value);
      list(*table_, slot);
    }
    const bool is_forwarded = is_emitted(*table_, slot);
    const std::int64_t count = count_at(slot) + (rows.sign(row) < 0 ? -1 : 1);
    if (count == 0) {
      unlist(*table_, slot);
      table_->erase(slot);
    } else {
      table_->store(slot, count);
    }
    return is_forwarded;
  }

  /// Handles some of the rows that have left the phase of their index. Returns false if there are none.
  bool advance(Index& index, Phase listed) {
    CopiedRows changed;
    std::size_t steps = 0;
    for (; steps < kRowsPerStep && changed.size() < kRowsPerStep && !index.empty(); ++steps) {
      const Slot slot = index.begin()->second;
      const Phase phase = phase_of(index.begin()->first);
      if (phase <= listed) break;
      index.erase(index.begin());
      const bool passes = phase == Phase::Passing || passes_finally();
      for (std::int64_t copies = passes != (listed == Phase::Passing) ? count_at(slot) : 0; copies > 0; --copies)
        changed.add(table_->key(slot).bytes);
      if (phase == Phase::Final) {
        table_->erase(slot);
      } else {
        table_->edit(slot)[kFlagAt] = 1;
        list(*table_, slot);
      }
    }
    if (const std::size_t size = changed.size(); size > 0) {
      RowBatchPtr out = make_batch(spec_.output, changed.take(spec_.output->fields()), size);
      if (listed == Phase::Passing) out->signs.assign(size, Sign{-1});
      context().emit(0, std::move(out));
    }
    return steps > 0;
  }

  void wake_for_tick() {
    if (table_->size() > 0) context().wake_at(context().now() + kTick);
  }

  const TemporalFilterSpec spec_;
  Evaluator evaluator_;
  KeyColumns key_;
  RowKeys keys_;
  RowTable* table_ = nullptr;
  Index waiting_;
  Index passing_;
  std::string bound_;  // as a sort key
};

}  // namespace

OperatorFactory temporal_filter(TemporalFilterSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<TemporalFilter>(spec); };
}

}  // namespace weir::rows
