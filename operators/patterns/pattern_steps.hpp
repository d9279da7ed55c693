// The steps of a pattern, which refer to their conditions by index. Both Pattern<T> and MATCH_RECOGNIZE compile to these. Values.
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

/// When a loop withholds a record that satisfies its condition from the next step.
enum class Greed : std::uint8_t {
  Never,
  WhileItTakes,  // while the loop could take that record
  Always,        // SQL: also when the loop is full
};

struct Step {
  std::string name = {};
  std::uint32_t condition = 0;
  std::vector<Step> group = {};  // used instead of a name and a condition
  Contiguity link = Contiguity::Next;
  Contiguity inner_link = Contiguity::FollowedBy;  // between the iterations of a loop
  bool is_loop = false;
  std::int64_t least = 1;                // the minimum number of iterations; at least 1
  std::optional<std::int64_t> most = 1;  // empty: no limit
  bool is_optional = false;
  Greed greed = Greed::Never;
  Conditions until = 0;
  Duration gap = kNoLimit;        // the time limit since the previous record, for each iteration
  Duration inner_gap = kNoLimit;  // the same limit for iterations after the first

  bool is_negative() const { return link == Contiguity::NotNext || link == Contiguity::NotFollowedBy; }
};

}  // namespace weir::patterns
