#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <numbers>

#include <sys/random.h>

#include <weir/rows/calls.hpp>
#include <weir/rows/column_loops.hpp>
#include <weir/rows/decimal_digits.hpp>
#include <weir/rows/function_families.hpp>
#include <weir/rows/time_rounding.hpp>

namespace weir::rows {

namespace {
namespace of_numbers {

using namespace family;
using enum TypeId;

/// The functions that map a number to one of the same type family.
enum class Change : std::uint8_t { Abs, Sign, Floor, Ceil, Round, Truncate };

/// Rounding to more decimal places than this changes no number, and rounding to fewer than its negative always gives 0.
constexpr std::int64_t kMostPlaces = 400;

Int128 ten_to(std::int64_t power) { return units_of_one(static_cast<int>(power)); }

/// Removes the last `dropped` digits of an unscaled decimal.
Int128 without_digits(Int128 units, std::int64_t dropped, Change change) {
  if (dropped > kMaxPrecision) return 0;
  const Int128 divisor = ten_to(dropped);
  const bool is_short = dropped <= kMaxShortPrecision && units == static_cast<std::int64_t>(units);
  const Int128 whole = is_short ? static_cast<std::int64_t>(units) / static_cast<std::int64_t>(divisor) : units / divisor;
  const Int128 rest = units - whole * divisor;
  if (rest > 0 && (change == Change::Ceil || (change == Change::Round && rest >= divisor / 2))) return whole + 1;
  if (rest < 0 && (change == Change::Floor || (change == Change::Round && -rest >= divisor / 2))) return whole - 1;
  return whole;
}

Int128 wrapped(Int128 value, TypeId type) { return wrapped_to(type == IntervalMonths ? Int : type, static_cast<std::int64_t>(value)); }

std::int64_t places_of(const Operands& in, std::size_t row) {
  return in.count() < 2 ? 0 : std::clamp(in.entries<std::int64_t>(1)[row], -kMostPlaces, kMostPlaces);
}

Vector change_exact(const Operands& in, Change change) {
  const std::int64_t scale = in.call().argument(0).type().scale;
  const DataType& type = in.call().type();
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    Int128 value = in[0].vector().integer(in[0].at(row));
    if (change == Change::Abs) {
      value = value < 0 ? -value : value;
    } else if (change == Change::Sign) {
      value = (value > 0 ? 1 : value < 0 ? -1 : 0) * ten_to(scale);
    } else if (const std::int64_t places = places_of(in, row); places < scale) {
      value = without_digits(value, scale - places, change);
      if (value != 0) value *= ten_to(type.scale - places);
    }
    const bool fits =
        type.id == Decimal ? value < ten_to(type.precision) && -value < ten_to(type.precision) : value == wrapped(value, type.id);
    if (!fits && in.call().session().overflow_fails)
      throw ValueError(sqlstate::kNumericOutOfRange, "the result overflows " + to_text(type.or_null()));
    if (type.id != Decimal) out.push_integer(wrapped(value, type.id));
    else if (fits) out.push_integer(value);
    else out.push_null();
  });
}

double round_real(double value, std::int64_t places, Change change) {
  if (!std::isfinite(value)) return value;
  if (places >= 0 && places <= kMaxShortPrecision) {
    // The fast path: far from a rounding boundary, the error of one multiplication cannot matter.
    const auto factor = static_cast<double>(static_cast<std::int64_t>(ten_to(places)));
    const double moved = std::abs(value) * factor + (change == Change::Round ? 0.5 : 0);
    const double whole = std::floor(moved);
    if (moved < 1e11 && moved - whole > 1e-3 && moved - whole < 1 - 1e-3) return whole == 0 ? 0 : std::copysign(whole / factor, value);
  }
  DecimalDigits digits(value);
  digits.round(places, change == Change::Round ? DecimalDigits::Cut::HalfAwayFromZero : DecimalDigits::Cut::TowardZero);
  return digits.to_double();
}

Vector change_real(const Operands& in, Change change) {
  const bool is_float = in.call().type().id == Float;
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    double value = is_float ? in.entries<float>(0)[row] : in.entries<double>(0)[row];
    switch (change) {
      case Change::Abs: value = std::abs(value); break;
      case Change::Sign: value = value > 0 ? 1 : value < 0 ? -1 : value; break;
      case Change::Floor: value = std::floor(value); break;
      case Change::Ceil: value = std::ceil(value); break;
      default: value = round_real(value, places_of(in, row), change);
    }
    if (is_float) out.push(static_cast<float>(value));
    else out.push(value);
  });
}

template <Change How>
Vector changed(const Operands& in) {
  return in.call().type().is_real() ? change_real(in, How) : change_exact(in, How);
}

DataType number_type(Call& call) {
  if (call.type(0).id == Null) call.take(0, Int);
  if (!call.type(0).is_number()) call.refuse(0, "a number");
  return call.type(0);
}

