#include <weir/rows/frame_magnitudes.hpp>

#include <algorithm>
#include <cmath>

namespace weir::rows {

FrameMagnitudes::FrameMagnitudes(const std::vector<AggregateCall>& calls, const Fields& input) {
  for (const AggregateCall& call : calls) {
    const bool sums = call.kind >= AggregateKind::Sum && call.kind <= AggregateKind::StddevSamp;
    if (sums && input[call.arguments.front()].type.is_real()) sums_.push_back({call.arguments.front(), call.filter});
  }
}

void FrameMagnitudes::clear() {
  end_ = 0;
  for (Sum& sum : sums_) {
    sum.candidates.clear();
    sum.peak = 0;
  }
}

/// Infinities and NaN count as 0, since the aggregates retract them exactly.
double FrameMagnitudes::Sum::magnitude_at(const Vectors& columns, std::size_t row) const {
  const Vector& values = *columns[column];
  if (values.is_null(row)) return 0;
  if (filter && (columns[*filter]->is_null(row) || columns[*filter]->values<std::uint8_t>()[row] == 0)) return 0;
  const double value = values.storage() == Storage::Float ? values.values<float>()[row] : values.values<double>()[row];
  return std::isfinite(value) ? std::abs(value) : 0;
}

bool FrameMagnitudes::slide(const Vectors& columns, std::size_t first, std::size_t end) {
  constexpr double kMostFall = 16;  // a sum loses about 4 bits at most
  for (Sum& sum : sums_) {
    for (std::size_t row = std::max(first, end_); row < end; ++row) {
      const double magnitude = sum.magnitude_at(columns, row);
      while (!sum.candidates.empty() && sum.candidates.back().magnitude <= magnitude) sum.candidates.pop_back();
      sum.candidates.push_back({row, magnitude});
      sum.peak = std::max(sum.peak, magnitude);
    }
    while (!sum.candidates.empty() && sum.candidates.front().row < first) sum.candidates.pop_front();
  }
  end_ = end;
  if (std::ranges::none_of(sums_, [](const Sum& sum) { return sum.peak / kMostFall > sum.greatest(); })) return false;
  for (Sum& sum : sums_) sum.peak = sum.greatest();
  return true;
}

}  // namespace weir::rows
