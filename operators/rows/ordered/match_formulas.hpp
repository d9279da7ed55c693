// Computes a condition or the measures for many matches at once: add() collects the values that they name of each match, and evaluate()
// then runs over columns. One thread.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include <weir/rows/evaluator.hpp>
#include <weir/rows/partial_matches.hpp>
#include <weir/rows/recent_rows.hpp>

namespace weir::rows {

/// Where the rows of a partition are. Borrows all.
struct MatchedRows {
  RecentRows& recent;
  RowKey partition;
  std::int64_t time = 0;
  // The row that is being tried, if there is one. It is not among the recent rows yet.
  const RowBatch* batch = nullptr;
  std::size_t row = 0;
  std::int64_t number = -1;
};

class MatchFormulas {
 public:
  /// Of the condition of a variable, or else of the measures. Borrows the pattern and the fields.
  MatchFormulas(const RowPattern& pattern, std::optional<std::uint32_t> variable, const Fields& input);
  void open(const OperatorContext& context);

  /// Whether a condition names more than the row that is being tried.
  bool looks_back() const;
  /// Whether it may be computed for all rows of a batch, by of_rows(), whether or not a match asks.
  bool is_eager() const;
  Vectors of_rows(const RowBatch& batch);

  void add(PartialMatch& match, const MatchedRows& rows);
  std::size_t size() const { return size_; }
  /// For the matches that were added since the last call.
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
  std::size_t running_from_ = 0;                          // the place of the first value in PartialMatch::running
  std::vector<std::unique_ptr<Accumulators>> functions_;  // for each value; null unless it is an aggregate
  Evaluator evaluator_;
  const OperatorContext* context_ = nullptr;
  std::vector<Vector> values_;
  std::size_t size_ = 0;
};

}  // namespace weir::rows
