// Loops over whole columns that the compiler can vectorize, for kernels that are Cheap. Only for this folder.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <type_traits>

#include <weir/rows/kernel.hpp>

namespace weir::rows {

/// The unsigned type in which sums and products of T wrap around. Floating-point types are unchanged.
template <class T>
struct WrappingOf {
  using Type = T;
};
template <>
struct WrappingOf<std::int32_t> {
  using Type = std::uint32_t;
};
template <>
struct WrappingOf<std::int64_t> {
  using Type = std::uint64_t;
};
template <>
struct WrappingOf<Int128> {
  __extension__ using Type = unsigned __int128;
};

template <class T>
constexpr T wrapped_sum(T a, T b) {
  using Wrapping = typename WrappingOf<T>::Type;
  return static_cast<T>(static_cast<Wrapping>(a) + static_cast<Wrapping>(b));
}
template <class T>
constexpr T wrapped_difference(T a, T b) {
  using Wrapping = typename WrappingOf<T>::Type;
  return static_cast<T>(static_cast<Wrapping>(a) - static_cast<Wrapping>(b));
}
template <class T>
constexpr T wrapped_product(T a, T b) {
  using Wrapping = typename WrappingOf<T>::Type;
  return static_cast<T>(static_cast<Wrapping>(a) * static_cast<Wrapping>(b));
}

/// 10^exponent, up to 10^38.
inline Int128 units_of_one(int exponent) {
  static constexpr auto kPowers = [] {
    std::array<Int128, kMaxPrecision + 1> powers{1};
    for (std::size_t i = 1; i < powers.size(); ++i) powers[i] = powers[i - 1] * 10;
    return powers;
  }();
  return kPowers[static_cast<std::size_t>(exponent)];
}

/// Truncates a number to the width of an integer type.
constexpr std::int64_t wrapped_to(TypeId type, std::int64_t value) {
  const int unused = type == TypeId::TinyInt ? 56 : type == TypeId::SmallInt ? 48 : type == TypeId::Int ? 32 : 0;
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(value) << unused) >> unused;
}

/// Calls visit(std::type_identity<T>) for Int32, Int64 or Int128.
template <class Visit>
decltype(auto) with_exact_entries(Storage storage, Visit&& visit) {
  if (storage == Storage::Int32) return visit(std::type_identity<std::int32_t>());
  if (storage == Storage::Int64) return visit(std::type_identity<std::int64_t>());
  return visit(std::type_identity<Int128>());
}

/// The same for Float and Double too.
template <class Visit>
decltype(auto) with_number_entries(Storage storage, Visit&& visit) {
  if (storage == Storage::Float) return visit(std::type_identity<float>());
  if (storage == Storage::Double) return visit(std::type_identity<double>());
  return with_exact_entries(storage, visit);
}

/// Applies the function to each entry.
template <class Out, class In, class F>
Vector map_entries(const Vector& in, F function) {
  Vector result(kStorageOf<Out>, in.size());
  Out* __restrict const out = result.edit<Out>().data();
  const In* const values = in.values<In>().data();
  for (std::size_t row = 0, size = in.size(); row < size; ++row) out[row] = function(values[row]);
  return result;
}

/// Applies the function to the two operands of each row.
template <class Out, class A, class B, class F>
Vector map_pairs(Entries<A> a, Entries<B> b, std::size_t size, F function) {
  Vector result(kStorageOf<Out>, size);
  Out* __restrict const out = result.edit<Out>().data();
  if (a.mask == 0 && b.mask == 0) {
    std::fill_n(out, size, function(a[0], b[0]));
  } else if (a.mask == 0) {
    const A constant = a[0];
    for (std::size_t row = 0; row < size; ++row) out[row] = function(constant, b.data[row]);
  } else if (b.mask == 0) {
    const B constant = b[0];
    for (std::size_t row = 0; row < size; ++row) out[row] = function(a.data[row], constant);
  } else {
    for (std::size_t row = 0; row < size; ++row) out[row] = function(a.data[row], b.data[row]);
  }
  return result;
}

}  // namespace weir::rows
