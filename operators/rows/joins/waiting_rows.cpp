#include <weir/rows/waiting_rows.hpp>

#include <algorithm>
#include <utility>

namespace weir::rows {

void WaitingRows::open(OperatorState& state, RowTypePtr type, ColumnList partitioned_by) {
  type_ = std::move(type);
  partitioned_by_ = std::move(partitioned_by);
  ownership_ = state.scope().ownership;
  items_ = &state.list<Item>("waiting", ChunkKind::Union);
  catch_up();
}

void WaitingRows::catch_up() {
  constexpr std::size_t kRowsPerBatch = 1024;
  const std::uint32_t layout = layout_of(type_->fields());
  std::vector<std::string_view> rows;
  std::vector<Sign> signs;
  for (const auto& [group, stored_layout, sign, row] : *items_) {
    if (!ownership_.range.contains(group)) continue;
    if (stored_layout != layout)
      throw PermanentFailure(
          "the state holds rows that wait for a lookup join or an asynchronous function whose columns have changed; run the old job "
          "until it has processed them");
    rows.emplace_back(row);
    signs.push_back(sign);
  }
  batches_.clear();
  for (std::size_t first = 0; first < rows.size(); first += kRowsPerBatch) {
    const std::size_t count = std::min(kRowsPerBatch, rows.size() - first);
    RowBatchPtr batch = make_batch(type_, columns_of_packed(type_->fields(), std::span(rows).subspan(first, count)), count);
    const auto of_batch = std::span(signs).subspan(first, count);
    if (type_->has_signs()) batch->signs.assign(of_batch.begin(), of_batch.end());
    batches_.push_back(std::move(batch));
  }
}

void WaitingRows::before_snapshot() {
  items_->clear();
  const std::uint32_t layout = layout_of(type_->fields());
  PackedRows packed;
  std::vector<std::uint64_t> hashes;
  for (const BatchPtr& any : batches_) {
    const RowBatch& batch = rows_of(*any);
    packed.assign(batch.columns, batch.size());
    hash_rows(batch.columns_at(partitioned_by_), batch.size(), hashes);
    for (std::size_t row = 0; row < batch.size(); ++row) {
      const KeyGroup group = partitioned_by_.empty() ? ownership_.range.first : key_group_of(hashes[row], ownership_.groups);
      items_->emplace_back(group, layout, batch.sign(row), packed[row]);
    }
  }
}

}  // namespace weir::rows
