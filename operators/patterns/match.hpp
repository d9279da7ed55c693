// The records of a match, grouped by step. Conditions receive a partial match, and the result function a complete one. A Match borrows the
// operator's state, so it is valid only during the call. Asking for a step that the pattern does not have fails the job.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <weir/operators/pattern_runs.hpp>

namespace weir {
namespace patterns {

/// The chain of links of one partial match. Its functions return record indexes.
struct Trail {
  const std::vector<std::string>& names;
  const std::vector<Link>& links;
  std::uint32_t newest = kNoLink;
  EventTime time;
  std::vector<Stretch>* stretches = nullptr;  // see Runs::stretches

  std::vector<std::uint32_t> records_of(std::string_view step) const;
  std::size_t count_of(std::string_view step) const;
  std::uint32_t first_of(std::string_view step) const;
  std::uint32_t last_of(std::string_view step) const;
};

}  // namespace patterns

template <class T>
class Match {
 public:
  Match(const patterns::Trail& trail, const std::vector<T>& records) : trail_(trail), records_(records) {}

  /// Copies of a step's records, in order.
  std::vector<T> all(std::string_view step) const {
    std::vector<T> taken;
    for (const std::uint32_t number : trail_.records_of(step)) taken.push_back(records_[number]);
    return taken;
  }
  std::size_t count(std::string_view step) const { return trail_.count_of(step); }
  /// first() and last() fail the job if the step has no record. Check count() first for a step that may be empty.
  typename std::vector<T>::const_reference first(std::string_view step) const { return records_[trail_.first_of(step)]; }
  typename std::vector<T>::const_reference last(std::string_view step) const { return records_[trail_.last_of(step)]; }
  /// Returns the time of the current record, or of the timeout that has expired. In processing time it is the clock's time.
  EventTime time() const { return trail_.time; }

 private:
  const patterns::Trail& trail_;
  const std::vector<T>& records_;
};

}  // namespace weir
