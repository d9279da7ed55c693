#include <weir/rows/view_rows.hpp>

#include <algorithm>
#include <numeric>
#include <utility>

#include <weir/dataflow/kept_view.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/rows/view_history.hpp>
#include <weir/rows/view_search.hpp>

namespace weir::rows {
namespace {

// Building a page blocks the task for about a millisecond.
constexpr std::size_t kPageBytes = 512 << 10;
constexpr Slot kPageSlots = 32'768;

/// The position at which a page begins.
struct PagePosition {
  std::uint32_t epoch = 0;
  Slot slot = 0;

  static PagePosition of(std::uint64_t number) { return {static_cast<std::uint32_t>(number >> 32), static_cast<Slot>(number)}; }
  std::uint64_t number() const { return std::uint64_t{epoch} << 32 | slot; }
};

class ViewRows final : public ContextOperator, public KeptView {
 public:
  explicit ViewRows(ViewSpec spec) : spec_(std::move(spec)), columns_(packed_columns(spec_.fields)) {
    key_ = {ColumnList(spec_.fields.size()), spec_.partitioned_by};
    std::iota(key_.key.begin(), key_.key.end(), 0U);
  }

  bool opens_ahead() const override { return true; }

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    table_ = &RowTable::declare(context.state(), spec_.table, {});
    indexes_.emplace(*table_, spec_.fields);
    history_.emplace(*table_, *indexes_);
  }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    const RowBatch& rows = rows_of(*batch);
    keys_.assign(rows, key_);
    table_->prefetch(keys_.all());
    for (std::size_t row = 0; row < rows.size(); ++row) {
      if (rows.sign(row) > 0) history_->add(keys_[row]);
      else history_->retract(keys_[row]);
    }
  }

  void before_snapshot(CheckpointId checkpoint) override { history_->begin_epoch(checkpoint, context().now()); }

  void on_cut(CheckpointId checkpoint) override {
    if (history_) history_->on_cut(checkpoint);
  }

  void on_complete(CheckpointId checkpoint) override {
    history_->on_complete(checkpoint, context().now());
    indexes_->drop_unused(context().now());
  }

  const std::string& view_name() const override { return spec_.name; }
  const std::string& view_columns() const override { return columns_; }
  ViewCut hold() override { return history_->hold(context().now()); }

  /// A live read that needs a second page begins an epoch, so that all its pages show the same snapshot.
  std::optional<ViewPage> read(const PageWanted& wanted) override {
    PagePosition position = PagePosition::of(wanted.from);
    if (wanted.from == 0) position.epoch = wanted.checkpoint == 0 ? ViewHistory::kPresent : history_->epoch_of(wanted.checkpoint);
    const std::optional<ViewHistory::Snapshot> snapshot = history_->snapshot(position.epoch);
    if (!snapshot) return std::nullopt;
    ViewPage page;
    const std::optional<Slot> next = fill(page.rows, *snapshot, ViewFilter(wanted.filter, spec_.fields), position.slot);
    if (!next) return page;
    if (position.epoch == ViewHistory::kPresent) position.epoch = history_->begin_epoch(0, context().now());
    page.next = PagePosition{position.epoch, *next}.number();
    return page;
  }

 private:
  /// Returns the slot at which the next page begins, or nullopt if this is the last page.
  std::optional<Slot> fill(std::string& rows, const ViewHistory::Snapshot& snapshot, const ViewFilter& filter, Slot first) {
    const auto add = [&](Slot slot) {
      if (!table_->is_live(slot) || !filter.passes(table_->key(slot).bytes)) return;
      const std::int64_t count = history_->count_at(snapshot, slot);
      if (count == 0) return;
      pack_integer(count, rows);
      rows += table_->key(slot).bytes;
    };
    const Candidates found = first == 0 && table_->slots() > kPageSlots ? indexes_->search(filter, context().now()) : Candidates();
    if (found.kind == Candidates::Kind::NotYet) return first;
    for (const Slot slot : found.slots) {
      if (rows.size() >= kPageBytes) return slot;
      add(slot);
    }
    if (found.kind == Candidates::Kind::These) return std::nullopt;
    for (Slot slot = first; slot < table_->slots(); ++slot) {
      if (slot - first == kPageSlots || rows.size() >= kPageBytes) return slot;
      add(slot);
    }
    return std::nullopt;
  }

  const ViewSpec spec_;
  const std::string columns_;
  KeyColumns key_;
  RowKeys keys_;
  RowTable* table_ = nullptr;
  std::optional<ViewIndexes> indexes_;  // these two are set by open()
  std::optional<ViewHistory> history_;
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
