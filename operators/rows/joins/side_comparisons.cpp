#include <weir/rows/side_comparisons.hpp>

#include <algorithm>
#include <cmath>

#include <weir/rows/time_unit.hpp>

namespace weir::rows {
namespace {

double units_in_one_of(const DataType& type) { return type.id == TypeId::Decimal ? std::pow(10.0, type.scale) : 1; }

/// Removes the casts that change a number at most by the rounding of a double.
Expression uncast_number(const Expression& value) {
  if (!value.is_call("CAST") || !value.argument(0).type().is_number()) return value;
  const DataType& from = value.argument(0).type();
  const DataType& to = value.type();
  const bool keeps_digits = from.is_exact() && to.id == TypeId::Decimal && units_in_one_of(to) >= units_in_one_of(from);
  const bool widens = from.is_integer() && to.is_integer() && from.id <= to.id;
  return keeps_digits || widens || to.id == TypeId::Double ? uncast_number(value.argument(0)) : value;
}

/// Returns the scale for an operand of a subtraction. Integers cannot wrap around if both are within the same half of their type's range.
/// The chosen half is mostly positive.
DistanceScale scale_of_operand(const DataType& operand, const DataType& result) {
  if (result.id == TypeId::Float) return {.unit = units_in_one_of(operand), .least = -0x1p126, .most = 0x1p126};
  if (!result.is_integer()) return {.unit = units_in_one_of(operand)};
  const double half = result.id == TypeId::BigInt     ? 0x1p63
                      : result.id == TypeId::Int      ? 0x1p31
                      : result.id == TypeId::SmallInt ? 0x1p15
                                                      : 0x1p7;
  return {.least = -half / 64, .most = half - half / 32};
}

struct DifferenceOperands {
  RangeEnd minuend;
  RangeEnd subtrahend;
};

std::optional<DifferenceOperands> operands_of_difference(const Expression& value) {
  if (value.is_call("-") && value.type().is_number()) {
    const auto end_of = [&](const Expression& operand) {
      return RangeEnd{.value = operand, .distance = scale_of_operand(operand.type(), value.type())};
    };
    return DifferenceOperands{end_of(value.argument(0)), end_of(value.argument(1))};
  }
  if (!value.is_call("TIMESTAMPDIFF")) return std::nullopt;
  const auto unit = static_cast<double>(time_unit_named(value.argument(0).value().text().view()).ms);
  if (unit < kMsPerSecond) return std::nullopt;  // months vary in length, and milliseconds wrap around within weeks
  // The result is an INT. In seconds, these limits are the years 1996 and 2064.
  constexpr double kMiddleMs = 1.9e12;
  const DistanceScale scale{.unit = unit, .least = kMiddleMs / unit - 0x1p30 + 1, .most = kMiddleMs / unit + 0x1p30 - 1};
  return DifferenceOperands{{.value = value.argument(2), .distance = scale}, {.value = value.argument(1), .distance = scale}};
}

bool begins_with_wildcard(const Expression& pattern) {
  if (pattern.is_call("||") || pattern.is_call("CONCAT")) return begins_with_wildcard(pattern.argument(0));
  return pattern.is_constant() && !pattern.is_null() && pattern.type().is_text() && pattern.value().text().view().find_first_of("%_") == 0;
}

bool tests_prefix(const Expression& call) {
  if (!call.is_call("LIKE")) return call.is_call("STARTSWITH");
  const Expression& escape = call.arguments().back();
  const bool has_usual_escape =
      call.arguments().size() == 2 || (escape.is_constant() && !escape.is_null() && escape.value().text().view() == "\\");
  return has_usual_escape && !begins_with_wildcard(call.argument(1));
}

class ComparisonFinder {
 public:
  ComparisonFinder(const JoinSpec& spec, std::uint32_t stored_side) : spec_(spec), stored_side_(stored_side) {}

  void read(const Expression& conjunct) {
    if (conjunct.is_call("OR")) return read_disjunction(conjunct);
    if (conjunct.is_call("NOT") && conjunct.argument(0).is_call("IS DISTINCT FROM")) return read_not_distinct(conjunct);
    if (!conjunct.is_call() || conjunct.arguments().size() < 2) return;
    const Expression& a = conjunct.argument(0);
    const Expression& b = conjunct.argument(1);
    if (conjunct.is_call("=") || conjunct.is_call("<") || conjunct.is_call("<=")) read_order(conjunct, a, b);
    if (conjunct.is_call("=") || conjunct.is_call(">") || conjunct.is_call(">=")) read_order(conjunct, b, a);
    if (tests_prefix(conjunct)) {
      add({a}, {.value = b, .is_pattern = true});
      add({.value = b, .is_pattern = true}, {a});
    }
  }

  /// Call it after all conjuncts have been read. A conjunct of one side, such as `a.n <> 0`, may be what keeps an end from failing.
  void add_guard(const Expression& conjunct) {
    if (conjunct.is_guarded()) return;
    const std::optional<Expression> stored = within(stored_side_, conjunct);
    const std::optional<Expression> probe = within(1 - stored_side_, conjunct);
    for (SideComparison& comparison : found) {
      if (stored) comparison.stored.guards.push_back(*stored);
      if (probe) comparison.probe.guards.push_back(*probe);
    }
  }

  std::vector<SideComparison> found;

