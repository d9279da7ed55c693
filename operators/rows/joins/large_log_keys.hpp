// The large keys of a PagedRowLog (large_keys.hpp). Their rows are ordered by time and then by arrival, so adding a row reads nothing, and
// a search reads only its range of time.
//
//   head     := Head
//   position := time number        8 bytes each, big-endian; the time's sign bit is flipped
//   value    := mark row           one byte, 0 or 1
//
// Not thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include <weir/rows/join_log.hpp>
#include <weir/rows/probed_rows.hpp>
#include <weir/state/stored_time_to_live.hpp>

namespace weir::rows {

class LargeLogKeys {
 public:
  struct Head {
    std::int64_t first_time = kLatestTime;  // of the first row
    std::int64_t erase_at = kEarliestTime;  // enough rows have expired by this time to be worth a scan
    std::uint64_t first_number = 0;
    std::uint64_t next_number = 0;
    std::int64_t taken_until = kEarliestTime;  // the latest time of the rows that take_first() has removed
  };
  struct Row {
    std::int64_t time = 0;
    bool is_marked = false;
    std::string_view packed;
  };
  using Visit = std::function<void(const RowKey&, const Row&)>;

  static constexpr std::size_t kTakenRows = 8;  // by one take_first(), to amortize its scan

  LargeLogKeys(OperatorState& state, const std::string& log, const JoinLog::Use& use);

  LargeKeys& keys() { return keys_; }
  ProbedRows& probed() { return probed_; }
  /// Makes a key large. The caller must then add its rows.
  Slot add_key(const RowKey& key, std::int64_t erase_at);
  /// The result has no bytes, and can be marked until the next row is added.
  JoinMatch add(Slot large, const Row& row);
  void find(Slot large, TimeRange range, std::uint32_t probe, JoinMatches& found);
  bool mark(const JoinMatch& match);
  /// Returns the row of a match from probed().
  Row row_of(const JoinMatch& match) const;
  /// Of the row in the last add().
  std::string_view added_position() const { return added_position_; }

  /// If the log is read in order, a key is due with its first row, and this function removes and visits its next few rows.
  void take_first(Slot large, const Visit& visit);
  /// Otherwise this function erases up to `most` rows of a key that is due. Returns their number.
  std::size_t erase_until(Slot large, std::int64_t time, std::size_t most);

  /// With state in memory: visits the restored rows, those of each key in order.
  void for_each_restored(const Visit& visit) const;
  /// Returns the key of a stored row after a change of the time to live.
  static std::string with_moved_time(std::string_view stored_key, const TimeToLiveChange& change);

 private:
  enum class Verdict : std::uint8_t { Erase, Keep, Stop };

  /// Passes the key's rows to `judge` in order. Then stores `head`, which `judge` may change, or removes the key if it has no rows left.
  void erase_first(Slot large, Head& head, const std::function<Verdict(const Row&)>& judge);

  LargeKeys keys_;
  ProbedRows probed_;
  Slot added_to_ = kNoSlot;  // with the next two, the row that was added last
  std::string added_position_;
  std::string added_value_;
};

}  // namespace weir::rows
