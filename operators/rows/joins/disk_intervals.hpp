// Sets of intervals with a value each, in a temporary store on the state's disk, which no checkpoint contains.
//
// An ordered store finds intervals only by their lower end. They are therefore divided into classes by the logarithm of their length. One
// that overlaps a range begins at most its class's greatest length before it, so a search is one short scan for each class.
//
//   key   := set:32 class:8 low:128 number:64        big-endian; the sign bit of an end is inverted
//   value := high:128, the caller's value
//
// Not thread-safe.
#pragma once

#include <set>

#include <weir/rows/join_ranges.hpp>
#include <weir/state/key_value_store.hpp>

namespace weir::rows {

class DiskIntervals {
 public:
  struct Set {
    std::uint32_t number = 0;
    std::set<std::uint8_t> classes = {};  // the intervals of class c are shorter than 2^c
    std::uint64_t added = 0;
  };
  enum class Verdict : std::uint8_t { Keep, Erase, Stop };

  explicit DiskIntervals(StoreFactory& disk) : store_(disk.open_store()) {}

  Set new_set() { return {sets_++}; }
  void add(Set& set, const JoinInterval& interval, std::string_view value);
  /// Visits the values of the intervals that overlap the range.
  void search(const Set& set, const JoinInterval& range, const std::function<Verdict(std::string_view)>& visit);

 private:
  void change(KeyValueStore::Change kind, std::string_view key, std::string_view value);

  std::unique_ptr<KeyValueStore> store_;
  std::uint32_t sets_ = 0;
  std::size_t uncommitted_bytes_ = 0;
};

}  // namespace weir::rows
