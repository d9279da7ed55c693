// The random numbers that a learner starts from: Matsumoto and Nishimura's MT19937, seeded and shaped as the generators that River uses.
// So a seed gives the model that it gives in River, and the same one with every standard library. Unlike std::mt19937 it is a record,
// which state can hold.
//
//   stored := word* next spare
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include <weir/record/record.hpp>

namespace weir::learning {

struct SeededRandom {
  /// As random.Random(seed).
  static SeededRandom as_in_python(std::uint32_t seed);
  /// As numpy.random.RandomState(seed).
  static SeededRandom as_in_numpy(std::uint32_t seed);

  /// From 0 up to, and without, 1.
  double uniform();
  /// Of mean 0 and deviation 1, by Box and Muller's transform, as Python's gauss().
  double normal();
  /// The same by Marsaglia's polar method, as NumPy's normal().
  double polar_normal();

  std::vector<std::uint32_t> words;
  std::uint32_t next = 0;       // the word that is renewed and given out next
  std::optional<double> spare;  // both methods yield two normal numbers at a time

  friend bool operator==(const SeededRandom&, const SeededRandom&) = default;

 private:
  std::uint32_t next_word();
};
WEIR_LAZY_RECORD(SeededRandom, words, next, spare);

}  // namespace weir::learning
