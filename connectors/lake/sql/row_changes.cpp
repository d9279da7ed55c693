#include <weir/lake_tables/row_changes.hpp>

#include <weir/base/hash.hpp>
#include <weir/base/mapped.hpp>
#include <weir/rows/packed_rows.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

Vectors rows_between(const Vectors& columns, std::size_t first, std::size_t count) {
  return mapped(columns, [&](const VectorPtr& column) {
    if (count == column->size()) return column;
    Vector part = column->empty_copy();
    part.append(*column, first, count);
    return share(std::move(part));
  });
}

class RowChangeMerger final : public lake::ChangeMerger {
 public:
  RowChangeMerger(const ReadPlan& plan, ColumnList key, Options options)
      : plan_(plan), key_(std::move(key)), options_(std::move(options)) {}

  std::string identity() const override {
    std::string text = std::to_string(plan_.columns.size()) + (plan_.as_upserts ? "u" : "");
    for (const std::uint32_t column : key_) text += "," + std::to_string(column);
    return text;
  }

  void add(const lake::DecodedRows& rows, Sign sign) override {
    constexpr std::size_t kBytesPerRow = 64;  // for its entry and the index; checkpoints depend on it
    RowBatch batch(plan_.type);
    rows.fill(batch, 0, rows.positions.size());
    packed_rows_.assign(batch.columns, batch.size());
    packed_keys_.assign(batch.columns_at(key_), batch.size());
    for (std::size_t i = 0; i < batch.size(); ++i) {
      if (sign < 0) add_removed(packed_keys_[i], packed_rows_[i]);
      else add_inserted(packed_keys_[i], packed_rows_[i]);
      if (std::cmp_greater(bytes_.size() + kBytesPerRow * entries_.size(), options_.buffer_bytes)) flush();
    }
  }

  void flush() override {
    constexpr std::size_t kBatchRows = 1024;
    constexpr std::size_t kBatchBytes = 1 << 20;
    for (const Entry& entry : entries_) {
      if (entry.sign > 0 && entry.link != kNone) {
        if (plan_.as_upserts) ++next_number_;
        else output(entries_[entry.link], -1);
      }
      if (entry.sign != 0) output(entry, entry.sign);
      if (output_.size() >= kBatchRows || output_.bytes() >= kBatchBytes) emit();
    }
    emit();
    entries_.clear();
    bytes_.clear();
    removed_.clear();
  }

 private:
  static constexpr std::uint32_t kNone = SlotIndex::kNone;

  struct Entry {
    std::size_t offset = 0;  // of its key in bytes_, which the row follows
    std::uint32_t key_bytes = 0;
    std::uint32_t row_bytes = 0;
    std::uint32_t link = kNone;  // of a removed row: the next unmatched one with its key; of an inserted row: the one that it replaces
    Sign sign = 0;               // 0 for a removed row that was matched
  };

  std::string_view row_of(const Entry& entry) const { return {bytes_.data() + entry.offset + entry.key_bytes, entry.row_bytes}; }
  std::string_view key_of(const Entry& entry) const { return {bytes_.data() + entry.offset, entry.key_bytes}; }

  /// Without a key, rows match only if they are equal.
  std::uint64_t hash_of(std::string_view key, std::string_view row) const { return hash_bytes(key_.empty() ? row : key); }
  std::uint32_t first_match(std::string_view key, std::string_view row) const {
    return removed_.find(hash_of(key, row),
                         [&](std::uint32_t slot) { return key_.empty() ? row_of(entries_[slot]) == row : key_of(entries_[slot]) == key; });
  }

  Entry& store(std::string_view key, std::string_view row, Sign sign) {
    entries_.push_back({bytes_.size(), static_cast<std::uint32_t>(key.size()), static_cast<std::uint32_t>(row.size()), kNone, sign});
    bytes_.append(key).append(row);
    return entries_.back();
  }

  void add_removed(std::string_view key, std::string_view row) {
    const std::uint32_t first = first_match(key, row);
    const auto slot = static_cast<std::uint32_t>(entries_.size());
    Entry& entry = store(key, row, -1);
    if (first == kNone) removed_.insert(hash_of(key, row), slot);
    else entry.link = std::exchange(entries_[first].link, slot);
  }

  void add_inserted(std::string_view key, std::string_view row) {
    const std::uint32_t match = first_match(key, row);
    if (match != kNone) {
      Entry& old = entries_[match];
      old.sign = 0;
      removed_.erase(hash_of(key, row), match);
      if (old.link != kNone) removed_.insert(hash_of(key, row), old.link);
      if (row_of(old) == row) return;
    }
    store({}, row, 1).link = match;
  }

  void output(const Entry& entry, Sign sign) {
    if (next_number_++ < options_.first) return;
    output_.add(row_of(entry));
    signs_.push_back(sign);
    numbers_.push_back(next_number_ - 1);
  }

  void emit() {
    if (!numbers_.empty())
      options_.emit(decoded_rows(std::exchange(numbers_, {}), output_.take(plan_.type->fields()), std::exchange(signs_, {})));
  }

  const ReadPlan& plan_;
  const ColumnList key_;
  const Options options_;
  PackedRows packed_rows_;
  PackedRows packed_keys_;
  std::string bytes_;
  std::vector<Entry> entries_;
  SlotIndex removed_;  // the first unmatched entry of each key
  std::int64_t next_number_ = 0;
  CopiedRows output_;
  std::vector<Sign> signs_;
  std::vector<std::int64_t> numbers_;
};

}  // namespace

std::unique_ptr<lake::ChangeMerger> row_change_merger(const ReadPlan& plan, ColumnList key, lake::ChangeMerger::Options options) {
  return std::make_unique<RowChangeMerger>(plan, std::move(key), std::move(options));
}

lake::DecodedRows decoded_rows(std::vector<std::int64_t> positions, Vectors columns, std::vector<Sign> signs) {
  return {std::move(positions),
          [columns = std::move(columns), signs = std::move(signs)](AnyBatch& batch, std::size_t first, std::size_t count) {
            fill_batch(batch, rows_between(columns, first, count), count);
            if (!signs.empty()) rows_of(batch).signs.assign(signs.data() + first, signs.data() + first + count);
          }};
}

}  // namespace weir::rows
