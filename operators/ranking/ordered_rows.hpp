// Rows in order of their times, and of their numbers at one time: found by a range of times, at a cost that grows with the
// logarithm of how many there are, and with those that are found. Adding costs little at any place, and least at the end.
//
// Runs of limited length, one behind the other; one that is full is cut in two. A value.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include <weir/base/time.hpp>

namespace weir {

class OrderedRows {
 public:
  /// Adds a row whose number is greater than those of the rows that are there.
  void add(EventTime time, std::uint32_t row);

  /// Calls visit(row) for those within [from, to], in order.
  template <class Visit>
  void for_range(EventTime from, EventTime to, Visit&& visit) const {
    auto run = std::partition_point(runs_.begin(), runs_.end(), [&](const Run& other) { return other.back().time < from; });
    if (run == runs_.end()) return;
    auto at = std::partition_point(run->begin(), run->end(), [&](const Place& place) { return place.time < from; });
    while (at->time <= to) {
      visit(at->row);
      if (++at != run->end()) continue;
      if (++run == runs_.end()) return;
      at = run->begin();
    }
  }

 private:
  struct Place {
    EventTime time;
    std::uint32_t row;
  };
  using Run = std::vector<Place>;

  static constexpr std::size_t kLongest = 512;  // places: moving half of them costs as much as a cache miss or two

  /// Returns the half that the time belongs to.
  std::vector<Run>::iterator cut(std::vector<Run>::iterator run, EventTime time);

  std::vector<Run> runs_;  // none is empty
};

}  // namespace weir
