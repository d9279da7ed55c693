#include <weir/operators/features.hpp>

#include <algorithm>
#include <string>

#include <weir/base/hash.hpp>
#include <weir/base/result.hpp>

namespace weir::learning {
namespace {

std::string features_text(std::size_t numbers, std::size_t categories) {
  return std::to_string(numbers) + " numbers and " + std::to_string(categories) + " categories";
}

}  // namespace

Category category_of(std::string_view text) { return std::max(hash_bytes(text), kNoCategory + 1); }

void FeatureCount::check_other(const Features& features) const {
  const std::size_t count = features.numbers.size() + features.categories.size();
  if (count > kMostFeatures) {
    throw PermanentFailure("a learner takes at most " + std::to_string(kMostFeatures) + " features; found " + std::to_string(count));
  }
  if (!known()) return;
  throw PermanentFailure(
      "a learner needs the same features in every record; to use different features, give it another name. It has learned " +
      features_text(numbers, categories) + ", and got " + features_text(features.numbers.size(), features.categories.size()));
}

bool FeatureCount::settle(const Features& features) {
  check(features);
  if (known()) return false;
  numbers = static_cast<std::uint32_t>(features.numbers.size());
  categories = static_cast<std::uint32_t>(features.categories.size());
  if (!known()) throw PermanentFailure("a learner needs at least one feature");
  return true;
}

void require_numbers(const Features& features, const char* learner) {
  if (!features.categories.empty()) throw PermanentFailure(std::string(learner) + " takes only numbers as features, not strings");
}

}  // namespace weir::learning
