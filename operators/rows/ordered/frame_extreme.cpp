#include <weir/rows/frame_extreme.hpp>

#include <algorithm>
#include <cmath>

namespace weir::rows {
namespace {

bool has_sign_bit(const Vector& values, std::size_t row) {
  if (values.storage() == Storage::Float) return std::signbit(values.values<float>()[row]);
  return values.storage() == Storage::Double && std::signbit(values.values<double>()[row]);
}

}  // namespace

FrameExtreme::FrameExtreme(const AggregateCall& call, const Vectors& columns)
    : values_(*columns[call.arguments.front()]),
      filter_(call.filter ? columns[*call.filter].get() : nullptr),
      direction_(call.kind == AggregateKind::Max ? 1 : -1) {}

void FrameExtreme::append_result(std::size_t first, std::size_t end, Vector& out) {
  while (!candidates_.empty() && candidates_.front() < first) candidates_.pop_front();
  for (next_ = std::max(next_, first); next_ < end; ++next_) {
    if (values_.is_null(next_) || (filter_ != nullptr && (filter_->is_null(next_) || filter_->integer(next_) == 0))) continue;
    while (!candidates_.empty() && !beats(candidates_.back(), next_)) candidates_.pop_back();
    candidates_.push_back(next_);
  }
  if (candidates_.empty()) out.push_null();
  else out.append(values_, candidates_.front(), 1);
}

/// As in the other implementations of MIN and MAX, -0.0 is less than 0.0.
bool FrameExtreme::beats(std::size_t row, std::size_t other) const {
  const int order = compare(values_, row, values_, other);
  return direction_ * (order != 0 ? order : int{has_sign_bit(values_, other)} - int{has_sign_bit(values_, row)}) > 0;
}

}  // namespace weir::rows
