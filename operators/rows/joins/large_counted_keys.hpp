// The large keys of a CountedRows (large_keys.hpp). Adding or retracting a row is one lookup, and a probe is one scan.
//
//   head     := sweep-at rows                    int64 each: when to erase the expired rows, and the number of distinct rows
//   position := hash row                         4 bytes of the row's hash, so that long rows differ early
//   value    := count, matches, expiry time      int64 each
//
// Expired rows are hidden at once, and erased by a sweep over their key about twice per time to live. Not thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include <weir/rows/probed_rows.hpp>

namespace weir::rows {

class LargeCountedKeys {
 public:
  struct Counts {
    std::int64_t count = 0;
    std::int64_t matches = 0;
    std::int64_t until = kLatestTime;
  };

  LargeCountedKeys(OperatorState& state, const std::string& table, const LargeKeys::Options& options);

  LargeKeys& keys() { return keys_; }
  const LargeKeys& keys() const { return keys_; }
  ProbedRows& probed() { return probed_; }

  /// Adds a row that the key does not have, and makes the key large if it is not.
  void move_in(const RowKey& key, std::string_view row, const Counts& counts);
  /// As in CountedRows. `change.count` is the sign.
  bool change(Slot large, std::string_view row, const Counts& change);
  bool contains(Slot large, std::string_view row) { return !keys_.find_row(place_of(large, row)).empty(); }
  /// Of the row in the last change().
  std::string_view changed_position() const { return position_; }
  /// False if all rows have expired.
  bool has_rows(Slot large);
  Counts counts_of(const JoinMatch& match) const { return LargeKeys::struct_in<Counts>(probed_.row_of(match).bytes()); }
  void set_counts(const JoinMatch& match, const Counts& counts);
  /// Sweeps some keys. Returns when the next one is due.
  std::optional<std::int64_t> expire(std::int64_t now);

  /// With state in memory; see LargeKeys.
  void take_restored(const std::function<void(const RowKey&, std::string_view row, const Counts&)>& visit);

 private:
  struct Head {
    std::int64_t sweep_at = kLatestTime;
    std::int64_t rows = 0;
  };

  /// Valid until the next call.
  LargeKeys::Place place_of(Slot large, std::string_view row);
  void put(const LargeKeys::Place& place, const Counts& counts);
  void set_or_remove(Slot large, const Head& head);
  std::size_t sweep(Slot large);

  LargeKeys keys_;
  ProbedRows probed_;
  std::int64_t expired_until_ = kEarliestTime;
  std::string position_;
};

}  // namespace weir::rows
