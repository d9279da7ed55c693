// Evaluates a condition or the measures for many matches at once. add() collects the values that the expressions use from each match, and
// evaluate() then runs over columns. Not thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include <weir/rows/evaluator.hpp>
#include <weir/rows/partial_matches.hpp>
#include <weir/rows/recent_rows.hpp>

namespace weir::rows {

/// Access to the rows of a partition. All members are borrowed.
struct MatchedRows {
  RecentRows& recent;
  RowKey partition;
  std::int64_t time = 0;
  // The current row, if one is being tested. It is not among the recent rows yet.
  const RowBatch* batch = nullptr;
  std::size_t row = 0;
  std::int64_t number = -1;
};

class MatchFormulas {
 public:
  /// For the condition of `variable`, or for the measures if that is empty. The pattern and the fields must outlive this object.
  MatchFormulas(const RowPattern& pattern, std::optional<std::uint32_t> variable, const Fields& input);
  void open(const OperatorContext& context);

  /// Returns true if a condition refers to more than the current row.
  bool looks_back() const;
  /// Returns true if the condition may be evaluated for all rows of a batch by of_rows(), whether or not a match needs it.
  bool is_eager() const;
  Vectors of_rows(const RowBatch& batch);

  void add(PartialMatch& match, const MatchedRows& rows);
  std::size_t size() const { return size_; }
  /// Evaluates the expressions for the matches that were added since the last call.
  Vectors evaluate();

 private:
  struct Numbers {
    std::int64_t first = 0;
    std::int64_t end = 0;
  };

  Numbers rows_named(const MatchValue& value, const PartialMatch& match) const;
  void add_column(const MatchValue& value, Numbers numbers, const MatchedRows& rows, Vector& out) const;
  void add_aggregate(std::size_t index, PartialMatch& match, const MatchedRows& rows);
  std::uint32_t last_variable(const PartialMatch& match) const;
  void clear();

  const RowPattern& pattern_;
  std::optional<std::uint32_t> variable_;
  const MatchFormula& formula_;
  const Fields& input_;
  std::size_t running_from_ = 0;                          // the index of its first value in PartialMatch::running
  std::vector<std::unique_ptr<Accumulators>> functions_;  // for each value; null unless it is an aggregate
  Evaluator evaluator_;
  const OperatorContext* context_ = nullptr;
  std::vector<Vector> values_;
  std::size_t size_ = 0;
};

}  // namespace weir::rows
