#include <weir/rows/range_ends.hpp>

#include <algorithm>
#include <bit>
#include <cmath>

#include <weir/base/hash.hpp>

namespace weir::rows {
namespace {

// In these functions, `inwards` is 1 for the lower end of an interval and -1 for its upper end.

Int128 unbounded_position(int inwards) { return inwards > 0 ? JoinInterval().low : JoinInterval().high; }

/// NaN is the greatest value, and both zeros are equal.
Int128 position_of_real(double number) {
  if (std::isnan(number)) return JoinInterval::kHighest;
  const auto magnitude = std::bit_cast<std::int64_t>(std::abs(number));
  return number < 0 ? -magnitude : magnitude;
}

Int128 position_of_number(const RangeEnd& end, double number, int inwards) {
  constexpr double kRoundingError = 2e-15;  // relative; that of several operations on doubles
  if (!end.distance) return position_of_real(number);
  const double units = number / end.distance->unit;
  const bool is_safe = units > end.distance->least && units < end.distance->most;
  if (!is_safe) return unbounded_position(inwards);
  return position_of_real(units + end.distance->offset - inwards * kRoundingError * std::abs(units));
}

Int128 position_of_text(const RangeEnd& end, std::string_view text, int inwards) {
  if (end.is_hashed) return hash_bytes(text);
  if (end.is_pattern) text = text.substr(0, text.find_first_of("%_\\"));
  const int padding = end.is_pattern && inwards < 0 ? 255 : 0;
  Int128 prefix = 0;
  for (std::size_t i = 0; i + 1 < sizeof prefix; ++i)
    prefix = prefix * 256 + (i < text.size() ? static_cast<unsigned char>(text[i]) : padding);
  return prefix;
}

/// Only integers have a position for each value, so only they can exclude an end.
Int128 position_of_value(const RangeEnd& end, const Vector& values, std::size_t row, int inwards) {
  switch (values.storage()) {
    case Storage::Float: return position_of_number(end, values.values<float>()[row], inwards);
    case Storage::Double: return position_of_number(end, values.values<double>()[row], inwards);
    case Storage::Text: return position_of_text(end, values.values<Text>()[row].view(), inwards);
    default:
      if (end.distance) return position_of_number(end, static_cast<double>(values.integer(row)), inwards);
      return std::clamp(values.integer(row), -JoinInterval::kHighest, JoinInterval::kHighest - 1) + (end.is_excluded ? inwards : 0);
  }
}

/// Empty if one of the values is NULL.
std::optional<Int128> position_of_keys(const RangeEnd& end, std::span<const VectorPtr> keys, std::size_t row) {
  std::uint64_t hash = 0;
  for (const VectorPtr& key : keys) {
    if (key->is_null(row)) return std::nullopt;
    const Int128 position = position_of_value(end, *key, row, 1);
    hash = hash_join(hash_join(hash, static_cast<std::uint64_t>(position >> 64U)), static_cast<std::uint64_t>(position));
  }
  return static_cast<Int128>(hash);
}

std::size_t value_count_of(const std::optional<RangeEnd>& end) { return end ? 1 + end->other_keys.size() + end->unbounded_if.size() : 0; }

std::optional<Int128> position_of_end(const std::optional<RangeEnd>& end, std::span<const VectorPtr> values, std::size_t row, int inwards) {
  const auto holds = [row](const VectorPtr& condition) { return !condition->is_null(row) && condition->integer(row) != 0; };
  if (!end) return unbounded_position(inwards);
  const std::size_t keys = 1 + end->other_keys.size();
  if (std::ranges::any_of(values.subspan(keys, end->unbounded_if.size()), holds)) return unbounded_position(inwards);
  if (keys > 1) return position_of_keys(*end, values.first(keys), row);
  if (!values.front()->is_null(row)) return position_of_value(*end, *values.front(), row, inwards);
  // A NULL can match only unbounded ends, which overlap any position.
  return end->null_may_match ? std::optional(JoinInterval::kHighest) : std::nullopt;
}

}  // namespace

RangeEnds::RangeEnds(std::optional<RangeEnd> low, std::optional<RangeEnd> high) : low_(std::move(low)), high_(std::move(high)) {
  Expressions values;
  for (const std::optional<RangeEnd>& end : {low_, high_}) {
    if (!end) continue;
    values.push_back(end->value);
    values.insert(values.end(), end->other_keys.begin(), end->other_keys.end());
    values.insert(values.end(), end->unbounded_if.begin(), end->unbounded_if.end());
  }
  evaluator_ = Evaluator(values);
}

std::optional<JoinInterval> RangeEnds::of(std::size_t row) const {
  const std::optional<Int128> low = position_of_end(low_, values_, row, 1);
  const std::optional<Int128> high = position_of_end(high_, std::span(values_).subspan(value_count_of(low_)), row, -1);
  if (!low || !high) return std::nullopt;
  return JoinInterval{*low, *high};
}

}  // namespace weir::rows
