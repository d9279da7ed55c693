// The random numbers that a learner starts from. They are those of Python's random.Random(seed), so a seed gives the model that it gives
// in River, and the same one with every standard library.
#pragma once

#include <cstdint>
#include <optional>
#include <random>

namespace weir::learning {

class SeededRandom {
 public:
  explicit SeededRandom(std::uint32_t seed);

  /// From 0 up to, and without, 1.
  double uniform();
  /// Of mean 0 and deviation 1, by Box and Muller's transform.
  double normal();

 private:
  std::mt19937 bits_;
  std::optional<double> spare_;  // the transform yields two numbers at a time
};

}  // namespace weir::learning
