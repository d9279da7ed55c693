#include <weir/rows/windows.hpp>

#include <algorithm>
#include <numeric>

#include <weir/rows/calendar.hpp>

namespace weir::rows {
namespace {

/// Returns the largest multiple of the period, shifted by the offset, that is not after `time`.
std::int64_t period_start(std::int64_t time, std::int64_t period, std::int64_t offset) { return time - floor_mod(time - offset, period); }

}  // namespace

std::int64_t Windows::slice_ms() const { return kind == Kind::Tumble ? size_ms : std::gcd(size_ms, step_ms); }

std::int64_t Windows::slice_of(std::int64_t time) const {
  if (kind == Kind::Given) return time;
  const std::int64_t length = slice_ms();
  return period_start(time, length, offset_ms) + length;
}

std::int64_t Windows::first_from(std::int64_t least) const {
  if (kind == Kind::Given) return least;
  const std::int64_t step = kind == Kind::Tumble ? size_ms : step_ms;
  return period_start(least - 1, step, offset_ms + size_ms) + step;
}

std::int64_t Windows::last_with(std::int64_t slice) const {
  if (kind == Kind::Tumble || kind == Kind::Given) return slice;
  return period_start(slice - 1, kind == Kind::Hop ? step_ms : size_ms, offset_ms) + size_ms;
}

std::int64_t Windows::start_of(std::int64_t end) const {
  return kind == Kind::Cumulate ? period_start(end - 1, size_ms, offset_ms) : end - size_ms;
}

Vector Slicer::times_of(const Vectors& columns, std::size_t size, std::int64_t now) {
  Vector local(Storage::Int64, size);
  const std::span<std::int64_t> times = local.edit<std::int64_t>();
  if (windows_.clock == Windows::Clock::Processing && windows_.kind != Windows::Kind::Given) {
    std::ranges::fill(times, clock_.to_local(now));
    return local;
  }
  const Vector& column = *columns[windows_.time_column];
  std::ranges::copy(column.values<std::int64_t>(), times.begin());
  const bool is_local = windows_.zone.is_utc() || windows_.kind == Windows::Kind::Given;
  if (is_local && !column.has_nulls()) return local;
  for (std::size_t i = 0; i < size; ++i) times[i] = column.is_null(i) ? kNoTime : is_local ? times[i] : clock_.to_local(times[i]);
  return local;
}

Vector Slicer::slices_of(const Vectors& columns, std::size_t size, std::int64_t now) {
  Vector slices = times_of(columns, size, now);
  if (windows_.kind == Windows::Kind::Given) return slices;
  const std::int64_t length = windows_.slice_ms();
  std::int64_t begin = 0;  // the bounds of the previous row's slice, so that most rows need no division
  std::int64_t end = 0;
  for (std::int64_t& time : slices.edit<std::int64_t>()) {
    if (time < begin || time >= end) {
      if (time == kNoTime) continue;
      begin = period_start(time, length, windows_.offset_ms);
      end = begin + length;
    }
    time = end;
  }
  return slices;
}

Vectors Slicer::bounds_of(std::span<const std::int64_t> starts, std::span<const std::int64_t> ends) {
  std::vector<Vector> bounds;
  bounds.reserve(3);
  for (int i = 0; i < 3; ++i) bounds.emplace_back(Storage::Int64, ends.size());
  std::ranges::copy(starts, bounds[0].edit<std::int64_t>().begin());
  std::ranges::copy(ends, bounds[1].edit<std::int64_t>().begin());
  std::ranges::transform(ends, bounds[2].edit<std::int64_t>().begin(), [this](std::int64_t end) { return clock_.window_time(end); });
  return share(std::move(bounds));
}

}  // namespace weir::rows
