// The random generator that initialises learners: Matsumoto and Nishimura's MT19937, with the seeding and distributions that River uses. A
// seed therefore gives the same model as in River, with any standard library. Unlike std::mt19937 it is a record, so state can hold it.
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

  /// Returns a uniform number in [0, 1).
  double uniform();
  /// Returns a standard normal number by the Box-Muller transform, like Python's gauss().
  double normal();
  /// Returns a standard normal number by Marsaglia's polar method, like NumPy's normal().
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
