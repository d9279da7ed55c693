// A pattern without its conditions, which it knows by number. Pattern<T> and MATCH_RECOGNIZE both make these steps. Values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/time.hpp>

namespace weir::patterns {

/// A set of conditions, with a bit for each.
using Conditions = std::uint64_t;
inline constexpr std::size_t kMostConditions = 64;
inline constexpr Duration kNoLimit = Duration::max();

enum class Contiguity : std::uint8_t { Next, FollowedBy, FollowedByAny, NotNext, NotFollowedBy };

/// When the next step gets no record that fits a loop.
enum class Greed : std::uint8_t {
  Never,
  WhileItTakes,  // while the loop could take that record
  Always,        // SQL: also when the loop is full
};

struct Step {
  std::string name = {};
  std::uint32_t condition = 0;
  std::vector<Step> group = {};  // in the place of a name and a condition
  Contiguity link = Contiguity::Next;
  Contiguity inner_link = Contiguity::FollowedBy;  // between the rounds of a loop
  bool is_loop = false;
  std::int64_t least = 1;                // rounds; at least 1
  std::optional<std::int64_t> most = 1;  // empty: no limit
  bool is_optional = false;
  Greed greed = Greed::Never;
  Conditions until = 0;
  Duration gap = kNoLimit;        // from the record before, for each round
  Duration inner_gap = kNoLimit;  // the same for rounds after the first

  bool is_negative() const { return link == Contiguity::NotNext || link == Contiguity::NotFollowedBy; }
};

}  // namespace weir::patterns