Expression bind_abs(Call& call) { return call.returns(call.count(1, 1).type(0).is_interval() ? call.type(0) : number_type(call)); }

Expression bind_sign(Call& call) {
  const DataType type = number_type(call.count(1, 1));
  return type.id == Decimal && type.precision == type.scale ? call.returns_exactly(type.or_null()) : call.returns(type);
}

Expression bind_floor(Call& call) {
  if (call.count(1, 2).size() == 2) return bind_time_rounding(call);
  const DataType type = number_type(call);
  if (type.is_integer()) return call[0];
  return call.returns(type.id == Decimal ? DataType::of(Decimal, type.precision, 0) : type);
}

template <Change How>
KernelPtr floor_kernel(const Expression& call) {
  if (call.arguments().size() == 1) return kernel_of(&changed<How>);
  return time_rounding_kernel(call, How == Change::Floor ? Toward::Past : Toward::Future);
}

Expression bind_round(Call& call) {
  const DataType type = number_type(default_integer(call.count(1, 2), 1, 0).take(1, BigInt));
  if (type.id != Decimal) return call.returns(type);
  if (!call[1].is_constant() || call[1].is_null()) return call.returns_exactly(type.or_null());
  if (call[1].value().integer() >= type.scale) return call[0];
  const int scale = static_cast<int>(std::max<Int128>(call[1].value().integer(), 0));
  const int precision = 1 + type.precision - type.scale + scale;
  if (precision > kMaxPrecision) return call.returns_exactly(DataType::of(Decimal, kMaxPrecision, 0).or_null());
  return call.returns(DataType::of(Decimal, precision, scale));
}

Expression bind_extreme(Call& call) {
  const DataType type = call.count(1, Expression::kLargest).unify();
  if (type.id == Map || type.id == Multiset) call.refuse(0, "values that can be ordered");
  return call.returns(type);
}

template <class T>
Vector extreme_integers(const Operands& in, int direction) {
  Vector result = in.expanded(0)->copy();
  const std::span<T> out = result.edit<T>();
  for (std::size_t i = 1; i < in.count(); ++i) {
    const Entries<T> other = in.entries<T>(i);
    for (std::size_t row = 0; row < out.size(); ++row)
      out[row] = direction > 0 ? std::max(out[row], other[row]) : std::min(out[row], other[row]);
  }
  return result;
}

template <int Direction>
Vector extreme(const Operands& in) {
  if (in[0].vector().storage() == Storage::Int32) return extreme_integers<std::int32_t>(in, Direction);
  if (in[0].vector().storage() == Storage::Int64) return extreme_integers<std::int64_t>(in, Direction);
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    const Operand* best = &in[0];
    for (std::size_t i = 1; i < in.count(); ++i) {
      if (compare(in[i].vector(), in[i].at(row), best->vector(), best->at(row)) * Direction > 0) best = &in[i];
    }
    out.append(best->vector(), best->at(row), 1);
  });
}

double power(double base, double exponent) {
  const bool is_undefined = std::isnan(exponent) || (std::isinf(exponent) && std::abs(base) == 1);  // where C returns 1
  return is_undefined ? std::numeric_limits<double>::quiet_NaN() : std::pow(base, exponent);
}
double logarithm(double base, double x) { return std::log(x) / std::log(base); }
double angle(double y, double x) { return std::atan2(y, x); }

Expression bind_log(Call& call) {
  if (call.takes({Double, Double}, 1).size() == 1) return make_call("LN", call.arguments(), call.session());
  return call.returns(Double);
}

Expression real_constant(Call& call, double value) {
  call.count(0, 0);
  return Expression::constant(Datum::of_real(value), DataType::of(Double).not_null());
}

/// java.util.Random, so that a seed gives Flink's numbers.
class JavaRandom {
 public:
  explicit JavaRandom(std::int64_t seed) : state_(static_cast<std::uint64_t>(seed) ^ kMultiplier) {}

  double next_double() {
    const std::int64_t high = next(26);
    return static_cast<double>((high << 27) + next(27)) * 0x1p-53;
  }

  std::int32_t next_below(std::int64_t bound) {
    if (bound <= 0) throw ValueError("the bound must be greater than 0");
    if ((bound & (bound - 1)) == 0) return static_cast<std::int32_t>(bound * next(31) >> 31);
    std::int64_t bits = next(31);
    while (bits - bits % bound + bound - 1 > std::numeric_limits<std::int32_t>::max()) bits = next(31);
    return static_cast<std::int32_t>(bits % bound);
  }

 private:
  static constexpr std::uint64_t kMultiplier = 0x5deece66d;

  std::int64_t next(int bits) {
    state_ = (state_ * kMultiplier + 11) & ((std::uint64_t{1} << 48) - 1);
    return static_cast<std::int64_t>(state_ >> (48 - bits));
  }