 private:
  void read_order(const Expression& conjunct, const Expression& less, const Expression& greater) {
    const bool is_equal = conjunct.is_call("=");
    if (add({.value = less, .is_hashed = is_equal}, {.value = greater, .is_hashed = is_equal})) {
      found.back().probe.is_excluded = !conjunct.name().ends_with('=');
      found.back().conjunct = conjunct;
      return;
    }
    read_distance(uncast_number(less), greater, 1);
    read_distance(uncast_number(greater), less, -1);
  }

  void read_not_distinct(const Expression& conjunct) {
    const auto end_of = [&](std::size_t operand) {
      return RangeEnd{.value = conjunct.argument(0).argument(operand), .is_hashed = true, .null_may_match = true};
    };
    for (const std::size_t less : {0U, 1U}) {
      if (add(end_of(less), end_of(1 - less))) found.back().conjunct = conjunct;
    }
  }

  /// Reads `sign * value <= sign * bound`.
  void read_distance(const Expression& value, const Expression& bound, int sign) {
    const bool is_absolute = value.is_call("ABS") && sign > 0;
    const Expression difference = is_absolute ? uncast_number(value.argument(0)) : value;
    const std::optional<DifferenceOperands> operands = operands_of_difference(difference);
    if (!operands || bound.is_null()) return;
    const DataType& type = bound.type();
    const DistanceMargin margin{bound, sign / units_in_one_of(type)};
    // The difference may have been rounded or truncated to its last digit.
    double most = difference.type().is_exact() ? 1 / units_in_one_of(difference.type()) : 0;
    if (bound.is_constant()) {
      const double constant = margin.factor * (type.is_real() ? bound.value().real() : static_cast<double>(bound.value().integer()));
      most += constant + DistanceScale::kFloatError * std::abs(constant);
    }
    if (!std::isfinite(most)) return;
    const auto add_within = [&](const RangeEnd& less, const RangeEnd& greater) {
      if (add(less, greater, most) && !bound.is_constant() && !set_margin(found.back(), margin)) found.pop_back();
    };
    if (sign > 0) add_within(operands->minuend, operands->subtrahend);
    if (sign < 0 || is_absolute) add_within(operands->subtrahend, operands->minuend);
  }

  /// Returns false unless the margin reads exactly one side.
  bool set_margin(SideComparison& comparison, const DistanceMargin& margin) const {
    if (const auto stored = within(stored_side_, margin.value)) comparison.stored.margin = {*stored, margin.factor};
    else if (const auto probe = within(1 - stored_side_, margin.value)) comparison.probe.margin = {*probe, margin.factor};
    return comparison.stored.margin || comparison.probe.margin;
  }

  void read_disjunction(const Expression& disjunction) {
    Expressions of_stored;
    Expressions of_probe;
    Expressions of_both;
    for (const Expression& branch : disjunction.arguments()) {
      if (const auto stored = within(stored_side_, branch)) of_stored.push_back(*stored);
      else if (const auto probe = within(1 - stored_side_, branch)) of_probe.push_back(*probe);
      else of_both.push_back(branch);
    }
    if (of_both.size() != 1) return;
    const auto relax = [](RangeEnd& end, const Expressions& own, const Expressions& others) {
      end.unbounded_if.insert(end.unbounded_if.end(), own.begin(), own.end());
      end.null_may_match |= !others.empty();
    };
    for (SideComparison& comparison : side_comparisons_of(of_both.front(), spec_, stored_side_)) {
      relax(comparison.stored, of_stored, of_probe);
      relax(comparison.probe, of_probe, of_stored);
      comparison.conjunct = {};
      found.push_back(std::move(comparison));
    }
  }

  /// Adds `less <= greater + distance`, whose values are over the columns of both sides. Returns false unless each is of another side.
  bool add(RangeEnd less, RangeEnd greater, double distance = 0) {
    SideComparison comparison{std::move(less), std::move(greater)};
    comparison.is_upper = within(stored_side_, comparison.stored.value).has_value();
    if (!comparison.is_upper) std::swap(comparison.stored, comparison.probe);
    const std::optional<Expression> stored = within(stored_side_, comparison.stored.value);
    const std::optional<Expression> probe = within(1 - stored_side_, comparison.probe.value);
    if (!stored || !probe) return false;
    comparison.stored.value = *stored;
    comparison.probe.value = *probe;
    if (comparison.probe.distance) comparison.probe.distance->offset = comparison.is_upper ? distance : -distance;
    found.push_back(std::move(comparison));
    return true;
  }

  /// Returns the value over the side's own columns, if it reads only those.
  std::optional<Expression> within(std::uint32_t side, const Expression& value) const {
    const auto is_own = [&](std::uint32_t column) { return column - spec_.first_column(side) < spec_.width(side); };
    if (!value.has_columns() || value.type().is_nested() || !std::ranges::all_of(columns_of(value), is_own)) return std::nullopt;
    return shift_columns(value, -std::int64_t{spec_.first_column(side)});
  }

  const JoinSpec& spec_;
  std::uint32_t stored_side_;
};

}  // namespace

std::vector<SideComparison> side_comparisons_of(const Expression& condition, const JoinSpec& spec, std::uint32_t stored_side) {
  ComparisonFinder finder(spec, stored_side);
  const Expressions conjuncts = conjuncts_of(condition);
  for (const Expression& conjunct : conjuncts) finder.read(conjunct);
  for (const Expression& conjunct : conjuncts) finder.add_guard(conjunct);
  return std::move(finder.found);
}

}  // namespace weir::rows
