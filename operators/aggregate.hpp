// An aggregate folds records into an accumulator that can be merged with others: the form that rolling values,
// windows and sliced windows share. An aggregate is a value with five members:
//
//   Input, Accumulator (a Record), Result (a Record)
//   Accumulator create() const
//   void add(Accumulator&, const Input&) const
//   void merge(Accumulator&, const Accumulator& other) const      // `other` came later, or order does not matter
//   Result result(const Accumulator&) const
//
// count(), sum(&T::m), mean(&T::m), min(&T::m), max(&T::m), min_by, max_by make the usual ones; aggregate<T>(…) makes one of
// four functions.
//
// All of a member skip missing values, absent optionals and NaN, as SQL does with null. Where every value is missing, the result is an empty
// optional if the member is optional; otherwise the sum is 0 and the others are NaN. Sums and means of decimals are exact decimals.
#pragma once

#include <cmath>
#include <concepts>
#include <cstdint>
#include <functional>
#include <limits>
#include <type_traits>
#include <utility>

#include <weir/record/codec.hpp>

namespace weir {

template <class A, class T>
concept Aggregate = std::copy_constructible<A> && Record<typename A::Accumulator> && Record<typename A::Result> &&
                    requires(const A& a, typename A::Accumulator& accumulator, const T& record) {
                      { a.create() } -> std::convertible_to<typename A::Accumulator>;
                      a.add(accumulator, record);
                      a.merge(accumulator, std::as_const(accumulator));
                      { a.result(std::as_const(accumulator)) } -> std::convertible_to<typename A::Result>;
                    };

namespace detail {
/// What a pointer to a member, or a function of one record, yields. Generic lambdas have no single answer: give a member
/// or a lambda with a typed parameter.
template <class M>
struct MemberValue : MemberValue<decltype(&M::operator())> {};
template <class V, class C>
struct MemberValue<V C::*> { using type = V; };
template <class V, class C>
struct MemberValue<V (C::*)() const> { using type = V; };
template <class R, class L, class A>
struct MemberValue<R (L::*)(A) const> { using type = R; };
template <class R, class A>
struct MemberValue<R (*)(A)> { using type = R; };

template <class V>
struct WithinOptional {
  using type = V;
};
template <class V>
struct WithinOptional<std::optional<V>> {
  using type = V;
};

template <class Number>
concept Summable = std::is_arithmetic_v<Number> || kIsDecimal<Number>;

/// Whether a member has no value in a record: it is an absent optional, or NaN.
template <class V>
bool is_missing(const V& value) {
  if constexpr (IsOptional<V>::value) return !value || is_missing(*value);
  else if constexpr (std::is_floating_point_v<V>) return std::isnan(value);
  else return false;
}

/// The result over records of which none has a value.
template <class V>
V missing() {
  if constexpr (std::is_floating_point_v<V>) return std::numeric_limits<V>::quiet_NaN();
  else return V{};
}

/// As std::greater, of values that need only have <.
struct Greater {
  bool operator()(const auto& a, const auto& b) const { return b < a; }
};

/// Whether `a` comes before `b`, as `compare` says, with missing values behind all others.
template <class V, class Compare>
bool comes_before(const V& a, const V& b, Compare compare) {
  return !is_missing(a) && (is_missing(b) || compare(a, b));
}
}  // namespace detail

/// A key and what was computed for it.
template <class K, class V>
struct Keyed {
  K key{};
  V value{};
  friend auto operator<=>(const Keyed&, const Keyed&) = default;
};
template <class K, class V>
constexpr auto weir_fields(const Keyed<K, V>*) {
  return std::make_tuple(make_field("key", &Keyed<K, V>::key), make_field("value", &Keyed<K, V>::value));
}
template <class K, class V>
constexpr std::string_view weir_record_name(const Keyed<K, V>*) { return "Keyed"; }

/// How accumulators that are sums begin and merge. An aggregate may name such a type as its `Merging`: those with the same one, keyed
/// alike, share the code of their windows, which is the larger part.
template <class V>
struct Adding {
  using Accumulator = V;
  Accumulator create() const { return {}; }
  void merge(Accumulator& sum, const Accumulator& other) const {
    if constexpr (!detail::IsOptional<V>::value) sum += other;
    else if (other) sum = sum ? *sum + *other : *other;
  }
};

/// What begins and merges the accumulators of an aggregate.
template <class A>
auto merging_of(const A& aggregate) {
  if constexpr (requires { typename A::Merging; }) return typename A::Merging();
  else return aggregate;
}

struct Count {
  using Accumulator = std::int64_t;
  using Merging = Adding<Accumulator>;
  using Result = std::int64_t;
  Accumulator create() const { return 0; }
  template <class T> void add(Accumulator& count, const T&) const { ++count; }
  void merge(Accumulator& count, const Accumulator& other) const { count += other; }
  Result result(const Accumulator& count) const { return count; }
};

struct MeanAccumulator;
template <int Scale>
struct DecimalMeanAccumulator;

namespace detail {
/// What numbers of a type are summed and averaged as.
template <class Number>
struct Totals {
  static constexpr bool kUnsigned = std::is_unsigned_v<Number> && sizeof(Number) == sizeof(std::uint64_t);
  using Sum = std::conditional_t<std::is_integral_v<Number>, std::conditional_t<kUnsigned, std::uint64_t, std::int64_t>, double>;
  using Mean = double;
  using Accumulator = MeanAccumulator;
};
template <int Precision, int Scale>
struct Totals<Decimal<Precision, Scale>> {
  using Sum = Decimal<kMaxPrecision, Scale>;
  using Mean = Decimal<kMaxPrecision, (Scale > 6 ? Scale : 6)>;
  using Accumulator = DecimalMeanAccumulator<Scale>;
};
}  // namespace detail

/// Integers are summed as int64, those without a sign of that width as uint64, Decimal<P, S> as Decimal<38, S>, others as
/// double; optional ones as an optional of that.
template <class Member>
struct Sum {
  Member member;
  using Value = std::decay_t<typename detail::MemberValue<Member>::type>;
  using Number = typename detail::WithinOptional<Value>::type;
  using Total = typename detail::Totals<Number>::Sum;
  using Accumulator = std::conditional_t<detail::IsOptional<Value>::value, std::optional<Total>, Total>;
  using Merging = Adding<Accumulator>;
  using Result = Accumulator;
  Accumulator create() const { return {}; }
  static_assert(detail::Summable<Number>, "sum: give a member, or a function of one record, that is a number");
  template <class T>
    requires std::invocable<const Member&, const T&>
  void add(Accumulator& sum, const T& record) const {
    if constexpr (detail::Summable<Number>) {
      const Value& value = std::invoke(member, record);
      if (detail::is_missing(value)) return;
      if constexpr (detail::IsOptional<Value>::value) merge(sum, static_cast<Total>(*value));
      else sum += static_cast<Total>(value);
    }
  }
  void merge(Accumulator& sum, const Accumulator& other) const { Merging().merge(sum, other); }
  Result result(const Accumulator& sum) const { return sum; }
};

struct MeanAccumulator {
  double sum = 0;
  std::int64_t count = 0;
  MeanAccumulator& operator+=(const MeanAccumulator& other) {
    sum += other.sum;
    count += other.count;
    return *this;
  }
};
WEIR_LAZY_RECORD(MeanAccumulator, sum, count);

template <int Scale>
struct DecimalMeanAccumulator {
  Decimal<kMaxPrecision, Scale> sum;
  std::int64_t count = 0;
  DecimalMeanAccumulator& operator+=(const DecimalMeanAccumulator& other) {
    sum += other.sum;
    count += other.count;
    return *this;
  }
};
template <int Scale>
constexpr auto weir_fields(const DecimalMeanAccumulator<Scale>*) {
  using Type = DecimalMeanAccumulator<Scale>;
  return std::make_tuple(make_field("sum", &Type::sum), make_field("count", &Type::count));
}
template <int Scale>
constexpr std::string_view weir_record_name(const DecimalMeanAccumulator<Scale>*) {
  return "MeanAccumulator";
}

/// A double; of Decimal<P, S> a decimal of 38 digits, S of them behind the point and at least 6.
template <class Member>
struct Mean {
  Member member;
  using Value = std::decay_t<typename detail::MemberValue<Member>::type>;
  using Number = typename detail::WithinOptional<Value>::type;
  using Average = typename detail::Totals<Number>::Mean;
  using Accumulator = typename detail::Totals<Number>::Accumulator;
  using Merging = Adding<Accumulator>;
  using Result = std::conditional_t<detail::IsOptional<Value>::value, std::optional<Average>, Average>;
  Accumulator create() const { return {}; }
  static constexpr bool kNumber = detail::Summable<Number>;
  static_assert(kNumber, "mean: give a member, or a function of one record, that is a number");
  template <class T>
    requires std::invocable<const Member&, const T&>
  void add(Accumulator& mean, const T& record) const {
    if constexpr (kNumber) {
      const Value& value = std::invoke(member, record);
      if (detail::is_missing(value)) return;
      if constexpr (detail::IsOptional<Value>::value) mean.sum += static_cast<decltype(mean.sum)>(*value);
      else mean.sum += static_cast<decltype(mean.sum)>(value);
      ++mean.count;
    }
  }
  void merge(Accumulator& mean, const Accumulator& other) const { mean += other; }
  Result result(const Accumulator& mean) const {
    if (mean.count == 0) return detail::missing<Result>();
    if constexpr (detail::kIsDecimal<Number>) return Average::result_of(detail::scaled(mean.sum), '/', detail::scaled(mean.count));
    else return mean.sum / static_cast<double>(mean.count);
  }
};

/// The least (Compare is std::less) or greatest value of a member.
template <class Member, class Compare>
struct Extreme {
  Member member;
  using Value = std::decay_t<typename detail::MemberValue<Member>::type>;
  using Accumulator = std::optional<Value>;
  using Result = Value;
  Accumulator create() const { return std::nullopt; }
  template <class T>
    requires std::invocable<const Member&, const T&>
  void add(Accumulator& best, const T& record) const {
    const auto& value = std::invoke(member, record);
    if (!detail::is_missing(value) && (detail::is_missing(best) || Compare()(value, *best))) best = value;
  }
  void merge(Accumulator& best, const Accumulator& other) const {
    if (detail::comes_before(other, best, [](const auto& a, const auto& b) { return Compare()(*a, *b); })) best = other;
  }
  Result result(const Accumulator& best) const { return detail::is_missing(best) ? detail::missing<Value>() : *best; }
};

/// The whole record with the least or greatest member; the first of several. One where the member is missing only if it is in all.
template <class T, class Member, class Compare>
struct ExtremeBy {
  Member member;
  using Accumulator = std::optional<T>;
  using Result = T;
  Accumulator create() const { return std::nullopt; }
  void add(Accumulator& best, const T& record) const {
    if (!best || detail::comes_before(std::invoke(member, record), std::invoke(member, *best), Compare())) best = record;
  }
  void merge(Accumulator& best, const Accumulator& other) const {
    if (other) add(best, *other);
  }
  Result result(const Accumulator& best) const { return best.value_or(T{}); }
};

/// An aggregate of four functions.
template <class T, class Create, class Add, class Merge, class Finish>
struct FunctionAggregate {
  Create create_;
  Add add_;
  Merge merge_;
  Finish finish_;
  using Accumulator = std::decay_t<std::invoke_result_t<const Create&>>;
  using Result = std::decay_t<std::invoke_result_t<const Finish&, const Accumulator&>>;
  Accumulator create() const { return create_(); }
  void add(Accumulator& accumulator, const T& record) const { add_(accumulator, record); }
  void merge(Accumulator& accumulator, const Accumulator& other) const { merge_(accumulator, other); }
  Result result(const Accumulator& accumulator) const { return finish_(accumulator); }
};

inline Count count() { return {}; }
template <class Member> Sum<Member> sum(Member member) { return {member}; }
template <class Member> Mean<Member> mean(Member member) { return {member}; }
template <class Member> Extreme<Member, std::less<>> min(Member member) { return {member}; }
template <class Member> Extreme<Member, std::greater<>> max(Member member) { return {member}; }
template <class V, class C> ExtremeBy<C, V C::*, std::less<>> min_by(V C::* member) { return {member}; }
template <class V, class C> ExtremeBy<C, V C::*, std::greater<>> max_by(V C::* member) { return {member}; }

/// create() -> A; add(A&, const T&); merge(A&, const A&); result(const A&) -> R.
template <class T, class Create, class Add, class Merge, class Finish>
FunctionAggregate<T, Create, Add, Merge, Finish> aggregate(Create create, Add add, Merge merge, Finish finish) {
  return {std::move(create), std::move(add), std::move(merge), std::move(finish)};
}

}  // namespace weir
