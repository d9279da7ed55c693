//   "rows"      := key -> (size updating row)*     oldest first, and empty for append-only input; `size` has 4 bytes, and the byte
//                                                  `updating` is 1 between a row's UPDATE_BEFORE and its UPDATE_AFTER
//   "conflicts" := key ->                          for DO ERROR, the keys that have several rows
#include <weir/rows/key_conflicts.hpp>

#include <utility>

#include <weir/base/mapped.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/rows/change_codes.hpp>
#include <weir/rows/expiring_table.hpp>
#include <weir/rows/shown_row.hpp>

namespace weir::rows {
namespace {

/// One of the rows of a key, as a view into its entry.
struct RivalRow {
  static constexpr std::size_t kFlagAt = sizeof(std::uint32_t);
  static constexpr std::size_t kRowAt = kFlagAt + 1;

  static RivalRow at(std::string_view entry, std::size_t begin) {
    const auto size = stored_as<std::uint32_t>(entry.substr(begin, kFlagAt), "the state of ON CONFLICT is corrupt");
    return {begin, begin + kRowAt + size, entry[begin + kFlagAt] != 0, entry.substr(begin + kRowAt, size)};
  }
  static std::string encode(std::string_view row) {
    const auto size = static_cast<std::uint32_t>(row.size());
    return std::string(reinterpret_cast<const char*>(&size), sizeof size).append(1, '\0').append(row);
  }
  /// Returns the row that a change refers to, or else an empty range at the end of the entry.
  static RivalRow changed_by(std::string_view entry, std::string_view kind, std::string_view row) {
    for (std::size_t begin = 0; kind != kInsertKind && begin < entry.size();) {
      const RivalRow rival = at(entry, begin);
      if (kind == kUpdateAfterKind ? rival.is_updating : !rival.is_updating && rival.row == row) return rival;
      begin = rival.end;
    }
    return {entry.size(), entry.size()};
  }

  std::size_t begin = 0;
  std::size_t end = 0;
  bool is_updating = false;
  std::string_view row = {};
};

class KeyConflicts final : public ContextOperator {
 public:
  explicit KeyConflicts(KeyConflictSpec spec) : spec_(std::move(spec)) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    table_.emplace(context, "rows", spec_.time_to_live);
    if (!spec_.fails || !spec_.output->has_signs()) return;
    conflicts_ = &RowTable::declare(context.state(), "conflicts",
                                    {.forgetting = [this](const RowTable&, Slot slot) { deadlines_.cancel(slot); },
                                     .restored = [this](const RowTable&, Slot slot) { deadlines_.set(slot, ticks_ + kGraceTicks); }});
    context.wake_at(context.now());
  }
  bool opens_ahead() const override { return true; }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    const RowBatch& rows = rows_of(*batch);
    keys_.assign(rows, spec_.key);
    table_->fetch(keys_.all());
    entries().prefetch(keys_.all());
    RowBatchPtr out = spec_.output->has_signs() ? apply_changes(rows) : first_rows(rows);
    out->row_type = spec_.output;
    context().emit(0, std::move(out));
  }

  Progress on_processing_time(ProcessingTime now) override {
    table_->expire(now);
    if (conflicts_ == nullptr || spec_.bounded) return Progress::Done;
    if (now >= next_tick_ || now + kTick < next_tick_) {  // the wall clock, which the TTL needs, may have been set back
      next_tick_ = now + kTick;
      check_conflicts(++ticks_);
    }
    context().wake_at(next_tick_);
    return Progress::Done;
  }

  Progress finish() override {
    if (context().watermark() == EventTime::max()) check_conflicts(ticks_ + kGraceTicks);
    return Progress::Done;
  }

 private:
  // The age of a conflict is counted in ticks, so that it does not grow while the task is blocked.
  static constexpr Duration kTick{1000};
  static constexpr std::int64_t kGraceTicks = 10;  // far longer than a retraction normally is in flight

  RowTable& entries() { return table_->entries(); }

  RowBatchPtr first_rows(const RowBatch& rows) {
    RowNumbers firsts;
    for (std::uint32_t row = 0; row < rows.size(); ++row) {
      const auto [slot, is_new] = entries().find_or_add(keys_[row]);
      table_->prolong(slot);
      if (is_new) firsts.push_back(row);
      else if (spec_.fails) fail(keys_[row].bytes);
    }
    return rows.gather(firsts);
  }

