#include <weir/rows/over_frames.hpp>

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>

namespace weir::rows {
namespace {

constexpr std::int64_t kMeasureOfFirstNull = std::numeric_limits<std::int64_t>::min();
constexpr std::int64_t kMeasureOfLastNull = std::numeric_limits<std::int64_t>::max();

}  // namespace

std::int64_t measure_of_real(double number) {
  if (std::isnan(number)) return std::bit_cast<std::int64_t>(std::numeric_limits<double>::infinity()) + 1;
  const auto magnitude = std::bit_cast<std::int64_t>(std::abs(number));
  return number < 0 ? -magnitude : magnitude;
}

double real_of_measure(std::int64_t measure) { return measure < 0 ? -std::bit_cast<double>(-measure) : std::bit_cast<double>(measure); }

std::int64_t measure_of(const Vector& column, std::size_t row, const SortColumn& order) {
  if (column.is_null(row)) return order.nulls_last ? kMeasureOfLastNull : kMeasureOfFirstNull;
  if (column.storage() == Storage::Float || column.storage() == Storage::Double) {
    const double number = column.storage() == Storage::Float ? column.values<float>()[row] : column.values<double>()[row];
    return order.descending ? -measure_of_real(number) : measure_of_real(number);
  }
  const auto value = static_cast<std::int64_t>(column.integer(row));
  return std::clamp(order.descending ? ~value : value, kMeasureOfFirstNull + 1, kMeasureOfLastNull - 1);
}

std::size_t OverFrames::moved(std::size_t position, std::int64_t distance) const {
  return static_cast<std::size_t>(std::clamp<Int128>(Int128{distance} + position, 0, rows_.size()));
}

/// NULL and NaN are infinitely far from all numbers.
double OverFrames::real_distance(Slot from, Slot to) const {
  const std::int64_t start = sorted_.head(from).number;
  const std::int64_t end = sorted_.head(to).number;
  if (start == end) return 0;
  if (is_measured(to, 1)) return real_of_measure(end) - real_of_measure(start);
  return end > start ? std::numeric_limits<double>::infinity() : -std::numeric_limits<double>::infinity();
}

bool OverFrames::is_measured(Slot row, std::int64_t distance) const {
  const std::int64_t measure = sorted_.head(row).number;
  if (distance == 0 || measure == kMeasureOfFirstNull || measure == kMeasureOfLastNull) return false;
  return !frame_.is_real || !std::isnan(real_of_measure(measure));
}

std::size_t OverFrames::first_within(std::size_t position, Slot row, std::int64_t distance) const {
  if (frame_.unit == OverFrame::Unit::Rows) return moved(position, distance);
  if (!is_measured(row, distance)) return peers_of(position, row).first;
  if (frame_.is_real) return rows_.count_while([&](Slot other) { return real_distance(row, other) < real_of_measure(distance); });
  const Int128 least = std::clamp<Int128>(Int128{sorted_.head(row).number} + distance, kMeasureOfFirstNull + 1, kMeasureOfLastNull);
  return rows_.count_while([&](Slot other) { return sorted_.head(other).number < least; });
}

std::size_t OverFrames::end_within(std::size_t position, Slot row, std::int64_t distance) const {
  if (frame_.unit == OverFrame::Unit::Rows) return moved(position + 1, distance);
  if (!is_measured(row, distance)) return peers_of(position, row).end;
  if (frame_.is_real) return rows_.count_while([&](Slot other) { return real_distance(row, other) <= real_of_measure(distance); });
  const Int128 most = std::clamp<Int128>(Int128{sorted_.head(row).number} + distance, kMeasureOfFirstNull, kMeasureOfLastNull - 1);
  return rows_.count_while([&](Slot other) { return sorted_.head(other).number <= most; });
}

Positions OverFrames::frame_of(std::size_t position, Slot row) const {
  return {frame_.from ? first_within(position, row, *frame_.from) : 0, frame_.to ? end_within(position, row, *frame_.to) : rows_.size()};
}

Positions OverFrames::peers_of(std::size_t position, Slot row) const {
  const std::string_view key = sorted_.sort_key(row);
  const auto is_peer = [&](std::size_t at) { return at < rows_.size() && sorted_.sort_key(rows_.at(at)) == key; };
  Positions peers{position, is_peer(position) ? position + 1 : position};
  if (position > 0 && is_peer(position - 1)) peers.first = rows_.count_while([&](Slot other) { return sorted_.sort_key(other) < key; });
  if (is_peer(peers.end)) peers.end = rows_.count_while([&](Slot other) { return sorted_.sort_key(other) <= key; });
  return peers;
}

std::size_t OverFrames::end_of_rank(OverCall::Kind kind, std::size_t last) const {
  if (last == 0 || last >= rows_.size() || kind == OverCall::Kind::RowNumber) return std::min(last, rows_.size());
  if (kind == OverCall::Kind::Rank) return peers_of(last - 1, rows_.at(last - 1)).end;
  std::size_t end = 0;
  for (std::size_t rank = 0; rank < last && end < rows_.size(); ++rank) end = peers_of(end, rows_.at(end)).end;
  return end;
}

Positions OverFrames::affected_by(Slot row, const std::vector<OverCall>& calls) const {
  const std::size_t position = sorted_.position_of(partition_, row);
  Positions reach{position, moved(position, 1)};
  const auto extend = [&](std::size_t first, std::size_t end) { reach = {std::min(reach.first, first), std::max(reach.end, end)}; };
  for (const OverCall& call : calls) {
    switch (call.kind) {
      case OverCall::Kind::Aggregate:
        extend(frame_.to ? first_within(position, row, -*frame_.to) : 0,
               frame_.from ? end_within(position, row, -*frame_.from) : rows_.size());
        break;
      case OverCall::Kind::Shift:
        if (call.offset) extend(0, rows_.size());
        else extend(moved(position, -call.number), moved(position + 1, -call.number));
        break;
      case OverCall::Kind::RowNumber:
      case OverCall::Kind::Rank:
      case OverCall::Kind::DenseRank: extend(position, rows_.size()); break;
      default: extend(0, rows_.size());
    }
  }
  return reach;
}

}  // namespace weir::rows
