#include <weir/rows/join_ranges.hpp>

#include <algorithm>
#include <bit>
#include <cmath>

#include <weir/base/mapped.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kMostAlternatives = 8;  // each has its own index

/// NaN is the greatest value, and both zeros are equal.
Int128 position_of_real(double number) {
  if (std::isnan(number)) return JoinInterval::kHighest;
  const auto magnitude = std::bit_cast<std::int64_t>(std::abs(number));
  return number < 0 ? -magnitude : magnitude;
}

Int128 position_of_text(std::string_view text) {
  Int128 prefix = 0;
  for (std::size_t i = 0; i + 1 < sizeof prefix; ++i) prefix = prefix * 256 + (i < text.size() ? static_cast<unsigned char>(text[i]) : 0);
  return prefix;
}

/// Only integers have a position for each value, so only they can exclude an end, by a step `inwards`.
Int128 position_of_end(const RangeEnds::End& end, const Vector& values, std::size_t row, int inwards) {
  switch (values.storage()) {
    case Storage::Float: return position_of_real(values.values<float>()[row]);
    case Storage::Double: return position_of_real(values.values<double>()[row]);
    case Storage::Text: return end.is_hashed ? hash_bytes(values.values<Text>()[row].view()) : position_of_text(values.values<Text>()[row]);
    default: return std::clamp(values.integer(row), -JoinInterval::kHighest, JoinInterval::kHighest - 1) + (end.is_excluded ? inwards : 0);
  }
}

/// A conjunct that bounds a value of the stored row by a value of the probe.
struct SideComparison {
  Expression conjunct;
  RangeEnds::End stored;
  RangeEnds::End probe;
};

/// The stored value is at most the probe's in `upper`, and at least the probe's in `lower`.
struct ComparedEnds {
  std::optional<SideComparison> upper = {};
  std::optional<SideComparison> lower = {};

  bool has_stored_point() const { return !upper || !lower || upper->stored.value == lower->stored.value; }
  /// Ranks the expected selectivity.
  int score() const {
    if (!upper || !lower) return upper || lower ? 1 : 0;
    if (upper->stored.is_hashed != lower->stored.is_hashed) return -1;
    const bool is_band = columns_of(upper->stored.value) == columns_of(lower->stored.value) || upper->probe.value == lower->probe.value;
    return upper->conjunct == lower->conjunct ? 4 : is_band ? 3 : 2;
  }
};

std::optional<Expression> value_of_side(const Expression& value, const JoinSpec& spec, std::uint32_t side) {
  const auto is_own = [&](std::uint32_t column) { return column - spec.first_column(side) < spec.width(side); };
  if (!value.has_columns() || value.type().is_nested() || !std::ranges::all_of(columns_of(value), is_own)) return std::nullopt;
  return shift_columns(value, -std::int64_t{spec.first_column(side)});
}

ComparedEnds compared_ends_of(const Expression& condition, const JoinSpec& spec, std::uint32_t stored_side) {
  std::vector<std::optional<SideComparison>> uppers(1);
  std::vector<std::optional<SideComparison>> lowers(1);
  for (const Expression& conjunct : conjuncts_of(condition)) {
    const bool is_equal = conjunct.is_call("=");
    const bool is_less = conjunct.is_call("<") || conjunct.is_call("<=");
    if (!is_equal && !is_less && !conjunct.is_call(">") && !conjunct.is_call(">=")) continue;
    for (const std::size_t at : {0U, 1U}) {
      const std::optional<Expression> stored = value_of_side(conjunct.argument(at), spec, stored_side);
      const std::optional<Expression> probe = value_of_side(conjunct.argument(1 - at), spec, 1 - stored_side);
      if (!stored || !probe) continue;
      const SideComparison found{conjunct, {*stored, false, is_equal}, {*probe, !conjunct.name().ends_with('='), is_equal}};
      if (is_equal || is_less == (at == 0)) uppers.emplace_back(found);
      if (is_equal || is_less != (at == 0)) lowers.emplace_back(found);
    }
  }
  ComparedEnds best;
  for (const auto& upper : uppers) {
    for (const auto& lower : lowers) best = std::ranges::max(best, ComparedEnds{upper, lower}, {}, &ComparedEnds::score);
  }
  return best;
}

JoinRanges::Alternative alternative_of(const ComparedEnds& ends) {
  const auto probe_end = [](const std::optional<SideComparison>& bound) { return bound ? std::optional(bound->probe) : std::nullopt; };
  return {{(ends.upper ? ends.upper : ends.lower)->stored, (ends.lower ? ends.lower : ends.upper)->stored},
          {probe_end(ends.lower), probe_end(ends.upper)}};
}

ColumnList probe_columns_beside(const ComparedEnds& ends, const JoinSpec& spec, std::uint32_t side) {
  ColumnList columns;
  for (const Expression& conjunct : conjuncts_of(spec.condition)) {
    if ((ends.upper && ends.upper->conjunct == conjunct) || (ends.lower && ends.lower->conjunct == conjunct)) continue;
    for (const std::uint32_t column : columns_of(conjunct)) {
      if (column - spec.first_column(side) < spec.width(side)) columns.push_back(column - spec.first_column(side));
    }
  }
  return columns;
}

}  // namespace

RangeEnds::RangeEnds(std::optional<End> low, std::optional<End> high) : low_(std::move(low)), high_(std::move(high)) {
  Expressions values;
  if (low_) values.push_back(low_->value);
  if (high_) values.push_back(high_->value);
  evaluator_ = Evaluator(values);
}

std::optional<JoinInterval> RangeEnds::of(std::size_t row) const {
  if (std::ranges::any_of(values_, [row](const VectorPtr& values) { return values->is_null(row); })) return std::nullopt;
  JoinInterval range;
  if (low_) range.low = position_of_end(*low_, *values_.front(), row, 1);
  if (high_) range.high = position_of_end(*high_, *values_.back(), row, -1);
  return range;
}

JoinRanges JoinRanges::of(const JoinSpec& spec, std::uint32_t stored_side) {
  std::vector<ComparedEnds> best = {compared_ends_of(spec.condition, spec, stored_side)};
  const auto score_of = [](const std::vector<ComparedEnds>& all) {
    return std::ranges::min_element(all, {}, &ComparedEnds::score)->score();
  };
  for (const Expression& conjunct : conjuncts_of(spec.condition)) {
    if (!conjunct.is_call("OR") || conjunct.arguments().size() > kMostAlternatives) continue;
    auto branches = mapped(conjunct.arguments(), [&](const Expression& branch) { return compared_ends_of(branch, spec, stored_side); });
    if (score_of(branches) > score_of(best)) best = std::move(branches);
  }
  JoinRanges ranges;
  if (score_of(best) == 0) return ranges;
  for (const ComparedEnds& ends : best) ranges.alternatives.push_back(alternative_of(ends));
  if (best.size() == 1 && best.front().has_stored_point())
    ranges.other_probe_columns = probe_columns_beside(best.front(), spec, 1 - stored_side);
  return ranges;
}

}  // namespace weir::rows
