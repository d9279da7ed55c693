// The rows that one side of a join stores if none is ever retracted. A row has a key and a time, and changes at most once: it is marked
// when it has found a match or has been processed. Rows are removed when their time has passed.
//
// RowLog keeps the rows in memory, and PagedRowLog can spill them to disk. Each can restore the other's checkpoints. Not thread-safe.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/row_bucket.hpp>

namespace weir::rows {

class ProbedRows;

class JoinLog {
 public:
  /// How the operator uses the log, which decides how large keys are kept on disk.
  struct Use {
    bool is_searched_by_time = false;  // find() gets ranges that are narrower than the time for which rows are kept
    bool is_read_in_order = false;     // first_unmarked() is called
  };

  /// Creates a log that the state owns, and restores its rows from the checkpoint.
  static JoinLog& declare(OperatorState& state, const std::string& name, const Use& use);

  virtual ~JoinLog() = default;

  /// Incorporates rows that were restored after declare(). Call it from Operator::catch_up().
  virtual void catch_up() = 0;
  /// Whether it holds no memory for rows.
  virtual bool empty() const = 0;
  /// Loads the rows of these keys from disk together.
  virtual void fetch(std::span<const RowKey> keys) = 0;

  /// The time must be after gone_until().
  virtual JoinMatch add(const RowKey& key, std::int64_t time, std::string_view row) = 0;
  /// As in RowBucket. The results stay valid until forget(); with state on disk, only during the operator's call.
  virtual void prepare(std::span<const RowKey> keys) = 0;
  virtual void find(const RowKey& key, TimeRange range, std::uint32_t probe, JoinMatches& found) = 0;
  /// Holds the matches from large keys; null with state in memory. The operator must clear it before its call returns.
  virtual ProbedRows* probed() = 0;

  /// Until rows spill to disk, they keep their places.
  virtual bool has_spilled() const = 0;
  /// Returns the row of an earlier match, whose time must be after gone_until().
  virtual JoinMatch find_again(const JoinMatch& place) const = 0;
  virtual bool is_marked(const JoinMatch& match) const = 0;

  struct KeyAndTime {
    RowKey key;
    std::int64_t time = 0;
  };
  /// For a result of first_unmarked(), or any row with state in memory.
  virtual KeyAndTime key_and_time_of(const JoinMatch& match) const = 0;
  /// Returns false if the row was already marked.
  virtual bool mark(const JoinMatch& match) = 0;

  /// Returns the first unmarked row by time and then by arrival, if its time is at most `until`. Marked rows before it may be removed. The
  /// result is also empty if has_paused(); the operator's call should then return, and a later call should ask again.
  virtual std::optional<JoinMatch> first_unmarked(std::int64_t until) = 0;
  bool has_paused() const { return has_paused_; }
  /// A lower bound on the times of unmarked rows.
  virtual std::int64_t unmarked_from() const = 0;

  /// Removes the rows up to this time. More means that some remain to be erased.
  virtual Progress forget(std::int64_t until) = 0;
  std::int64_t gone_until() const { return gone_until_; }

 protected:
  std::int64_t gone_until_ = kEarliestTime;
  bool has_paused_ = false;
};

}  // namespace weir::rows
