#include <weir/operators/standard_scaler.hpp>

namespace weir::learning {

std::vector<double> StandardScaler::predict(const Features& features) const {
  std::vector<double> scaled(features.numbers.size());
  transform(features.numbers, scaled);
  return scaled;
}

void StandardScaler::transform(std::span<const double> numbers, std::span<double> scaled) const {
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    if (!is_present(numbers[i])) scaled[i] = kMissing;
    else if (i >= moments.size() || moments[i].variance <= 0) scaled[i] = 0;
    else scaled[i] = (numbers[i] - moments[i].mean) / std::sqrt(moments[i].variance);
  }
}

void StandardScaler::learn(const Features& features) {
  if (moments.size() < features.numbers.size()) moments.resize(features.numbers.size());
  for (std::size_t i = 0; i < features.numbers.size(); ++i) {
    const double number = features.numbers[i];
    if (!is_present(number)) continue;
    Moments& seen = moments[i];
    const double step = number - seen.mean;
    seen.count += 1;
    seen.mean += step / seen.count;
    seen.variance += (step * (number - seen.mean) - seen.variance) / seen.count;
  }
}

}  // namespace weir::learning
