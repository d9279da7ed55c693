// Top-1 for append-only input: keeps the best row of each partition, and emits an update whenever a better one arrives.
//
//   "best":  partition -> BestRow::Head sort-key row?       without the row if the output is upserts
#include <weir/rows/rank_operators.hpp>

#include <utility>

#include <weir/rows/packed_rows.hpp>

namespace weir::rows {
namespace {

class BestRow final : public PartitionedOperator {
 public:
  explicit BestRow(const RankSpec& spec) : PartitionedOperator(spec.partitioning), order_(spec.order), upserts_(spec.upserts) {}

  void open(OperatorContext& context) override {
    constexpr std::size_t kWithoutRow = 40;  // bytes: a key of two numbers, the head, and a sort key of one number
    PartitionedOperator::open(context);
    table_ = &RowTable::declare(
        context.state(), partitioning().table_name("best"),
        {.inline_bytes = upserts_ ? kWithoutRow : inline_entry_bytes(partitioning().input->fields(), kWithoutRow),
         .forgetting = [this](const RowTable&, Slot slot) { cancel_expiry(slot); },
         .restored = [this](const RowTable& table, Slot slot) { written(slot, head_in<Head>(table.value(slot)).written); },
         .on_disk = on_disk([](std::string_view value) { return head_in<Head>(value).written; })});
    follow(*table_);
  }
  void catch_up() override { end_batch(); }

  void process(BatchPtr batch, std::uint32_t) override {
    const RowBatch& in = rows_of(*batch);
    if (upserts_ && order_.columns.empty()) return send(in, in.columns, in.size());  // the latest row always wins
    keys_.assign(in, partitioning().key);
    table_->fetch_all(keys_.all());
    now_ = begin_batch();
    table_->find_or_add(keys_.all(), 0, slots_);
    if (!upserts_ && usually_replaces()) packed_.assign(in.columns, in.size());
    for (std::uint32_t row = 0; row < in.size(); ++row) offer(in, row);
    if (replaced_.size() > 0) send_changes(in);
    else if (sent_.size() == in.size()) send(in, in.columns, in.size());
    else send(in, gather(in.columns, sent_), sent_.size());
    sent_.clear();
    end_batch();
  }

 private:
  struct Head {
    std::int64_t written = 0;
    std::uint64_t sort_key_bytes = 0;
  };

  bool usually_replaces() const { return order_.ties == RowOrder::Ties::LaterFirst; }

  void offer(const RowBatch& in, std::uint32_t row) {
    const Slot slot = slots_[row];
    value_.resize(sizeof(Head));
    append_sort_key(in.columns, order_.columns, row, value_);
    const std::string_view sort_key = std::string_view(value_).substr(sizeof(Head));
    const Head head{now_, sort_key.size()};
    if (const std::string_view old = table_->value(slot); !old.empty()) {
      const std::size_t old_key_bytes = head_in<Head>(old).sort_key_bytes;
      const int order = sort_key.compare(old.substr(sizeof(Head), old_key_bytes));
      if (order > 0 || (order == 0 && !usually_replaces())) return;
      if (!upserts_) {
        sent_.push_back(static_cast<std::uint32_t>(in.size() + replaced_.size()));
        replaced_.add(old.substr(sizeof(Head) + old_key_bytes));
      }
    }
    bytes_of_head(head).copy(value_.data(), sizeof head);
    if (!upserts_ && usually_replaces()) value_ += packed_[row];
    else if (!upserts_) pack_row(in.columns, row, value_);
    table_->assign(slot, value_);
    written(slot, now_);
    sent_.push_back(row);
  }

  void send_changes(const RowBatch& in) {
    const Vectors old = replaced_.take(partitioning().input->fields());
    Vectors columns;
    for (std::size_t index = 0; index < old.size(); ++index) {
      Vector both = in.column(index).copy();
      both.append(*old[index]);
      columns.push_back(gather(both, sent_));
    }
    RowBatchPtr out = make_batch(partitioning().output, std::move(columns), sent_.size());
    out->signs.reserve(sent_.size());
    for (const std::uint32_t row : sent_) out->signs.push_back(row < in.size() ? Sign{1} : Sign{-1});
    context().emit(0, std::move(out));
  }

  void send(const RowBatch& in, Vectors columns, std::size_t size) {
    RowBatchPtr out = make_batch(partitioning().output, std::move(columns), size);
    out->origin = in.origin;
    context().emit(0, std::move(out));
  }

  void expire(Slot partition, std::int64_t) override { table_->erase(partition); }

  RowOrder order_;
  bool upserts_;
  RowTable* table_ = nullptr;
  std::int64_t now_ = 0;
  RowKeys keys_;
  std::vector<Slot> slots_;
  PackedRows packed_;
  std::string value_;
  RowNumbers sent_;  // indexes into the batch's rows, followed by the replaced rows
  CopiedRows replaced_;
};

}  // namespace

OperatorFactory best_row(RankSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<BestRow>(spec); };
}

}  // namespace weir::rows
