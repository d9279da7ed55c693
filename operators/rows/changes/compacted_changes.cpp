// Equal rows are numbered, so that each keeps its own position in the arrival order.
//
//   "copies":    row -> the number of the oldest copy, and the number that the next one gets      int64 each
//   "rows":      (number of the copy, row) -> its arrival                                         int64
//   "arrivals":  for each task, the last arrival
#include <weir/rows/compacted_changes.hpp>

#include <algorithm>
#include <limits>
#include <numeric>
#include <utility>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/packed_emitter.hpp>
#include <weir/rows/slot_timers.hpp>

namespace weir::rows {
namespace {

class CompactedChanges final : public ContextOperator {
 public:
  CompactedChanges(RowTypePtr type, KeyColumns key) : type_(std::move(type)), key_(std::move(key)) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    out_.open(context, type_);
    OperatorState& state = context.state();
    copies_ = &RowTable::declare(state, "copies", {.on_disk = RowTable::OnDisk()});
    rows_ = &RowTable::declare(
        state, "rows",
        {.forgetting = [this](const RowTable&, Slot slot) { order_.cancel(slot); },
         .restored = [this](const RowTable& table, Slot slot) { order_.set(slot, read<std::int64_t>(table.value(slot))); },
         .on_disk = RowTable::OnDisk{.due = [](std::string_view, std::string_view value) { return read<std::int64_t>(value); }}});
    order_.follow(*rows_);
    stored_arrivals_ = &state.list<std::int64_t>("arrivals", ChunkKind::Union);
    catch_up();
  }
  bool opens_ahead() const override { return true; }
  void catch_up() override {
    for (const std::int64_t arrival : *stored_arrivals_) arrival_ = std::max(arrival_, arrival);
  }
  void before_snapshot(CheckpointId) override { stored_arrivals_->assign(1, arrival_); }

  void process(BatchPtr batch, std::uint32_t) override {
    const RowBatch& in = rows_of(*batch);
    keys_.assign(in, key_);
    copies_->prefetch(keys_.all());
    for (std::size_t row = 0; row < in.size(); ++row) {
      if (in.sign(row) > 0) add(keys_[row]);
      else if (!remove_oldest(keys_[row])) out_.add(-1, keys_[row].bytes);
    }
    out_.flush();
  }

  Progress on_watermark(EventTime time) override {
    constexpr std::int64_t kAnyArrival = std::numeric_limits<std::int64_t>::max();
    if (time != EventTime::max()) return Progress::Done;
    std::string row;
    for (std::size_t rows = context().batch_records(), bytes = 0; rows > 0 && bytes < kStepBytes; --rows, bytes += row.size()) {
      if (order_.wake_some(kAnyArrival)) continue;
      const Slot slot = order_.take_due(kAnyArrival);
      if (slot == kNoSlot) break;
      RowKey copy = rows_->key(slot);
      unpack_integer(copy.bytes);
      row = copy.bytes;
      remove_oldest(key_in(copy.hash, row));
      out_.add_copy(1, row);
    }
    out_.flush();
    return order_.earliest() ? Progress::More : Progress::Done;
  }
  /// More rows can follow the end of event time if a resumed source has new input.
  Progress finish() override {
    while (on_watermark(context().watermark()) == Progress::More) {}
    return Progress::Done;
  }

 private:
  struct Copies {
    std::int64_t oldest = 0;
    std::int64_t next = 0;
  };

  template <class T>
  static T read(std::string_view bytes) {
    return stored_as<T>(bytes, "a row in the state of a changelog is corrupt");
  }

  RowKey key_of_copy(std::int64_t number, const RowKey& row) {
    numbered_.clear();
    pack_integer(number, numbered_);
    return key_in(row.hash, numbered_ += row.bytes);
  }

  void add(const RowKey& row) {
    const Slot counted = copies_->find_or_add(row, sizeof(Copies)).first;
    auto copies = read<Copies>(copies_->value(counted));
    const Slot slot = rows_->find_or_add(key_of_copy(copies.next++, row), sizeof arrival_).first;
    copies_->store(counted, copies);
    rows_->store(slot, ++arrival_);
    order_.set(slot, arrival_);
  }

  /// Returns false if there is no such row.
  bool remove_oldest(const RowKey& row) {
    const Slot counted = copies_->find(row);
    if (counted == kNoSlot) return false;
    auto copies = read<Copies>(copies_->value(counted));
    const Slot slot = rows_->find(key_of_copy(copies.oldest++, row));
    WEIR_CHECK(slot != kNoSlot, "a row of a changelog is counted but not stored");
    order_.cancel(slot);
    rows_->erase(slot);
    if (copies.oldest == copies.next) copies_->erase(counted);
    else copies_->store(counted, copies);
    return true;
  }

  RowTypePtr type_;
  KeyColumns key_;
  RowTable* copies_ = nullptr;
  RowTable* rows_ = nullptr;
  SlotTimers order_;  // orders the entries of rows_ by arrival
  std::int64_t arrival_ = 0;
  std::vector<std::int64_t>* stored_arrivals_ = nullptr;
  RowKeys keys_;
  std::string numbered_;
  PackedEmitter out_;
};

}  // namespace

OperatorFactory compacted_changes(RowTypePtr type, ColumnList partition_key) {
  KeyColumns key{ColumnList(type->fields().size()), std::move(partition_key)};
  std::iota(key.key.begin(), key.key.end(), 0);
  return [type = std::move(type), key = std::move(key)] { return std::make_unique<CompactedChanges>(type, key); };
}

}  // namespace weir::rows