  RowBatchPtr apply_changes(const RowBatch& rows) {
    packed_.assign(Vectors(rows.columns.begin(), rows.columns.end() - 1), rows.size());
    for (std::size_t row = 0; row < rows.size(); ++row) {
      const Slot slot = entries().find_or_add(keys_[row]).first;
      const std::string before(oldest_row(slot));
      apply(slot, rows.columns.back()->values<Text>()[row].view(), packed_[row]);
      const std::string_view after = oldest_row(slot);
      if (after != before && (!spec_.upserts || after.empty())) send(before, -1);
      if (after != before) send(after, spec_.upserts && before.empty() ? kInsertion : Sign{1});
      if (conflicts_ != nullptr) track_conflict(slot);
      if (after.empty()) table_->erase(slot);
      else table_->prolong(slot);
    }
    RowBatchPtr out = make_batch(spec_.output, sent_rows_.take(spec_.output->fields()), sent_signs_.size());
    out->signs = std::exchange(sent_signs_, {});
    return out;
  }

  void apply(Slot slot, std::string_view kind, std::string_view row) {
    const std::string_view entry = entries().value(slot);
    const RivalRow old = RivalRow::changed_by(entry, kind, row);
    if (kind == kUpdateBeforeKind) {
      if (old.begin < old.end) entries().edit(slot)[old.begin + RivalRow::kFlagAt] = 1;
      return;
    }
    const std::string tail = (kind == kDeleteKind ? std::string() : RivalRow::encode(row)).append(entry.substr(old.end));
    tail.copy(entries().resize(slot, old.begin + tail.size()).data() + old.begin, tail.size());
  }

  /// Empty if the key has no row.
  std::string_view oldest_row(Slot slot) {
    const std::string_view entry = entries().value(slot);
    return entry.empty() ? entry : RivalRow::at(entry, 0).row;
  }
  bool has_conflict(Slot slot) { return slot != kNoSlot && RivalRow::kRowAt + oldest_row(slot).size() < entries().value(slot).size(); }

  void send(std::string_view row, Sign sign) {
    if (row.empty()) return;
    sent_rows_.add(row);
    sent_signs_.push_back(sign);
  }

  void track_conflict(Slot slot) {
    const RowKey key = entries().key(slot);
    if (has_conflict(slot)) {
      if (const auto [conflict, is_new] = conflicts_->find_or_add(key); is_new) deadlines_.set(conflict, ticks_ + kGraceTicks);
    } else if (const Slot resolved = conflicts_->find(key); resolved != kNoSlot) {
      deadlines_.cancel(resolved);
      conflicts_->erase(resolved);
    }
  }

  void check_conflicts(std::int64_t until_tick) {
    for (Slot due = deadlines_.take_due(until_tick); due != kNoSlot; due = deadlines_.take_due(until_tick)) {
      if (has_conflict(entries().find(conflicts_->key(due)))) fail(conflicts_->key(due).bytes);
      conflicts_->erase(due);  // the key has expired
    }
  }

  [[noreturn]] void fail(std::string_view key) const {
    const Fields fields = items_at(spec_.output->fields(), spec_.key.key);
    throw PermanentFailure("a row violates the primary key of " + spec_.table +
                           ": another row has the same key; correct the query, or use ON CONFLICT DO NOTHING or DO DEDUPLICATE" +
                           shown_row(fields, columns_of_packed(fields, {&key, 1}), 0));
  }

  const KeyConflictSpec spec_;
  std::optional<ExpiringTable> table_;
  RowTable* conflicts_ = nullptr;
  SlotTimers deadlines_;  // of conflicts_, in ticks
  std::int64_t ticks_ = 0;
  ProcessingTime next_tick_;
  RowKeys keys_;
  PackedRows packed_;
  CopiedRows sent_rows_;
  std::vector<Sign> sent_signs_;
};

}  // namespace

OperatorFactory resolve_key_conflicts(KeyConflictSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<KeyConflicts>(spec); };
}

}  // namespace weir::rows
