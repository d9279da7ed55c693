// The rows that one side of a join keeps where none is ever taken back. A row has a key and a time, and changes once at the most: it is
// marked when it has found a partner, or has been dealt with. Rows go when their time has passed.
//
// A RowLog has them in memory, and a PagedRowLog also on disk. Each restores what the other has stored. One thread.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/row_bucket.hpp>

namespace weir::rows {

class JoinLog {
 public:
  /// Makes a log that the state owns, with what the checkpoint has for it.
  static JoinLog& declare(OperatorState& state, const std::string& name);

  virtual ~JoinLog() = default;

  /// Takes in what was restored after declare(): call it in Operator::catch_up().
  virtual void catch_up() = 0;
  /// Whether it holds no memory for rows.
  virtual bool empty() const = 0;
  /// Reads the rows of these keys from disk together.
  virtual void fetch(std::span<const RowKey> keys) = 0;

  /// The time must be after gone_until().
  virtual Partner add(const RowKey& key, std::int64_t time, std::string_view row) = 0;
  /// As in RowBucket. What is found stays valid until forget(), and on disk within the operator's call.
  virtual void prepare(std::span<const RowKey> keys) = 0;
  virtual void find(const RowKey& key, TimeRange range, std::uint32_t probe, Partners& found) = 0;

  struct Place {
    RowKey key;
    std::int64_t time = 0;
  };
  virtual Place place_of(const Partner& partner) const = 0;
  /// False if the row was marked already.
  virtual bool mark(const Partner& partner) = 0;

  /// The row without a mark that is first by time, then by arrival, if its time is `until` or less. Marked rows before it may go. Also
  /// empty when has_paused(): the operator's call should end then, and a later one ask again.
  virtual std::optional<Partner> first_unmarked(std::int64_t until) = 0;
  bool has_paused() const { return has_paused_; }
  /// No row without a mark has a time before this.
  virtual std::int64_t unmarked_from() const = 0;

  /// The rows up to this time are gone. More: some are still to be erased.
  virtual Progress forget(std::int64_t until) = 0;
  std::int64_t gone_until() const { return gone_until_; }

 protected:
  std::int64_t gone_until_ = kEarliestTime;
  bool has_paused_ = false;
};

}  // namespace weir::rows
