#include <weir/rows/join_ranges.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/mapped.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/side_comparisons.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kMostAlternatives = 8;  // each has its own index

/// In ascending order of the expected benefit. An inexact equality is a pattern or has exceptions, and may exclude few rows.
enum class RangeSelectivity : std::uint8_t { None, OneInexactBound, OneBound, InexactEquality, TwoBounds, InexactBand, Band, Equality };

/// The stored value is at most the probe's in `upper`, and at least the probe's in `lower`.
struct ComparedEnds {
  std::optional<SideComparison> upper = {};
  std::optional<SideComparison> lower = {};
  std::vector<SideComparison> equalities = {};  // the exact ones, which are never in `upper` or `lower`

  bool is_exact() const { return (!upper || !upper->conjunct.is_null()) && (!lower || !lower->conjunct.is_null()); }
  bool has_stored_point() const {
    return equalities.empty() && is_exact() && (!upper || !lower || upper->stored.value == lower->stored.value);
  }
  RangeSelectivity score() const {
    using enum RangeSelectivity;
    if (!equalities.empty()) return Equality;
    const auto is_pattern = [](const std::optional<SideComparison>& one) {
      return one && (one->stored.is_pattern || one->probe.is_pattern);
    };
    if (is_pattern(upper) != is_pattern(lower) || (!upper && !lower)) return None;
    if (!upper || !lower) return is_exact() ? OneBound : OneInexactBound;
    const RangeEnd& low = upper->stored;
    const RangeEnd& high = lower->stored;
    if (low.is_hashed != high.is_hashed || low.distance.has_value() != high.distance.has_value()) return None;
    const bool is_same_probe = upper->probe.value == lower->probe.value;
    if ((low.is_hashed || is_pattern(upper)) && (low.value != high.value || !is_same_probe)) return None;
    if (low.is_hashed || is_pattern(upper)) return InexactEquality;
    if (columns_of(low.value) != columns_of(high.value) && !is_same_probe) return TwoBounds;
    return is_exact() ? Band : InexactBand;
  }
};

/// In `a.x > b.x AND a.x - b.x < 5`, the plain comparison must be measured like the difference to form an interval with it.
std::optional<SideComparison> in_scale_of(std::optional<SideComparison> plain, const std::optional<SideComparison>& other) {
  if (!plain || !other || plain->stored.distance || !other->stored.distance || plain->stored.value != other->stored.value) return plain;
  plain->stored.distance = plain->probe.distance = other->stored.distance;
  plain->conjunct = {};
  return plain;
}

/// Returns true for a comparison such as `a.id < b.id`, which lists each pair of a self-join once and excludes only half of the pairs.
bool compares_namesakes(const SideComparison& comparison, const JoinSpec& spec, std::uint32_t stored_side) {
  const Expression& stored = comparison.stored.value;
  const Expression& probe = comparison.probe.value;
  if (!stored.is_column() || !probe.is_column()) return false;
  return spec.sides[stored_side].type->fields()[stored.index()].name == spec.sides[1 - stored_side].type->fields()[probe.index()].name;
}

ComparedEnds compared_ends_of(const Expression& condition, const JoinSpec& spec, std::uint32_t stored_side) {
  std::vector<std::optional<SideComparison>> uppers(1);
  std::vector<std::optional<SideComparison>> lowers(1);
  std::vector<SideComparison> equalities;
  const std::vector<SideComparison> comparisons = side_comparisons_of(condition, spec, stored_side);
  const auto is_equality = [](const SideComparison& one) { return one.stored.is_hashed && !one.conjunct.is_null(); };
  const bool has_equalities = std::ranges::any_of(comparisons, is_equality);
  for (const SideComparison& found : comparisons) {
    if (is_equality(found)) {
      if (found.is_upper) equalities.push_back(found);
    } else if (!has_equalities || !(found.stored.may_fail() || found.probe.may_fail())) {  // a failure would discard the equalities too
      (found.is_upper ? uppers : lowers).emplace_back(found);
    }
  }
  const auto rank_of = [&](const ComparedEnds& ends) {
    const RangeSelectivity score = ends.score();
    const bool is_overlap = score == RangeSelectivity::TwoBounds && !compares_namesakes(*ends.upper, spec, stored_side) &&
                            !compares_namesakes(*ends.lower, spec, stored_side);
    return std::make_pair(score, is_overlap);
  };
  ComparedEnds best;
  for (const auto& upper : uppers) {
    for (const auto& lower : lowers)
      best = std::ranges::max(best, ComparedEnds{in_scale_of(upper, lower), in_scale_of(lower, upper)}, {}, rank_of);
  }
  best.equalities = std::move(equalities);
  return best;
}

JoinRanges::Alternative alternative_of(const ComparedEnds& ends) {
  const auto end_of = [](const std::optional<SideComparison>& bound, RangeEnd SideComparison::* side) {
    return bound ? std::optional((*bound).*side) : std::nullopt;
  };
  constexpr auto kStored = &SideComparison::stored;
  constexpr auto kProbe = &SideComparison::probe;
  return {{end_of(ends.upper ? ends.upper : ends.lower, kStored), end_of(ends.lower ? ends.lower : ends.upper, kStored),
           mapped(ends.equalities, kStored)},
          {end_of(ends.lower, kProbe), end_of(ends.upper, kProbe), mapped(ends.equalities, kProbe)}};
}

/// Returns the branches of a disjunction that read both sides. The other branches become exceptions to the last of them.
Expressions alternatives_in(const Expression& disjunction, const JoinSpec& spec) {
  Expressions alternatives;
  Expressions exceptions;
  const std::uint32_t first_right = spec.first_column(kRightSide);
  for (const Expression& branch : disjunction.arguments()) {
    const ColumnList columns = columns_of(branch);
    const bool reads_both = !columns.empty() && columns.front() < first_right && columns.back() >= first_right;
    (reads_both ? alternatives : exceptions).push_back(branch);
  }
  if (alternatives.empty() || exceptions.empty()) return alternatives;
  exceptions.push_back(alternatives.back());
  alternatives.back() = any_of(std::move(exceptions));
  return alternatives;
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

JoinRanges JoinRanges::of(const JoinSpec& spec, std::uint32_t stored_side) {
  std::vector<ComparedEnds> best = {compared_ends_of(spec.condition, spec, stored_side)};
  const auto score_of = [](const std::vector<ComparedEnds>& all) {
    return std::ranges::min_element(all, {}, &ComparedEnds::score)->score();
  };
  for (const Expression& conjunct : conjuncts_of(spec.condition)) {
    if (!conjunct.is_call("OR")) continue;
    const Expressions alternatives = alternatives_in(conjunct, spec);
    if (alternatives.size() < 2 || alternatives.size() > kMostAlternatives) continue;
    auto branches = mapped(alternatives, [&](const Expression& branch) { return compared_ends_of(branch, spec, stored_side); });
    if (score_of(branches) > score_of(best)) best = std::move(branches);
  }
  JoinRanges ranges;
  if (score_of(best) == RangeSelectivity::None) return ranges;
  for (const ComparedEnds& ends : best) ranges.alternatives.push_back(alternative_of(ends));
  if (best.size() == 1 && best.front().has_stored_point())
    ranges.other_probe_columns = probe_columns_beside(best.front(), spec, 1 - stored_side);
  return ranges;
}

}  // namespace weir::rows
