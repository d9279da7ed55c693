#include <weir/rows/newest_rows.hpp>

#include <algorithm>
#include <cstring>
#include <iterator>
#include <numeric>
#include <utility>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/current_rows.hpp>
#include <weir/rows/expiring_table.hpp>
#include <weir/rows/packed_emitter.hpp>

namespace weir::rows {
namespace {

/// Returns the count with which a stored value begins.
std::int64_t count_in(std::string_view value) {
  std::int64_t count = 0;
  std::memcpy(&count, value.data(), sizeof count);
  return count;
}

/// The base of these operators: packs the rows and keys of each batch, and owns the table.
class KeyedRows : public ContextOperator {
 public:
  KeyedRows(RowTypePtr type, KeyColumns key, std::optional<Duration> time_to_live = {})
      : type_(std::move(type)), key_(std::move(key)), time_to_live_(time_to_live) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    table_.emplace(context, "rows", time_to_live_, on_disk());
  }
  bool opens_ahead() const override { return true; }

  Progress on_processing_time(ProcessingTime now) override {
    table_->expire(now);
    return Progress::Done;
  }

  void process(BatchPtr batch, std::uint32_t) final {
    const RowBatch& rows = rows_of(*batch);
    keys_.assign(rows, key_);
    packed_.assign(rows.columns, rows.size());
    if (time_to_live_) table_->expire(context().now());
    table_->fetch(keys_.all());
    table().prefetch(keys_.all());
    input_ = &rows;
    for (row_ = 0; row_ < rows.size(); ++row_) {
      time_ = rows.times[row_];
      if (rows.sign(row_) > 0) add(keys_[row_], packed_[row_]);
      else retract(keys_[row_], packed_[row_]);
    }
    if (time_to_live_) renew_keys(context().now());
    flush();
    input_ = nullptr;
  }

 protected:
  virtual void add(const RowKey& key, std::string_view row) = 0;
  virtual void retract(const RowKey& key, std::string_view row) = 0;

  virtual RowTable::OnDisk on_disk() const { return {}; }

  RowTable& table() { return table_->entries(); }
  void erase(Slot slot) { table_->erase(slot); }
  bool keys_expire() const { return table_->expires(); }
  /// Whether the next input row adds a row with the current key, as in an update.
  bool is_added_next() const {
    return row_ + 1 < input_->size() && input_->sign(row_ + 1) > 0 && keys_[row_ + 1].bytes == keys_[row_].bytes;
  }
  /// Emits the current input row. If a batch consists of exactly the input's rows, it shares their columns.
  void forward(Sign sign) {
    if (forwarded_ != row_ || pending_.size() > 0) return send(packed_[row_], sign);
    ++forwarded_;
    signs_.push_back(sign);
    times_.push_back(time_);
  }
  void send(std::string_view row, Sign sign) {
    copy_forwarded();
    pending_.add(row);
    signs_.push_back(sign);
    times_.push_back(time_);
  }
  bool has_batch() { return pending_.size() >= context().batch_records() || pending_.bytes() >= kStepBytes; }
  void flush() {
    if (times_.empty()) return;
    RowBatchPtr batch = make_batch(type_, take_columns(), times_.size());
    if (type_->has_signs()) batch->signs = std::move(signs_);
    signs_.clear();
    batch->times = std::exchange(times_, {});
    context().emit(0, std::move(batch));
  }

 private:
  void copy_forwarded() {
    for (std::size_t row = 0; row < forwarded_; ++row) pending_.add(packed_[row]);
    forwarded_ = 0;
  }
  Vectors take_columns() {
    if (input_ != nullptr && forwarded_ == input_->size()) {
      forwarded_ = 0;
      return input_->columns;
    }
    copy_forwarded();
    return std::exchange(pending_, {}).take(type_->fields());
  }

  void renew_keys(ProcessingTime now) {
    for (const RowKey& key : keys_.all()) {
      if (const Slot slot = table().find(key); slot != kNoSlot) table_->prolong(slot, now);
    }
  }

  RowTypePtr type_;
  KeyColumns key_;
  std::optional<Duration> time_to_live_;
  std::optional<ExpiringTable> table_;
  RowKeys keys_;
  PackedRows packed_;
  const RowBatch* input_ = nullptr;  // during process()
  std::size_t row_ = 0;

  // The next output batch is either the first `forwarded_` rows of the input, or `pending_`.
  std::size_t forwarded_ = 0;
  CopiedRows pending_;
  std::vector<Sign> signs_;
  std::vector<EventTime> times_;
  EventTime time_ = EventTime::min();  // the event time of the last row
};

///   entry := key -> row
class ChangesOfUpserts final : public KeyedRows, public CurrentRows {
 public:
  using KeyedRows::KeyedRows;

