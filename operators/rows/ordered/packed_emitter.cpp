#include <weir/rows/packed_emitter.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/packed_rows.hpp>

namespace weir::rows {

void PackedEmitter::open(OperatorContext& context, RowTypePtr type) {
  context_ = &context;
  type_ = std::move(type);
}

void PackedEmitter::add(Sign sign, std::string_view row) {
  if (signs_.empty()) full_ = context_->batch_records();
  rows_.push_back(row);
  signs_.push_back(sign);
  // The new row of an update stays in the same batch as its retraction.
  if (signs_.size() >= (sign > 0 ? full_ : 2 * full_)) flush();
}

void PackedEmitter::add_copy(Sign sign, std::string_view row) {
  copies_.push_back({rows_.size(), copied_.size()});
  copied_ += row;
  add(sign, row);
}

void PackedEmitter::flush() {
  if (signs_.empty()) return;
  for (const Copy& copy : copies_) rows_[copy.row] = {copied_.data() + copy.begin, rows_[copy.row].size()};
  const bool numbered = numbers_.size() > 0;
  Vectors columns = unpacked_columns(std::span(type_->fields()).first(type_->fields().size() - (numbered ? 1 : 0)), rows_);
  if (numbered) columns.push_back(share(std::exchange(numbers_, Vector(Storage::Int64))));
  RowBatchPtr batch = make_batch(type_, std::move(columns), signs_.size());
  if (std::ranges::count(signs_, Sign{1}) != std::ssize(signs_)) batch->signs = signs_;
  signs_.clear();
  copies_.clear();
  copied_.clear();
  context_->emit(0, std::move(batch));
}

Vectors unpacked_columns(std::span<const Field> fields, std::vector<std::string_view>& rows) {
  Vectors columns = columns_of_packed(fields, rows);
  rows.clear();
  return columns;
}

}  // namespace weir::rows
