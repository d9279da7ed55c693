#include <weir/rows/packed_emitter.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/packed_rows.hpp>

namespace weir::rows {

void PackedEmitter::open(OperatorContext& context, RowTypePtr type) {
  context_ = &context;
  type_ = std::move(type);
}

void PackedEmitter::add(Sign sign, std::string_view row, std::int64_t number) {
  bytes_ += row;
  pack_integer(number, bytes_);
  end_row(sign);
}

void PackedEmitter::end_row(Sign sign) {
  if (signs_.empty()) full_ = context_->batch_records();
  ends_.push_back(bytes_.size());
  signs_.push_back(sign);
  // The +new of an update stays with its -old.
  if (signs_.size() >= (sign > 0 ? full_ : 2 * full_)) flush();
}

void PackedEmitter::flush() {
  if (signs_.empty()) return;
  std::size_t begin = 0;
  for (const std::size_t end : ends_) {
    rows_.emplace_back(bytes_.data() + begin, end - begin);
    begin = end;
  }
  RowBatchPtr batch = make_batch(type_, unpacked_columns(type_->fields(), rows_), signs_.size());
  if (std::ranges::find(signs_, Sign{-1}) != signs_.end()) batch->signs = signs_;
  bytes_.clear();
  ends_.clear();
  signs_.clear();
  context_->emit(0, std::move(batch));
}

Vectors unpacked_columns(const Fields& fields, std::vector<std::string_view>& rows) {
  std::vector<Vector> columns = vectors_for(fields);
  unpack_rows(rows, columns);
  rows.clear();
  return share(std::move(columns));
}

}  // namespace weir::rows
