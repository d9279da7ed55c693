// The input of a learner: numeric features, and categorical features such as an airport or a kind of shop.
//
//   weir::learning::Features features{flight.distance, flight.hour, flight.origin};
//
// A feature is identified by its position among the numbers or the categories, so every record must supply the same features in the same
// order. Learners ignore a missing feature: an empty optional, NaN, or a number beyond ±1e100, which includes the infinities.
#pragma once

#include <cmath>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>
#include <type_traits>
#include <vector>

#include <weir/record/record.hpp>

namespace weir::learning {

inline constexpr double kMissing = std::numeric_limits<double>::quiet_NaN();
/// The limit on numbers and categories together. Learners keep a record's numbers on the stack.
inline constexpr std::size_t kMostFeatures = 1024;

/// Whether a number can be learned from. Within this bound, sums of squares stay finite.
inline bool is_present(double number) { return std::abs(number) <= 1e100; }

/// The stable hash of a category's text.
using Category = std::uint64_t;
inline constexpr Category kNoCategory = 0;
Category category_of(std::string_view text);

template <class T>
concept FeatureValue = std::is_arithmetic_v<T> || std::is_convertible_v<const T&, std::string_view>;
template <class T>
concept Feature = FeatureValue<T> || (weir::detail::IsOptional<T>::value && FeatureValue<typename T::value_type>);

struct Features {
  Features() = default;
  /// Numbers and booleans become numeric features, and strings become categorical features.
  template <Feature... T>
  explicit(sizeof...(T) == 1) Features(const T&... values) {
    numbers.reserve(sizeof...(T));
    (add(values), ...);
  }

  void clear() {
    numbers.clear();
    categories.clear();
  }
  template <FeatureValue T>
  void add(const T& value) {
    if constexpr (std::is_arithmetic_v<T>) numbers.push_back(static_cast<double>(value));
    else categories.push_back(category_of(value));
  }
  template <FeatureValue T>
  void add(const std::optional<T>& value) {
    if (value) add(*value);
    else if constexpr (std::is_arithmetic_v<T>) numbers.push_back(kMissing);
    else categories.push_back(kNoCategory);
  }

  std::vector<double> numbers;
  std::vector<Category> categories;

  friend bool operator==(const Features&, const Features&) = default;
};
WEIR_LAZY_RECORD(Features, numbers, categories);

/// The number of features that a learner takes, which is fixed by the first record that it learns.
struct FeatureCount {
  /// Throws PermanentFailure if the features are more or fewer than before, or more than kMostFeatures.
  void check(const Features& features) const {
    if (features.numbers.size() != numbers || features.categories.size() != categories) [[unlikely]]
      check_other(features);
  }
  /// Like check(), but the first call fixes the count. Returns true for the first call.
  bool settle(const Features& features);
  bool known() const { return numbers + categories > 0; }
  void check_other(const Features& features) const;

  std::uint32_t numbers = 0;
  std::uint32_t categories = 0;

  friend bool operator==(const FeatureCount&, const FeatureCount&) = default;
};
WEIR_LAZY_RECORD(FeatureCount, numbers, categories);

/// For learners that measure distances. Throws PermanentFailure if there is a category.
void require_numbers(const Features& features, const char* learner);

}  // namespace weir::learning
