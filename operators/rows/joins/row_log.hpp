// The rows that one side of a join keeps where none is ever taken back. A row has a key and a time, and changes once at the most: it is
// marked when it has found a partner, or has been dealt with. Rows go when their time has passed, a bucket at a time, so there are no
// tombstones, and a checkpoint has only the rows and the marks that are new.
//
//   entries := (hash, number, time, state, key, row)*     number: in order of arrival, within the task and the run that wrote it
//   state   := 0 | 1                                      a row that is not marked, or is
//            | 2                                          the mark of a row in an earlier checkpoint; key and row are empty
//   union   := (first group, end group, time)*            for each task: the rows of these key groups are gone up to that time
//
// A bucket takes rows until the first of them has passed, so there are mostly two, whatever the rate and the length of time are.
// One thread.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/rows/row_bucket.hpp>
#include <weir/state/operator_state.hpp>

namespace weir::rows {

class RowLog final : public Table {
 public:
  /// Makes a log that the state owns, with what the checkpoint has for it.
  static RowLog& declare(OperatorState& state, const std::string& name);

  RowLog(std::string name, const StateScope& scope);
  ~RowLog() override;
  RowLog(const RowLog&) = delete;
  RowLog& operator=(const RowLog&) = delete;

  /// Takes in what was restored after declare(): call it in Operator::catch_up().
  void catch_up();

  /// Whether it holds no memory for rows.
  bool empty() const { return buckets_.empty(); }
  /// The time must be after gone_until().
  Partner add(const RowKey& key, std::int64_t time, std::string_view row);

  /// As in RowBucket. What is found stays valid until forget().
  void prepare(std::span<const RowKey> keys);
  void find(const RowKey& key, TimeRange range, std::uint32_t probe, Partners& found);
  static const RowBucket::Row& row_of(const Partner& partner) { return (*partner.bucket)[partner.number]; }

  /// False if the row was marked already.
  bool mark(const Partner& partner);
  /// The row without a mark that is first by time, then by arrival, if its time is `until` or less.
  std::optional<Partner> first_unmarked(std::int64_t until);
  /// No row without a mark has a time before this.
  std::int64_t unmarked_from() const;

  /// The rows up to this time are gone.
  void forget(std::int64_t until);
  std::int64_t gone_until() const { return gone_until_; }

  void freeze(SnapshotMode mode) override;
  bool write_some(std::size_t budget, const ChunkSink& sink) override;
  void discard() override;
  void restore(const StateChunk& chunk) override;
  void forget_items() override;
  std::string row_schema() const override;
  std::size_t memory_bytes() const override;

 private:
  struct Bucket;
  struct Stored;
  struct Unmarked {
    std::int64_t time;
    std::uint64_t arrival;
    Bucket* bucket;
  };

  static bool is_later(const Unmarked& a, const Unmarked& b);
  void add_bucket();
  void list_unmarked(Bucket& bucket);
  void write_next(Bucket& bucket);
  void restore_mark(std::uint64_t hash, std::uint64_t number);

  std::vector<std::unique_ptr<Bucket>> buckets_;  // oldest first
  bool last_is_closed_ = true;
  std::uint64_t added_ = 0;  // rows
  std::int64_t gone_until_ = kEarliestTime;
  std::vector<Unmarked> unmarked_;  // a heap; rows stay in it when they are marked
  std::uint32_t epoch_ = 1;         // what a mark is made of; it grows with each freeze
  std::unique_ptr<Stored> stored_;
};

}  // namespace weir::rows
