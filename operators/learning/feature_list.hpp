// Selects the values of a record that a learner reads. Features are named, so that a job cannot restore a learner with different features:
//
//   features(&Flight::distance, &Flight::origin, computed("hour", [](const Flight& flight) { return flight.minute / 60; }))
//
// A member has the name that WEIR_RECORD gives it. ADWIN reads one number, and a matrix factorisation a user and an item.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <weir/base/text.hpp>
#include <weir/operators/learners.hpp>

namespace weir::learning {

/// A feature or label that is computed by a function. Rename it when its meaning changes.
template <class F>
struct Computed {
  std::string name;
  F function;

  template <class T>
    requires std::invocable<const F&, const T&>
  decltype(auto) operator()(const T& record) const {
    return std::invoke(function, record);
  }
};

template <class F>
Computed<F> computed(std::string name, F function) {
  return {std::move(name), std::move(function)};
}

template <class F>
std::string name_of(const Computed<F>& value) {
  return value.name;
}
template <class T, class Member>
std::string name_of(Member T::* member) {
  std::string name = "a member";
  if constexpr (NamedRecord<T>) {
    for_each_field<T>([&](const auto& field) {
      if constexpr (std::is_same_v<decltype(field.member), Member T::*>) {
        if (field.member == member) name = field.name;
      }
    });
  }
  return name;
}

namespace detail {

template <class V>
struct Unwrapped {
  using type = V;
};
template <class V>
struct Unwrapped<std::optional<V>> : Unwrapped<V> {};

/// The type that a Part reads from a T, without any enclosing optional.
template <class Part, class T>
using ReadBy = typename Unwrapped<std::decay_t<std::invoke_result_t<const Part&, const T&>>>::type;

template <class Part, class T>
concept Reads = std::invocable<const Part&, const T&> && requires(const Part& part) { learning::name_of(part); };
template <class Part, class T>
concept ReadsNumber = Reads<Part, T> && std::is_arithmetic_v<ReadBy<Part, T>>;
template <class Part, class T>
concept ReadsText = Reads<Part, T> && std::is_convertible_v<const ReadBy<Part, T>&, std::string_view>;
template <class Part, class T>
concept ReadsId = ReadsText<Part, T> || (ReadsNumber<Part, T> && std::is_integral_v<ReadBy<Part, T>>);

/// Converts a value to a number, a boolean, or the string form of an id or a class.
template <class To, class V>
std::optional<To> value_as(const V& value) {
  if constexpr (weir::detail::IsOptional<V>::value) return value ? value_as<To>(*value) : std::nullopt;
  else if constexpr (!std::is_same_v<To, std::string>) return static_cast<To>(value);
  else if constexpr (std::is_same_v<V, bool>) return value ? "true" : "false";
  else if constexpr (std::is_integral_v<V>) return std::to_string(value);
  else return std::string(std::string_view(value));
}

}  // namespace detail

template <class... Parts>
struct FeatureList {
  /// Whether learner L accepts these features of records of type T.
  template <class L, class T>
  static constexpr bool suit() {
    if constexpr (std::is_same_v<L, Adwin>) return sizeof...(Parts) == 1 && (detail::ReadsNumber<Parts, T> && ...);
    else if constexpr (std::is_same_v<L, MatrixFactorization>) return sizeof...(Parts) == 2 && (detail::ReadsId<Parts, T> && ...);
    else if constexpr (Unsupervised<L>) return sizeof...(Parts) > 0 && (detail::ReadsNumber<Parts, T> && ...);
    else return sizeof...(Parts) > 0 && ((detail::ReadsNumber<Parts, T> || detail::ReadsText<Parts, T>) && ...);
  }

  std::string text() const {
    return std::apply([](const Parts&... part) { return "the features " + joined({name_of(part)...}, ", "); }, parts);
  }

  /// Reuses the memory of `input`.
  template <class T, class Input>
  void read(const T& record, Input& input) const {
    if constexpr (std::is_same_v<Input, Features>) {
      input.clear();
      std::apply([&](const Parts&... part) { (input.add(std::invoke(part, record)), ...); }, parts);
    } else if constexpr (std::is_same_v<Input, Interaction>) {
      input.user = detail::value_as<std::string>(std::invoke(std::get<0>(parts), record));
      input.item = detail::value_as<std::string>(std::invoke(std::get<1>(parts), record));
    } else {
      input = detail::value_as<double>(std::invoke(std::get<0>(parts), record)).value_or(kMissing);
    }
  }

  std::tuple<Parts...> parts;
};

template <class... Parts>
FeatureList<Parts...> features(Parts... parts) {
  return {{std::move(parts)...}};
}

/// Whether a member or a computed() value of a T is a label for L.
template <class Part, class L, class T>
concept LabelFor = (std::is_same_v<LabelOf<L>, double> && detail::ReadsNumber<Part, T>) ||
                   (std::is_same_v<LabelOf<L>, bool> && detail::Reads<Part, T> && std::is_same_v<detail::ReadBy<Part, T>, bool>) ||
                   (std::is_same_v<LabelOf<L>, std::string> && detail::ReadsId<Part, T>);

}  // namespace weir::learning