  std::uint64_t state_;
};

/// RAND([seed]) and RAND_INTEGER([seed,] bound). A seed from a column restarts the generator for each row.
class RandomKernel final : public Kernel {
 public:
  explicit RandomKernel(const Expression& call) : has_bound_(call.type().id == Int) {
    const bool has_seed = call.arguments().size() > (has_bound_ ? 1 : 0);
    seed_varies_ = has_seed && !call.argument(0).is_constant();
    std::int64_t seed = 0;
    if (has_seed && !seed_varies_ && !call.argument(0).is_null()) seed = static_cast<std::int64_t>(call.argument(0).value().integer());
    else if (getentropy(&seed, sizeof seed) != 0) throw Failure("the system could not generate random bytes");
    random_ = JavaRandom(seed);
  }

  Vector run(const Operands& in) override {
    return built_by_row(in, [&](Vector& out, std::size_t row) {
      if (seed_varies_) random_ = JavaRandom(in.entries<std::int32_t>(0)[row]);
      if (has_bound_) out.push(random_.next_below(in.entries<std::int32_t>(in.count() - 1)[row]));
      else out.push(random_.next_double());
    });
  }

 private:
  bool has_bound_;
  bool seed_varies_ = false;
  JavaRandom random_{0};
};

template <auto Math>
constexpr Function real_function(std::string_view name) {
  return {name, &gives<Double, Double>, [](const Expression&) { return kernel_calling(static_cast<double (*)(double)>(Math)); }};
}

constexpr std::array kFunctions{
    Function{"ABS", &bind_abs, &by_batch<&changed<Change::Abs>>},
    Function{"SIGN", &bind_sign, &by_batch<&changed<Change::Sign>>},
    Function{"FLOOR", &bind_floor, &floor_kernel<Change::Floor>},
    Function{"CEIL", &bind_floor, &floor_kernel<Change::Ceil>},
    Function{"CEILING", [](Call& call) { return make_call("CEIL", call.arguments(), call.session()); }},
    Function{"ROUND", &bind_round, &by_batch<&changed<Change::Round>>},
    Function{"TRUNCATE", &bind_round, &by_batch<&changed<Change::Truncate>>},
    Function{"MOD", [](Call& call) { return make_call("%", call.count(2, 2).arguments(), call.session()); }},
    Function{"GREATEST", &bind_extreme, &by_batch<&extreme<1>>},
    Function{"LEAST", &bind_extreme, &by_batch<&extreme<-1>>},
    Function{"POWER", &gives<Double, Double, Double>, &by_row<&power>},
    Function{"ATAN2", &gives<Double, Double, Double>, &by_row<&angle>},
    Function{"LOG", &bind_log, &by_row<&logarithm>},
    real_function<[](double x) { return std::sqrt(x); }>("SQRT"),
    real_function<[](double x) { return std::exp(x); }>("EXP"),
    real_function<[](double x) { return std::log(x); }>("LN"),
    real_function<[](double x) { return std::log10(x); }>("LOG10"),
    real_function<[](double x) { return logarithm(2, x); }>("LOG2"),
    real_function<[](double x) { return std::sin(x); }>("SIN"),
    real_function<[](double x) { return std::cos(x); }>("COS"),
    real_function<[](double x) { return std::tan(x); }>("TAN"),
    real_function<[](double x) { return 1 / std::tan(x); }>("COT"),
    real_function<[](double x) { return std::asin(x); }>("ASIN"),
    real_function<[](double x) { return std::acos(x); }>("ACOS"),
    real_function<[](double x) { return std::atan(x); }>("ATAN"),
    real_function<[](double x) { return std::sinh(x); }>("SINH"),
    real_function<[](double x) { return std::cosh(x); }>("COSH"),
    real_function<[](double x) { return std::tanh(x); }>("TANH"),
    real_function<[](double x) { return x * (180 / std::numbers::pi); }>("DEGREES"),
    real_function<[](double x) { return x * (std::numbers::pi / 180); }>("RADIANS"),
    Function{"PI", [](Call& call) { return real_constant(call, std::numbers::pi); }},
    Function{"E", [](Call& call) { return real_constant(call, std::numbers::e); }},
    Function{.name = "RAND",
             .bind = [](Call& call) { return call.takes({Int}, 1).returns(Double); },
             .kernel = &by_class<RandomKernel>,
             .varies = Function::Varies::ByCall},
    Function{.name = "RAND_INTEGER",
             .bind = [](Call& call) { return call.takes({Int, Int}, 1).returns(Int); },
             .kernel = &by_class<RandomKernel>,
             .varies = Function::Varies::ByCall},
};

}  // namespace of_numbers
}  // namespace

std::span<const Function> number_functions() { return of_numbers::kFunctions; }

}  // namespace weir::rows
