#include <weir/rows/join_input.hpp>

#include <algorithm>
#include <utility>

namespace weir::rows {

JoinInput::JoinInput(const JoinSpec& spec, std::uint32_t side) : key_(spec.sides[side].key), kept_(spec.kept_columns(side)) {
  for (std::size_t i = 0; i < key_.key.size(); ++i) {
    if (!spec.null_matches[i]) strict_key_.push_back(key_.key[i]);
  }
}

JoinInput::JoinInput(const ColumnList& key, ColumnList kept) : key_{key, key}, strict_key_(key), kept_(std::move(kept)) {}

void JoinInput::assign(const RowBatch& batch) {
  keys_.assign(batch, key_);
  null_keys_.clear();
  for (const std::uint32_t column : strict_key_) {
    const auto nulls = batch.column(column).nulls();
    if (!nulls.empty()) null_keys_.resize(nulls.size());
    for (std::size_t row = 0; row < nulls.size(); ++row) null_keys_[row] |= nulls[row];
  }
  columns_ = batch.columns_at(kept_);
  all_packed_ = false;
  packed_singly_ = 0;
}

std::span<const RowKey> JoinInput::keys_ahead(std::size_t first) const {
  constexpr std::size_t kKeysAhead = 256;  // the prefetched data stays in the L1 cache
  return keys_.all().subspan(first, std::min(kKeysAhead, keys_.size() - first));
}

/// Packing a whole batch is several times as fast per row, so it pays off once a large share of the rows is requested.
std::string_view JoinInput::pack(std::size_t row) {
  constexpr std::size_t kRowsToJudgeBy = 8;
  ++packed_singly_;
  if (packed_singly_ >= kRowsToJudgeBy && packed_singly_ * 3 > row) {
    pack_all();
    return packed_[row];
  }
  single_.clear();
  pack_row(columns_, row, single_);
  return single_;
}

void JoinInput::pack_all() {
  if (!std::exchange(all_packed_, true)) packed_.assign(columns_, keys_.size());
}

bool JoinInput::begins_update(const RowBatch& batch, std::size_t row) const {
  return batch.sign(row) < 0 && row + 1 < batch.size() && batch.sign(row + 1) > 0 && key(row).bytes == key(row + 1).bytes;
}

bool JoinInput::is_undone_by_next(const RowBatch& batch, std::size_t row) {
  if (!begins_update(batch, row)) return false;
  pack_all();
  return packed_[row] == packed_[row + 1];
}

bool is_same_in_next_row(const RowBatch& batch, std::size_t row, const ColumnList& columns) {
  return std::ranges::all_of(columns, [&](std::uint32_t column) {
    std::array<std::string, 2> packed;
    pack_value(batch.column(column), row, packed[0]);
    pack_value(batch.column(column), row + 1, packed[1]);
    return packed[0] == packed[1];
  });
}

std::int64_t milliseconds_at(const Vector& times, std::size_t row) {
  if (times.storage() == Storage::Int64) return times.values<std::int64_t>()[row];
  constexpr int kNanosPerMilli = 1'000'000;
  const Int128 nanos = times.integer(row);
  return static_cast<std::int64_t>(nanos / kNanosPerMilli - (nanos % kNanosPerMilli < 0 ? 1 : 0));
}

std::int64_t event_time_at(const Vector& times, std::size_t row) {
  if (times.is_null(row)) throw PermanentFailure("the time attribute of a row is NULL; filter such rows out before the join");
  return milliseconds_at(times, row);
}

}  // namespace weir::rows
