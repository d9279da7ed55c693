// A JoinLog in memory. Rows are freed a bucket at a time, so there are no tombstones, and a checkpoint contains only new rows and marks.
//
//   entries := (hash, number, time, state, key, row)*     number: in arrival order, within the task and the run that wrote it
//   state   := 0 | 1                                      an unmarked or a marked row
//            | 2                                          the mark of a row in an earlier checkpoint; key and row are empty
//   union   := (first group, end group, time)*            for each task: the rows of these key groups are removed up to that time
//
// A bucket accepts rows until its first row has expired, so there are usually two buckets, whatever the rate and the retention are. Not
// thread-safe.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <weir/rows/current_rows.hpp>
#include <weir/rows/join_log.hpp>
#include <weir/state/operator_state.hpp>

namespace weir::rows {

class RowLog final : public JoinLog, public Table {
 public:
  /// Creates a log that the state owns, and restores its rows from the checkpoint.
  static RowLog& declare(OperatorState& state, const std::string& name);

  RowLog(std::string name, const StateScope& scope);
  ~RowLog() override;
  RowLog(const RowLog&) = delete;
  RowLog& operator=(const RowLog&) = delete;

  void catch_up() override;
  bool empty() const override { return buckets_.empty(); }
  void fetch(std::span<const RowKey>) override {}
  JoinMatch add(const RowKey& key, std::int64_t time, std::string_view row) override;
  void prepare(std::span<const RowKey> keys) override;
  void find(const RowKey& key, TimeRange range, std::uint32_t probe, JoinMatches& found) override;
  ProbedRows* probed() override { return nullptr; }
  static const RowBucket::Row& row_of(const JoinMatch& match) { return (*match.bucket)[match.number]; }
  KeyAndTime key_and_time_of(const JoinMatch& match) const override {
    return {{match.bucket->hash_of(match.number), row_of(match).key()}, row_of(match).time};
  }
  bool has_spilled() const override { return false; }
  JoinMatch find_again(const JoinMatch& place) const override { return {row_of(place).row(), place.bucket, place.number}; }
  bool is_marked(const JoinMatch& match) const override { return row_of(match).mark != 0; }
  bool mark(const JoinMatch& match) override;
  std::optional<JoinMatch> first_unmarked(std::int64_t until) override;
  std::int64_t unmarked_from() const override;
  Progress forget(std::int64_t until) override;

  void freeze(SnapshotMode mode) override;
  bool write_some(std::size_t budget, const ChunkSink& sink) override;
  void discard() override;
  void restore(const StateChunk& chunk) override;
  void forget_items() override;
  std::string row_schema() const override;
  std::size_t memory_bytes() const override;

  /// As in CurrentRows, with the key before each row. No row may expire.
  std::size_t places() const;
  CurrentRow row_at(std::size_t place) const;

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
  void take_paged_rows();
  void restore_mark(std::uint64_t hash, std::uint64_t number);

  std::vector<std::unique_ptr<Bucket>> buckets_;  // oldest first
  bool last_is_closed_ = true;
  std::uint64_t added_ = 0;         // the number of rows added so far
  std::vector<Unmarked> unmarked_;  // a heap; rows stay in it after they are marked
  std::uint32_t epoch_ = 1;         // the value written as a mark; it increases with each freeze
  std::unique_ptr<Stored> stored_;
};

}  // namespace weir::rows
