#include <weir/rows/waiting_rows.hpp>

#include <map>
#include <utility>

#include <weir/state/annotations.hpp>

namespace weir::rows {

void WaitingRows::open(OperatorState& state, RowTypePtr type, ColumnList partitioned_by) {
  type_ = std::move(type);
  partitioned_by_ = std::move(partitioned_by);
  scope_ = state.scope();
  items_ = &state.list<Item>("waiting", ChunkKind::Union);
  runs_ = &state.list<Run>(annotation_name("splits of waiting"), ChunkKind::Union);
  catch_up();
}

void WaitingRows::catch_up() {
  constexpr std::size_t kRowsPerBatch = 1024;
  const std::uint32_t layout = layout_of(type_->fields());
  std::vector<std::string_view> rows;
  std::vector<Sign> signs;
  std::optional<std::uint64_t> split_of_rows;
  const auto end_batch = [&] {
    if (rows.empty()) return;
    RowBatchPtr batch = make_batch(type_, columns_of_packed(type_->fields(), rows), rows.size());
    if (type_->has_signs()) batch->signs.assign(signs.begin(), signs.end());
    batch->origin.split_number = split_of_rows;
    batches_.push_back(std::move(batch));
    rows.clear();
    signs.clear();
  };
  std::multimap<std::uint32_t, Run> runs;  // by key group, in stored order
  for (const Run& run : *runs_) runs.emplace(std::get<0>(run), run);
  batches_.clear();
  for (const auto& [group, stored_layout, sign, row] : *items_) {
    std::optional<std::uint64_t> split;
    if (const auto run = runs.lower_bound(group); run != runs.end() && run->first == group) {
      split = std::get<2>(run->second);
      if (--std::get<1>(run->second) == 0) runs.erase(run);
    }
    if (split ? *split % scope_.parallelism != scope_.task : !scope_.ownership.range.contains(group)) continue;
    if (stored_layout != layout)
      throw PermanentFailure(
          "the state holds rows that wait for a lookup join or an asynchronous function whose columns have changed; run the old job "
          "until it has processed them");
    if (rows.size() == kRowsPerBatch || split != split_of_rows) end_batch();
    split_of_rows = split;
    rows.emplace_back(row);
    signs.push_back(sign);
  }
  end_batch();
}

void WaitingRows::before_snapshot() {
  items_->clear();
  runs_->clear();
  const KeyOwnership& ownership = scope_.ownership;
  const std::uint32_t layout = layout_of(type_->fields());
  PackedRows packed;
  std::vector<std::uint64_t> hashes;
  for (const BatchPtr& any : batches_) {
    const RowBatch& batch = rows_of(*any);
    if (partitioned_by_.empty() && batch.size() > 0) runs_->emplace_back(ownership.range.first, batch.size(), batch.origin.split_number);
    packed.assign(batch.columns, batch.size());
    hash_rows(batch.columns_at(partitioned_by_), batch.size(), hashes);
    for (std::size_t row = 0; row < batch.size(); ++row) {
      const KeyGroup group = partitioned_by_.empty() ? ownership.range.first : key_group_of(hashes[row], ownership.groups);
      items_->emplace_back(group, layout, batch.sign(row), packed[row]);
    }
  }
}

}  // namespace weir::rows