  std::size_t places(std::uint32_t /*input*/) override { return table().slots(); }
  CurrentRow row_at(std::uint32_t /*input*/, std::size_t place) override {
    const auto slot = static_cast<Slot>(place);
    return table().is_live(slot) ? CurrentRow{std::string(table().value(slot)), 1} : CurrentRow();
  }

 private:
  void add(const RowKey& key, std::string_view row) override {
    const auto [slot, is_new] = table().find_or_add(key, row.size());
    if (!is_new && table().value(slot) == row && !keys_expire()) return;
    if (!is_new) send(table().value(slot), -1);
    table().assign(slot, row);
    forward(1);
  }
  void retract(const RowKey& key, std::string_view) override {
    const Slot slot = table().find(key);
    if (slot == kNoSlot) return;
    send(table().value(slot), -1);
    erase(slot);
  }
};

/// A key usually has one row, and briefly two during an update.
///
///   entry := key -> (row, its size in 4 bytes)*       the newest last
class UpsertsOfChanges final : public KeyedRows {
 public:
  using KeyedRows::KeyedRows;

 private:
  using Size = std::uint32_t;

  static std::string_view last_of(std::string_view rows) {
    Size size = 0;
    std::memcpy(&size, rows.data() + rows.size() - sizeof size, sizeof size);
    return rows.substr(rows.size() - sizeof size - size, size);
  }

  void add(const RowKey& key, std::string_view row) override {
    const auto [slot, is_new] = table().find_or_add(key, row.size() + sizeof(Size));
    const std::size_t before = is_new ? 0 : table().value(slot).size();
    const auto size = static_cast<Size>(row.size());
    char* const to = table().resize(slot, before + size + sizeof size).data() + before;
    std::memcpy(to + row.copy(to, size), &size, sizeof size);
    forward(before == 0 ? kInsertion : Sign{1});
  }
  /// Among equal rows the oldest is removed, as in Flink.
  void retract(const RowKey& key, std::string_view row) override {
    const Slot slot = table().find(key);
    if (slot == kNoSlot) return;
    const std::string_view all = table().value(slot);
    std::size_t begin = std::string_view::npos;
    for (std::string_view rest = all; !rest.empty();) {
      const std::string_view last = last_of(rest);
      rest.remove_suffix(last.size() + sizeof(Size));
      if (last == row) begin = rest.size();
    }
    if (begin == std::string_view::npos) return;
    const std::size_t end = begin + row.size() + sizeof(Size);
    if (end - begin == all.size()) {
      forward(-1);
      if (!is_added_next()) return erase(slot);
    } else if (end == all.size()) {
      send(last_of(all.substr(0, begin)), 1);
    }
    const std::span<char> bytes = table().edit(slot);
    std::memmove(bytes.data() + begin, bytes.data() + end, bytes.size() - end);
    table().resize(slot, bytes.size() - (end - begin));
  }
};

/// A stack for each key.
///
///   "rows":     key -> the number of earlier rows in 8 bytes, the newest row
///   "earlier":  (number from 0, key) -> row
class RowsAsTheyCame final : public KeyedRows {
 public:
  RowsAsTheyCame(RowTypePtr type, KeyColumns key, UnknownRetractions unknown)
      : KeyedRows(std::move(type), std::move(key)), unknown_(unknown) {}

  void open(OperatorContext& context) override {
    KeyedRows::open(context);
    earlier_ = &RowTable::declare(context.state(), "earlier", {.on_disk = RowTable::OnDisk()});
  }

 private:
  using Count = std::int64_t;

  Count earlier_count(Slot slot) { return count_in(table().value(slot)); }
  std::string_view newest(Slot slot) { return table().value(slot).substr(sizeof(Count)); }
  void set_newest(Slot slot, Count earlier, std::string_view row) {
    char* const to = table().resize(slot, sizeof earlier + row.size()).data();
    std::memcpy(to, &earlier, sizeof earlier);
    row.copy(to + sizeof earlier, row.size());
  }
  RowKey numbered(Count number, const RowKey& key) {
    numbered_.clear();
    pack_integer(number, numbered_);
    return key_in(key.hash, numbered_ += key.bytes);
  }

