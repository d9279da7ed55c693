// Joins batches of the probe side with rows of the build side that are in memory, for every join type and either build side. A build row is
// marked when it has found a match, or when its result as an unmatched row has been emitted. Not thread-safe.
#pragma once

#include <cstdint>

#include <weir/rows/evaluator.hpp>
#include <weir/rows/join_spec.hpp>
#include <weir/rows/range_index.hpp>
#include <weir/rows/row_segments.hpp>

namespace weir::rows {

class JoinTable {
 public:
  /// Borrows all arguments.
  JoinTable(const JoinSpec& spec, std::uint32_t build_side, MarkedRows& build, OperatorContext& context);

  /// Emits all results of one or more rows, until the output is full. Returns how many rows it has joined.
  std::size_t probe(const Vectors& columns, std::size_t size);
  /// After the last probe: emits a batch of the results that unmatched build rows have.
  Progress emit_unmatched();

 private:
  /// Rows of both sides. Either list may be null, which stands for NULLs.
  struct Pairs {
    const RowNumbers* probe = nullptr;
    const RowNumbers* build = nullptr;

    std::size_t size() const { return probe != nullptr ? probe->size() : build->size(); }
  };

  void join_unique_keys();
  std::size_t join_repeated_keys();
  /// Applies the residual condition and the join type to probe_rows_ and build_rows_, and clears them.
  void join_pairs();
  void keep_passing_pairs();
  void mark_matches();
  void emit_probe_rows(std::size_t count);
  VectorPtr column_of(std::uint32_t column, const Pairs& pairs) const;
  /// `mark` is the additional column of a mark join.
  void emit(const Pairs& pairs, const VectorPtr& mark = nullptr);
  void refuse_second_match(std::uint32_t side) const;

  const JoinSpec& spec_;
  const std::uint32_t build_side_;
  const std::uint32_t probe_side_;
  MarkedRows& build_;
  OperatorContext& context_;
  KeyIndex index_;
  std::optional<RangeIndex> ranges_;  // if there is a residual condition
  Evaluator condition_;
  const ColumnList tested_;  // the columns that the condition reads
  std::uint32_t next_unmatched_ = 0;

  // For the current batch.
  Vectors probe_;
  RowNumbers firsts_;                  // the first build row with the key of each probe row
  std::vector<std::uint8_t> matched_;  // for each probe row
  RowNumbers probe_rows_;              // these two are pairs with equal keys
  RowNumbers build_rows_;
};

}  // namespace weir::rows
