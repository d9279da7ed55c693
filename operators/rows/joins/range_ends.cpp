#include <weir/rows/range_ends.hpp>

#include <algorithm>
#include <bit>
#include <cmath>

#include <weir/base/hash.hpp>
#include <weir/rows/calls.hpp>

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

double operand_at(const Vector& values, std::size_t row) {
  if (values.storage() == Storage::Float) return values.values<float>()[row];
  return values.storage() == Storage::Double ? values.values<double>()[row] : static_cast<double>(values.integer(row));
}

Int128 position_of_operand(const DistanceScale& scale, double number, double margin, int inwards) {
  constexpr double kRoundingError = 2e-15;  // relative; that of several operations on doubles
  const double units = number / scale.unit;
  const bool is_safe = units > scale.least && units < scale.most && std::abs(margin) < DistanceScale::kLargest;
  if (!is_safe) return unbounded_position(inwards);
  const double outwards = margin + DistanceScale::kFloatError * std::abs(margin) + kRoundingError * std::abs(units);
  return position_of_real(units + scale.offset - inwards * outwards);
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
    case Storage::Float:
    case Storage::Double: return position_of_real(operand_at(values, row));
    case Storage::Text: return position_of_text(end, values.values<Text>()[row].view(), inwards);
    default: return std::clamp(values.integer(row), -JoinInterval::kHighest, JoinInterval::kHighest - 1) + (end.is_excluded ? inwards : 0);
  }
}

Expressions expressions_of(const RangeEnd& end) {
  const auto guarded = [&](const Expression& value) {
    return end.guards.empty() || !value.is_guarded() ? value : if_else(all_of(end.guards), value, null_of(value.type()));
  };
  Expressions all = {guarded(end.value)};
  if (end.margin) all.push_back(guarded(end.margin->value));
  all.insert(all.end(), end.unbounded_if.begin(), end.unbounded_if.end());
  return all;
}

/// Removes the values of an end from the front of `values`. Empty if the row matches nothing.
std::optional<Int128> take_position(const RangeEnd& end, std::span<const VectorPtr>& values, std::size_t row, int inwards) {
  const std::span<const VectorPtr> operands = values.first(end.margin ? 2 : 1);
  const std::span<const VectorPtr> conditions = values.subspan(operands.size(), end.unbounded_if.size());
  values = values.subspan(operands.size() + conditions.size());
  const auto holds = [row](const VectorPtr& condition) { return !condition->is_null(row) && condition->integer(row) != 0; };
  if (std::ranges::any_of(conditions, holds)) return unbounded_position(inwards);
  // Such a NULL can match only other NULLs, and unbounded ends, which overlap any position.
  if (operands.front()->is_null(row) || operands.back()->is_null(row))
    return end.null_may_match ? std::optional(JoinInterval::kHighest) : std::nullopt;
  if (!end.distance) return position_of_value(end, *operands.front(), row, inwards);
  const double margin = end.margin ? end.margin->factor * operand_at(*operands.back(), row) : 0;
  return position_of_operand(*end.distance, operand_at(*operands.front(), row), margin, inwards);
}

std::uint64_t hash_of_position(Int128 position) {
  return hash_join(hash_integer(static_cast<std::uint64_t>(position >> 64U)), static_cast<std::uint64_t>(position));
}

/// Returns a position whose upper 32 bits are a hash of the keys. The others preserve the order of the end, but may merge adjacent values.
Int128 position_within(Int128 keys, const std::optional<RangeEnd>& end, Int128 position) {
  constexpr Int128 kHalf = Int128{1} << 95U;  // of the positions below one hash
  constexpr unsigned kDroppedTextBits = 25;   // of 120
  if (end && end->value.type().storage() == Storage::Text) position >>= kDroppedTextBits;
  return static_cast<std::int32_t>(hash_of_position(keys)) * (2 * kHalf) + (kHalf + std::clamp(position, -kHalf, kHalf - 1));
}

}  // namespace

bool RangeEnd::may_fail() const { return std::ranges::any_of(expressions_of(*this), &Expression::is_guarded); }

RangeEnds::RangeEnds(std::optional<RangeEnd> low, std::optional<RangeEnd> high, std::vector<RangeEnd> keys)
    : low_(std::move(low)), high_(std::move(high)), keys_(std::move(keys)) {
  Expressions values;
  const auto add = [&](const RangeEnd& end) { std::ranges::copy(expressions_of(end), std::back_inserter(values)); };
  if (low_) add(*low_);
  if (high_) add(*high_);
  std::ranges::for_each(keys_, add);
  evaluator_ = Evaluator(values);
}

std::optional<JoinInterval> RangeEnds::of(std::size_t row) const {
  std::span<const VectorPtr> values = values_;
  const std::optional<Int128> low = low_ ? take_position(*low_, values, row, 1) : unbounded_position(1);
  const std::optional<Int128> high = high_ ? take_position(*high_, values, row, -1) : unbounded_position(-1);
  if (!low || !high) return std::nullopt;
  std::optional<Int128> keys;
  for (const RangeEnd& key : keys_) {
    const std::optional<Int128> position = take_position(key, values, row, 1);
    if (!position) return std::nullopt;
    keys = keys ? hash_join(hash_of_position(*keys), hash_of_position(*position)) : *position;
  }
  if (!keys) return JoinInterval{*low, *high};
  if (!low_ && !high_) return JoinInterval{*keys, *keys};
  return JoinInterval{position_within(*keys, low_, *low), position_within(*keys, high_, *high)};
}

}  // namespace weir::rows