  void add(const RowKey& key, std::string_view row) override {
    const auto [slot, is_new] = table().find_or_add(key, sizeof(Count) + row.size());
    const Count earlier = is_new ? 0 : earlier_count(slot) + 1;
    if (!is_new) earlier_->assign(earlier_->find_or_add(numbered(earlier - 1, key)).first, newest(slot));
    set_newest(slot, earlier, row);
    forward(1);
  }
  void retract(const RowKey& key, std::string_view) override {
    const Slot slot = table().find(key);
    if (slot == kNoSlot && unknown_ == UnknownRetractions::Forward) forward(-1);
    if (slot == kNoSlot) return;
    send(newest(slot), -1);
    const Count earlier = earlier_count(slot);
    if (earlier == 0) return erase(slot);
    const Slot before = earlier_->find(numbered(earlier - 1, key));
    set_newest(slot, earlier - 1, earlier_->value(before));
    earlier_->erase(before);
  }

  const UnknownRetractions unknown_;
  RowTable* earlier_ = nullptr;
  std::string numbered_;
};

/// entry := row -> its count, in 8 bytes
class FinalRows final : public KeyedRows {
 public:
  using KeyedRows::KeyedRows;

  /// Each call emits one batch, even if the output is full: when chained after another operator, it is called again immediately.
  Progress on_watermark(EventTime time) override {
    if (time != EventTime::max()) return Progress::Done;
    Slot slot = next();
    for (; slot != kNoSlot && !has_batch(); slot = next()) {
      send(table().key(slot).bytes, 1);
      count(slot, -1);
    }
    flush();
    if (slot != kNoSlot) return Progress::More;
    next_ = 0;
    return Progress::Done;
  }
  /// Upstream operators may emit more rows while event time ends for them.
  Progress finish() override {
    while (on_watermark(context().watermark()) == Progress::More) {}
    return Progress::Done;
  }

 private:
  RowTable::OnDisk on_disk() const override {
    return {.due = [](std::string_view, std::string_view value) { return count_in(value) > 0 ? 0 : RowTable::Due(); }};
  }

  Slot next() {
    while (next_ < table().slots() && (!table().is_live(next_) || count_of(next_) < 0)) ++next_;
    return next_ < table().slots() ? next_ : next_on_disk();
  }
  Slot next_on_disk() {
    while (!woken_.empty() || table().is_due_on_disk(DueLane::First, 0)) {
      if (woken_.empty()) std::ranges::copy(table().wake(DueLane::First, 0), std::back_inserter(woken_));
      for (; !woken_.empty(); woken_.pop_back()) {
        const std::vector<Slot>& slots = table().slots_in(woken_.back());
        const auto found = std::ranges::find_if(slots, [this](Slot slot) { return count_of(slot) > 0; });
        if (found != slots.end()) return *found;
      }
    }
    return kNoSlot;
  }

  std::int64_t count_of(Slot slot) { return count_in(table().value(slot)); }
  void count(Slot slot, std::int64_t more) {
    const std::int64_t sum = count_of(slot) + more;
    if (sum == 0) erase(slot);
    else table().store(slot, sum);
  }
  void add(const RowKey& key, std::string_view) override { count(table().find_or_add(key, sizeof(std::int64_t)).first, 1); }
  void retract(const RowKey& key, std::string_view) override { count(table().find_or_add(key, sizeof(std::int64_t)).first, -1); }

  Slot next_ = 0;  // the next slot to emit
  std::vector<PageId> woken_;
};

}  // namespace

OperatorFactory changes_of_upserts(RowTypePtr type, KeyColumns key, std::optional<Duration> time_to_live) {
  return
      [type = std::move(type), key = std::move(key), time_to_live] { return std::make_unique<ChangesOfUpserts>(type, key, time_to_live); };
}

OperatorFactory upserts_of_changes(RowTypePtr type, KeyColumns key, std::optional<Duration> time_to_live) {
  return
      [type = std::move(type), key = std::move(key), time_to_live] { return std::make_unique<UpsertsOfChanges>(type, key, time_to_live); };
}

OperatorFactory rows_as_they_came(RowTypePtr type, KeyColumns key, UnknownRetractions unknown) {
  return [type = std::move(type), key = std::move(key), unknown] { return std::make_unique<RowsAsTheyCame>(type, key, unknown); };
}

OperatorFactory final_rows(RowTypePtr type, ColumnList partitioned_by) {
  KeyColumns key{ColumnList(type->fields().size()), std::move(partitioned_by)};
  std::iota(key.key.begin(), key.key.end(), 0);
  return [type = std::move(type), key = std::move(key)] { return std::make_unique<FinalRows>(type, key); };
}

}  // namespace weir::rows
