// PostgreSQL's functions of numbers.
#include <array>
#include <charconv>
#include <cmath>
#include <functional>
#include <limits>

#include <weir/rows/operator_tables.hpp>
#include <weir/rows/over_operators.hpp>
#include <weir/rows/type_rules.hpp>
#include <weir/sql/postgres_overrides.hpp>

namespace weir::sql::of_postgres {
namespace {

/// The result for an integer is not an integer, so a later division keeps its fraction. ROUND of a floating-point number is half to even.
Expression bind_rounding(Call& call) {
  Expression result = flink(call);
  if (result.type().is_integer()) return cast_to(result, as_decimal(result.type()), call.session());
  if (call.function().name != "ROUND" || call.size() != 1 || !result.type().is_real()) return result;
  return call.takes({Double}).returns(Double);
}

double round_half_even(double value) { return std::nearbyint(value); }

constexpr const char* kFractionOfMonth = "PostgreSQL converts a fraction of a month to days, which Weir does not support";

/// Binds `+`, `-` and `*`. Only those of floating-point numbers have their own kernel.
Expression bind_sum_or_product(Call& call) {
  Expression result = flink(call);
  if (call.function().name == "*" && result.type().id == IntervalMonths && !call.type(0).is_integer() && !call.type(1).is_integer())
    throw CallError(sqlstate::kFeatureNotSupported, kFractionOfMonth);
  if (call.size() != 2 || !result.type().is_real() || result.is_null()) return result;
  return call.cast(0, result.type()).cast(1, result.type()).returns(result.type());
}

[[noreturn]] void fail_real_overflow() { throw ValueError(sqlstate::kNumericOutOfRange, "the floating-point value is out of range"); }

template <class Operation, class Real>
KernelPtr checked_real_kernel() {
  return each_row<Real, Real, Real>([](Real a, Real b) {
    const Real result = Operation()(a, b);
    if (std::isinf(result) && std::isfinite(a) && std::isfinite(b)) fail_real_overflow();
    return result;
  });
}

template <class Operation>
KernelPtr sum_or_product_kernel(const Expression& call) {
  return call.type().id == Float ? checked_real_kernel<Operation, float>() : checked_real_kernel<Operation, double>();
}

float checked_float(double value) {
  const auto result = static_cast<float>(value);
  if (std::isinf(result) && std::isfinite(value)) fail_real_overflow();
  return result;
}

/// Passes Flink's result as a last argument to finite_result().
Expression bind_finite(Call& call) {
  const std::string_view name = call.function().name;
  Expression result = flink(call, name == "LOG" && call.size() == 1 ? "LOG10" : name, call.arguments());
  if (result.type().id == IntervalMonths) throw CallError(sqlstate::kFeatureNotSupported, kFractionOfMonth);
  if (!result.type().is_real()) return result;
  call.arguments().push_back(result);
  for (std::size_t i = 0; i < call.size(); ++i) call.take(i, Double);
  return cast_to(folded(call.returns(Double)), result.type(), call.session());
}

[[noreturn]] void fail_not_finite(std::string_view name, double first, double second) {
  if (name == "/" && second == 0) throw ValueError(sqlstate::kDivisionByZero, "division by zero");
  if (name == "LN" || name.starts_with("LOG")) throw ValueError(sqlstate::kInvalidLogarithm, "the logarithm is undefined");
  if ((name == "SQRT" || name == "POWER") && first <= 0) throw ValueError(sqlstate::kInvalidPower, "the result is undefined");
  throw ValueError(sqlstate::kNumericOutOfRange, "the result is undefined or out of range");
}

/// PostgreSQL fails where finite arguments give NaN or an infinity.
Vector finite_result(const Operands& in) {
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    const auto value = [&](std::size_t index) { return in.entries<double>(index)[row]; };
    const std::size_t last = in.count() - 1;
    if (!std::isfinite(value(last)) && std::isfinite(value(0)) && std::isfinite(value(last - 1)))
      fail_not_finite(in.call().name(), value(0), value(1));
    out.push(value(last));
  });
}

constexpr Function finite_function(std::string_view name) { return {name, &bind_finite, &by_batch<&finite_result>}; }

Expression bind_extreme(Call& call) {
  const DataType type = flink(call).type();
  call.unify();
  return call.returns(type);
}

/// GREATEST and LEAST, which ignore NULLs.
template <int Direction>
Vector extreme(const Operands& in) {
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    const Operand* best = &in[0];
    for (std::size_t i = 1; i < in.count(); ++i) {
      if (in[i].is_null(row)) continue;
      if (best->is_null(row) || compare(in[i].vector(), in[i].at(row), best->vector(), best->at(row)) * Direction > 0) best = &in[i];
    }
    out.append(best->vector(), best->at(row), 1);
  });
}

template <class Real>
bool significant_digits(std::string& out, Real value) {
  std::array<char, 32> text{};
  const int digits = std::numeric_limits<Real>::digits10;
  out.assign(text.data(), std::to_chars(text.data(), text.data() + text.size(), value, std::chars_format::general, digits).ptr);
  return true;
}

KernelPtr digits_kernel(const Expression& call) {
  return call.argument(0).type().id == Float ? kernel_calling(&significant_digits<float>) : kernel_calling(&significant_digits<double>);
}

constexpr std::array kNumberOverrides{
    Function{"ROUND", &bind_rounding, &by_row<&round_half_even>},
    Function{"FLOOR", &bind_rounding},
    Function{"CEIL", &bind_rounding},
    Function{"SIGN", &bind_rounding},
    Function{"+", &bind_sum_or_product, &sum_or_product_kernel<std::plus<>>},
    Function{"-", &bind_sum_or_product, &sum_or_product_kernel<std::minus<>>},
    Function{"*", &bind_sum_or_product, &sum_or_product_kernel<std::multiplies<>>},
    finite_function("/"),
    finite_function("POWER"),
    finite_function("SQRT"),
    finite_function("EXP"),
    finite_function("LN"),
    finite_function("LOG"),
    finite_function("LOG10"),
    finite_function("ASIN"),
    finite_function("ACOS"),
    Function{"GREATEST", &bind_extreme, &by_batch<&extreme<1>>, kSeesNulls},
    Function{"LEAST", &bind_extreme, &by_batch<&extreme<-1>>, kSeesNulls},
    Function{"AS REAL", &gives<Float, Double>, &by_row<&checked_float>},
    Function{"SIGNIFICANT DIGITS", [](Call& call) { return call.returns(VarChar); }, &digits_kernel},
    Function{"SORT KEY", &gives<BigInt, Double>, &by_row<&measure_of_real>},
};

}  // namespace

std::span<const Function> number_overrides() { return kNumberOverrides; }

}  // namespace weir::sql::of_postgres
