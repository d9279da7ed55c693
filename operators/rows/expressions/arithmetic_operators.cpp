// The arithmetic operators + - * / % and negation. Integers wrap around, a decimal that overflows becomes NULL, and an exact division by
// zero fails.
//
// Integers and floating-point numbers are cast to their common type. The operands of a decimal operation keep their own scales.
#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include <weir/rows/calls.hpp>
#include <weir/rows/column_loops.hpp>
#include <weir/rows/operator_tables.hpp>
#include <weir/rows/type_rules.hpp>

namespace weir::rows {
namespace {

char sign_of_call(const Expression& call) { return call.name().front(); }

[[noreturn]] void fail_overflow(const Operands& in, std::size_t row) {
  in.fail(row, sqlstate::kNumericOutOfRange, "overflow of " + name_of(in.call().type()));
}

/// TINYINT and SMALLINT are computed in 32 bits.
Vector wrapped_to_type(Vector result, TypeId type) {
  if (type != TypeId::TinyInt && type != TypeId::SmallInt) return result;
  for (std::int32_t& value : result.edit<std::int32_t>()) value = static_cast<std::int32_t>(wrapped_to(type, value));
  return result;
}

/// Returns an operand in the result's storage type, multiplied by a power of ten. `room` owns the values if they had to be converted.
template <class T>
Entries<T> widened_operand(const Operand& operand, int zeros, std::optional<Vector>& room) {
  const Vector& vector = operand.vector();
  if constexpr (!std::is_floating_point_v<T> && !std::is_same_v<T, std::int32_t>) {
    if (vector.storage() != kStorageOf<T> || zeros != 0) {
      const auto factor = static_cast<T>(units_of_one(zeros));
      room = with_exact_entries(vector.storage(), [&]<class In>(std::type_identity<In>) {
        return map_entries<T, In>(vector, [factor](In value) { return wrapped_product(static_cast<T>(value), factor); });
      });
    }
  }
  return {(room ? *room : vector).template values<T>().data(), operand.mask};
}

/// Returns a decimal or integer operand in 64 bits, or nullopt if one of its entries needs more. `room` is as above.
std::optional<Entries<std::int64_t>> short_operand(const Operand& operand, std::optional<Vector>& room) {
  if (operand.vector().storage() != Storage::Int128) return widened_operand<std::int64_t>(operand, 0, room);
  const std::span<const Int128> values = operand.vector().values<Int128>();
  std::int64_t* __restrict const out = room.emplace(Storage::Int64, values.size()).edit<std::int64_t>().data();
  std::int64_t lost = 0;
  for (std::size_t row = 0; row < values.size(); ++row) {
    const auto low = static_cast<std::int64_t>(values[row]);
    out[row] = low;
    lost |= static_cast<std::int64_t>(values[row] >> 64) ^ (low >> 63);
  }
  if (lost != 0) return std::nullopt;
  return Entries<std::int64_t>{out, operand.mask};
}

/// The fast path for a sum, difference or product in 128 bits whose operands all fit in 64. The result then has at most 38 digits, and one
/// machine multiplication per operand suffices. Returns nullopt for other values, and if the result must be rounded.
std::optional<Vector> compute_from_short_operands(const Operands& in) {
  const Expression& call = in.call();
  const char sign = sign_of_call(call);
  const int a_zeros = call.type().scale - call.argument(0).type().scale;
  const int b_zeros = call.type().scale - call.argument(1).type().scale;
  const bool adds = (sign == '+' || sign == '-') && std::min(a_zeros, b_zeros) >= 0 && std::max(a_zeros, b_zeros) <= kMaxShortPrecision;
  const bool multiplies = sign == '*' && a_zeros == call.argument(1).type().scale;
  if (call.type().storage() != Storage::Int128 || !(adds || multiplies)) return std::nullopt;
  std::optional<Vector> left;
  std::optional<Vector> right;
  const auto a = short_operand(in[0], left);
  const auto b = a ? short_operand(in[1], right) : std::nullopt;
  if (!a || !b) return std::nullopt;
  if (multiplies) return map_pairs<Int128>(*a, *b, in.size(), [](std::int64_t x, std::int64_t y) { return Int128{x} * y; });
  const auto a_factor = static_cast<std::int64_t>(units_of_one(a_zeros));
  const auto b_factor = static_cast<std::int64_t>(units_of_one(b_zeros)) * (sign == '-' ? -1 : 1);
  return map_pairs<Int128>(*a, *b, in.size(), [=](std::int64_t x, std::int64_t y) { return Int128{x} * a_factor + Int128{y} * b_factor; });
}

/// The fast path for operations that cannot fail: floating-point numbers, wrapping integers, and decimals whose type fits every result.
template <class T>
Vector compute_freely(const Operands& in) {
  const Expression& call = in.call();
  const char sign = sign_of_call(call);
  const auto zeros = [&](std::size_t i) { return sign == '*' ? 0 : call.type().scale - call.argument(i).type().scale; };
  std::optional<Vector> left;
  std::optional<Vector> right;
  const Entries<T> a = widened_operand<T>(in[0], zeros(0), left);
  const Entries<T> b = widened_operand<T>(in[1], zeros(1), right);
  if constexpr (std::is_floating_point_v<T>) {
    if (sign == '/') return map_pairs<T>(a, b, in.size(), [](T x, T y) { return x / y; });
    if (sign == '%') return map_pairs<T>(a, b, in.size(), [](T x, T y) { return std::fmod(x, y); });
  }
  if (sign == '+') return map_pairs<T>(a, b, in.size(), [](T x, T y) { return wrapped_sum(x, y); });
  if (sign == '-') return map_pairs<T>(a, b, in.size(), [](T x, T y) { return wrapped_difference(x, y); });
  return map_pairs<T>(a, b, in.size(), [](T x, T y) { return wrapped_product(x, y); });
}

KernelPtr free_arithmetic_kernel(const Expression&) {
  return kernel_of([](const Operands& in) {
    if (std::optional<Vector> result = compute_from_short_operands(in)) return std::move(*result);
    const DataType& type = in.call().type();
    return wrapped_to_type(with_number_entries(type.storage(), [&]<class T>(std::type_identity<T>) { return compute_freely<T>(in); }),
                           type.id);
  });
}

/// Returns the multiplier with which 32-bit numbers can be divided by a divisor from 2 to 2^32 - 1, or 0 for any other divisor. See Lemire,
/// Kaser and Kurz, "Faster remainder by direct computation".
std::uint64_t reciprocal_of(std::int64_t divisor) {
  return divisor > 1 && divisor >> 32 == 0 ? ~std::uint64_t{0} / static_cast<std::uint64_t>(divisor) + 1 : 0;
}

template <class T>
Vector divide_integers(const Operands& in) {
  const Entries<T> a = in.entries<T>(0);
  const Entries<T> b = in.entries<T>(1);
  const bool remainder = sign_of_call(in.call()) == '%';
  const std::uint64_t reciprocal = in[1].is_constant() ? reciprocal_of(b[0]) : 0;
  Vector result = in.result();
  T* __restrict const out = result.edit<T>().data();
  for (std::size_t row = 0, size = in.size(); row < size; ++row) {
    const T x = a[row];
    const T y = b[row];
    T quotient = 0;
    if (reciprocal != 0 && std::int64_t{x} >> 32 == 0) quotient = static_cast<T>(Int128{reciprocal} * x >> 64);
    else if (y == -1) quotient = wrapped_difference(T{0}, x);
    else if (y != 0) quotient = x / y;
    else if (!in.skips(row)) in.fail(row, sqlstate::kDivisionByZero, "division by zero");
    out[row] = remainder ? wrapped_difference(x, wrapped_product(quotient, y)) : quotient;
  }
  return wrapped_to_type(std::move(result), in.call().type().id);
}

Int128 exact_integer_result(char sign, Int128 a, Int128 b) {
  switch (sign) {
    case '+': return a + b;
    case '-': return a - b;
    case '*': return a * b;
    case '/': return a / b;
    default: return a % b;
  }
}

/// Returns the remainder of a / b, in units of the larger scale.
Scaled decimal_remainder(Scaled a, Scaled b) {
  if (a.scale >= b.scale) {
    Int128 divisor = 0;
    return {__builtin_mul_overflow(b.units, units_of_one(a.scale - b.scale), &divisor) ? a.units : a.units % divisor, a.scale};
  }
  using Unsigned = WrappingOf<Int128>::Type;
  const auto divisor = static_cast<Unsigned>(b.units < 0 ? -b.units : b.units);
  Unsigned rest = static_cast<Unsigned>(a.units < 0 ? -a.units : a.units) % divisor;
  for (int scale = a.scale; scale < b.scale; ++scale) {
    const Unsigned twice = rest * 2 % divisor;  // ten times the rest may not fit
    rest = (twice * 2 % divisor * 2 % divisor + twice) % divisor;
  }
  return {a.units < 0 ? -static_cast<Int128>(rest) : static_cast<Int128>(rest), b.scale};
}

/// The fast path for wide decimals with small values, whose product or quotient fits in 128 bits. Returns nullopt for other values.
std::optional<Int128> short_decimal_result(char sign, Scaled a, Scaled b, DecimalType type) {
  if (a.units != static_cast<std::int64_t>(a.units) || b.units != static_cast<std::int64_t>(b.units)) return std::nullopt;
  if (sign == '*' && a.scale + b.scale == type.scale) return a.units * b.units;
  const int zeros = type.scale - a.scale + b.scale;
  if (sign != '/' || zeros < 0 || zeros > kMaxShortPrecision) return std::nullopt;
  const Int128 twice = a.units * units_of_one(zeros) * 2 / b.units;
  return (twice + (twice < 0 ? -1 : 1)) / 2;
}

Result<Int128> exact_decimal_result(char sign, Scaled a, Scaled b, DecimalType type) {
  if (const auto units = short_decimal_result(sign, a, b, type)) return *units;
  switch (sign) {
    case '+': return add_decimals(a, b, type);
    case '-': return add_decimals(a, {-b.units, b.scale}, type);
    case '*': return multiply_decimals(a, b, type);
    case '/': return divide_decimals(a, b, type);
    default: return rescale(decimal_remainder(a, b), type, Rounding::HalfAwayFromZero);
  }
}

/// Computes each result exactly, and checks that it fits.
Vector compute_checked(const Operands& in) {
  if (std::optional<Vector> result = compute_from_short_operands(in)) return std::move(*result);
  const Expression& call = in.call();
  const DataType& type = call.type();
  const char sign = sign_of_call(call);
  const int a_scale = call.argument(0).type().scale;
  const int b_scale = call.argument(1).type().scale;
  std::optional<Vector> left;
  std::optional<Vector> right;
  const Entries<Int128> a = widened_operand<Int128>(in[0], 0, left);
  const Entries<Int128> b = widened_operand<Int128>(in[1], 0, right);
  Vector result(type);
  result.reserve(in.size());
  for (std::size_t row = 0; row < in.size(); ++row) {
    if (in.skips(row)) {
      result.push_integer(0);
    } else if (b[row] == 0 && (sign == '/' || sign == '%')) {
      in.fail(row, sqlstate::kDivisionByZero, "division by zero");
    } else if (type.is_integer()) {
      const Int128 value = exact_integer_result(sign, a[row], b[row]);
      if (value != wrapped_to(type.id, static_cast<std::int64_t>(value))) fail_overflow(in, row);
      result.push_integer(value);
    } else if (const auto units = exact_decimal_result(sign, {a[row], a_scale}, {b[row], b_scale}, type.digits())) {
      result.push_integer(*units);
    } else {
      if (call.session().overflow_fails) fail_overflow(in, row);
      result.push_null();
    }
  }
  return result;
}

KernelPtr checked_arithmetic_kernel(const Expression& call) {
  if (!call.type().is_integer() || call.session().overflow_fails) return kernel_of(&compute_checked);
  return kernel_of(call.type().id == TypeId::BigInt ? &divide_integers<std::int64_t> : &divide_integers<std::int32_t>);
}

Vector negate_numbers(const Operands& in) {
  const VectorPtr operand = in.expanded(0);
  Vector result = with_number_entries(operand->storage(), [&]<class T>(std::type_identity<T>) {
    return map_entries<T, T>(*operand, [](T value) { return wrapped_product(value, T{-1}); });
  });
  return wrapped_to_type(std::move(result), in.call().type().id);
}

Expression bind_arithmetic(Call& call);
Expression bind_sign(Call& call);

constexpr std::string_view kArithmeticSigns = "+-*/%";

constexpr std::array<Function, 5> arithmetic_by_sign(KernelPtr (*kernel)(const Expression&), Function::Cost cost) {
  std::array<Function, 5> functions;
  for (std::size_t i = 0; i < functions.size(); ++i) {
    functions[i] = {.name = kArithmeticSigns.substr(i, 1), .bind = &bind_arithmetic, .kernel = kernel, .cost = cost};
  }
  return functions;
}

constexpr auto kFreeArithmetic = arithmetic_by_sign(&free_arithmetic_kernel, Function::Cost::Cheap);
constexpr auto kCheckedArithmetic = arithmetic_by_sign(&checked_arithmetic_kernel, Function::Cost::Guarded);
constexpr Function kNegate = {.name = "NEGATE",
                              .bind = &bind_sign,
                              .kernel = [](const Expression&) { return kernel_of(&negate_numbers); },
                              .cost = Function::Cost::Cheap};

Expression free_arithmetic(Call& call, const DataType& type) {
  return plain_call(kFreeArithmetic[kArithmeticSigns.find(call.function().name)], call.arguments(), type);
}

Expression checked_arithmetic(Call& call, DataType type) {
  type.nullable = type.nullable || call.type(0).nullable || call.type(1).nullable;
  const Function& function = kCheckedArithmetic[kArithmeticSigns.find(call.function().name)];
  return Expression::call(function, call.arguments(), std::move(type), {.overflow_fails = call.session().overflow_fails});
}

Expression bind_decimal_arithmetic(Call& call, char sign) {
  const DecimalType a = as_decimal(call.type(0)).digits();
  const DecimalType b = as_decimal(call.type(1)).digits();
  const DecimalType digits = sign == '*'   ? digits_of_product(a, b)
                             : sign == '/' ? digits_of_quotient(a, b)
                             : sign == '%' ? digits_of_remainder(a, b)
                                           : digits_of_sum(a, b);
  DataType type = DataType::of(TypeId::Decimal, digits.precision, digits.scale);
  const bool has_room = digits.precision < kMaxPrecision;
  if (has_room && sign != '/' && sign != '%') return free_arithmetic(call, type);
  type.nullable = !has_room;
  return checked_arithmetic(call, std::move(type));
}

Expression bind_plain_arithmetic(Call& call, const DataType& type) {
  for (Expression& operand : call.arguments()) operand = with_entries_of(operand, type, call.session());
  const bool may_fail = call.function().name == "/" || call.function().name == "%" || call.session().overflow_fails;
  return type.is_integer() && may_fail ? checked_arithmetic(call, type) : free_arithmetic(call, type);
}

Expression bind_sign(Call& call) {
  const DataType& type = call.count(1, 1).type(0);
  if (!type.is_number() && !type.is_interval() && type.id != TypeId::Null)
    throw CallError(name_of(type) + " cannot be used with a unary plus or minus", 0);
  if (call.function().name == "+" || type.id == TypeId::Null) return call[0];
  if (type.is_integer() && call.session().overflow_fails) return make_call("-", {integer_of(0, type.id), call[0]}, call.session());
  return plain_call(kNegate, {call[0]}, type);
}

Expression bind_arithmetic(Call& call) {
  const char sign = call.function().name.front();
  if (call.size() == 1 && (sign == '+' || sign == '-')) return bind_sign(call);
  call.count(2, 2);
  for (std::size_t i = 0; i < 2; ++i) {
    if (call.type(i).id == TypeId::Null && (call.type(1 - i).is_number() || call.type(1 - i).id == TypeId::Null)) {
      return null_of(call.type(1 - i));
    }
  }
  if (!call.type(0).is_number() || !call.type(1).is_number()) return bind_time_arithmetic(call);
  const DataType type = *common_type(call.type(0), call.type(1));
  const DataType divisor = call.type(1);
  const Expression result = type.id == TypeId::Decimal ? bind_decimal_arithmetic(call, sign) : bind_plain_arithmetic(call, type);
  return sign == '%' && type.is_exact() && result.type().scale == 0 ? cast_to(result, divisor, {}) : result;
}

}  // namespace

std::span<const Function> arithmetic_operators() {
  static constexpr std::array kAll = {kFreeArithmetic[0], kFreeArithmetic[1], kFreeArithmetic[2],
                                      kFreeArithmetic[3], kFreeArithmetic[4], kNegate};
  return kAll;
}

}  // namespace weir::rows
