#include <weir/rows/view_rows.hpp>

#include <algorithm>
#include <cstring>
#include <deque>
#include <numeric>
#include <unordered_map>
#include <utility>

#include <weir/dataflow/kept_view.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/rows/row_table.hpp>

namespace weir::rows {
namespace {

// A page keeps its task from the stream for about a millisecond.
constexpr std::size_t kPageBytes = 512 << 10;
constexpr Slot kPageSlots = 32'768;

/// The time from one barrier to the next.
struct Epoch {
  CheckpointId checkpoint = 0;  // at which it begins
  std::uint32_t number = 0;
  ProcessingTime held_until = {};
  std::unordered_map<Slot, std::int64_t> counts_before = {};  // of the entries that were there at its beginning and have changed
};

/// An entry stays in its slot for as long as an epoch may show it, so pages go by slots. One that comes and goes within an epoch, as the
/// rows of a busy group do, leaves nothing behind.
class ViewRows final : public ContextOperator, public KeptView {
 public:
  explicit ViewRows(ViewSpec spec) : spec_(std::move(spec)), columns_(packed_columns(spec_.fields)) {
    key_ = {ColumnList(spec_.fields.size()), spec_.dealt_by};
    std::iota(key_.key.begin(), key_.key.end(), 0U);
  }

  bool opens_ahead() const override { return true; }

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    table_ = &RowTable::declare(context.state(), spec_.table, {});
  }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    const RowBatch& rows = rows_of(*batch);
    keys_.assign(rows, key_);
    table_->prefetch(keys_.all());
    for (std::size_t row = 0; row < rows.size(); ++row) {
      if (rows.sign(row) > 0) add(keys_[row]);
      else take_back(keys_[row]);
    }
  }

  void before_snapshot(CheckpointId checkpoint) override {
    if (epoch_ == 0) erase_restored_zeros();
    epochs_.push_back({checkpoint, ++epoch_});
  }

  void on_complete(CheckpointId checkpoint) override {
    complete_ = std::max(complete_, checkpoint);
    while (epochs_.size() > 1 && epochs_.front().checkpoint < complete_ && epochs_.front().held_until <= context().now()) drop_oldest();
  }

  const std::string& view_name() const override { return spec_.name; }
  const std::string& view_columns() const override { return columns_; }

  void hold() override {
    const auto newest = std::ranges::lower_bound(epochs_, complete_, {}, &Epoch::checkpoint);
    if (newest != epochs_.end()) newest->held_until = context().now() + Duration(kLongestQuery);
  }

  std::optional<ViewPage> read(CheckpointId checkpoint, std::uint64_t from) const override {
    const auto epoch = std::ranges::find(epochs_, checkpoint, &Epoch::checkpoint);
    if (epoch == epochs_.end()) return std::nullopt;
    ViewPage page;
    auto slot = static_cast<Slot>(std::min<std::uint64_t>(from, table_->slots()));
    for (const Slot first = slot; slot < table_->slots() && slot - first < kPageSlots && page.rows.size() < kPageBytes; ++slot) {
      const std::int64_t count = table_->is_live(slot) ? count_at(epoch, slot) : 0;
      if (count == 0) continue;
      pack_integer(count, page.rows);
      page.rows += table_->key(slot).bytes;
    }
    page.next = slot < table_->slots() ? slot : 0;
    return page;
  }

 private:
  /// Numbers of epochs; 0 is the time before the first barrier.
  struct History {
    std::uint32_t added = 0;
    std::uint32_t changed = 0;
  };

  History history_of(Slot slot) const { return slot < histories_.size() ? histories_[slot] : History(); }

  std::int64_t count_of(Slot slot) const {
    std::int64_t count = 0;
    std::memcpy(&count, table_->value(slot).data(), sizeof count);
    return count;
  }

  std::int64_t count_at(std::deque<Epoch>::const_iterator epoch, Slot slot) const {
    const History history = history_of(slot);
    if (history.added >= epoch->number) return 0;
    for (; epoch != epochs_.end() && epoch->number <= history.changed; ++epoch) {
      if (const auto found = epoch->counts_before.find(slot); found != epoch->counts_before.end()) return found->second;
    }
    return count_of(slot);
  }

  void add(const RowKey& key) {
    const auto [slot, is_new] = table_->find_or_add(key, sizeof(std::int64_t));
    histories_.resize(table_->slots());
    if (is_new) histories_[slot] = {epoch_, epoch_};
    set_count(slot, count_of(slot) + 1);
  }

  void take_back(const RowKey& key) {
    const Slot slot = table_->find(key);
    if (slot == kNoSlot || count_of(slot) == 0) return;
    histories_.resize(table_->slots());
    if (count_of(slot) == 1 && histories_[slot].added == epoch_) table_->erase(slot);
    else set_count(slot, count_of(slot) - 1);
  }

  void set_count(Slot slot, std::int64_t count) {
    if (std::exchange(histories_[slot].changed, epoch_) != epoch_) epochs_.back().counts_before.emplace(slot, count_of(slot));
    std::memcpy(table_->edit(slot).data(), &count, sizeof count);
  }

  void drop_oldest() {
    const Epoch& oldest = epochs_.front();
    for (const auto& [slot, before] : oldest.counts_before) {
      if (histories_[slot].changed == oldest.number && count_of(slot) == 0) table_->erase(slot);
    }
    epochs_.pop_front();
  }

  void erase_restored_zeros() {
    for (Slot slot = 0; slot < table_->slots(); ++slot) {
      if (table_->is_live(slot) && count_of(slot) == 0) table_->erase(slot);
    }
  }

  const ViewSpec spec_;
  const std::string columns_;
  KeyColumns key_;
  RowKeys keys_;
  RowTable* table_ = nullptr;
  std::vector<History> histories_;  // by slot
  std::deque<Epoch> epochs_;        // from the oldest that may be read to the present one
  std::uint32_t epoch_ = 0;
  CheckpointId complete_ = 0;
};

Fields take_columns(std::string_view& bytes) {
  const auto number = [&] { return static_cast<int>(unpack_integer(bytes)); };
  Fields fields;
  for (int left = number(); left > 0; --left) {
    Field& field = fields.emplace_back();
    const auto size = static_cast<std::size_t>(number());
    field.name = bytes.substr(0, size);
    bytes.remove_prefix(field.name.size());
    field.type = {static_cast<TypeId>(number()), number() != 0, number(), number(), take_columns(bytes)};
  }
  return fields;
}

}  // namespace

OperatorFactory view_rows(ViewSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<ViewRows>(spec); };
}

std::string packed_columns(const Fields& fields) {
  std::string bytes;
  pack_integer(static_cast<Int128>(fields.size()), bytes);
  for (const auto& [name, type] : fields) {
    pack_integer(static_cast<Int128>(name.size()), bytes);
    bytes += name;
    for (const int number : {static_cast<int>(type.id), type.nullable ? 1 : 0, type.precision, type.scale}) pack_integer(number, bytes);
    bytes += packed_columns(type.fields);
  }
  return bytes;
}

Fields unpacked_columns(std::string_view bytes) { return take_columns(bytes); }

}  // namespace weir::rows
