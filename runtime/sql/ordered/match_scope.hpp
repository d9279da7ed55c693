// Resolves names in DEFINE and MEASURES. Each column of a pattern variable, and each aggregate, becomes an input value of a MatchFormula.
// FIRST, LAST and PREV apply to every column inside them. Not thread-safe.
#pragma once

#include <optional>
#include <vector>

#include <weir/rows/match_operator.hpp>
#include <weir/sql/bound_aggregate.hpp>
#include <weir/sql/query_binder.hpp>

namespace weir::sql {

class MatchScope final : public ExpressionScope {
 public:
  /// The context that all formulas of a pattern share.
  struct Shared {
    const ExpressionContext& context;
    const Block& input;
    const std::vector<rows::PatternVariable>& variables;
    std::optional<rows::DataType> event_time;  // the type of the ORDER BY column; empty for processing time
    /// Expressions over the input relation. Until the binder has made them columns, the columns of a MatchValue are indexes into this list.
    Expressions inputs = {};
  };

  /// Creates the scope of a variable's condition, or of the measures if `variable` is empty. Binding adds values to `formula`.
  MatchScope(Shared& shared, std::optional<std::uint32_t> variable, rows::MatchFormula& formula)
      : shared_(shared), defined_(variable), formula_(formula) {}

  Resolved resolve(const syntax::Path& path) override;
  std::optional<Expression> intercept(const syntax::Expr& expression) override;

 private:
  struct Navigation {
    bool logical = false;  // within FIRST or LAST
    bool from_first = false;
    std::int64_t offset = 0;
    std::optional<std::int64_t> previous = {};
  };

  std::optional<std::uint32_t> variable_called(const syntax::Name& name) const;
  Expression navigate(const syntax::Expr& call);
  Expression aggregate(const syntax::Expr& call);
  Expression match_function(const syntax::Expr& call);
  void note_aggregated(std::optional<std::uint32_t> variable, const Location& location);
  std::uint32_t add_input(const Expression& value);
  Expression add_value(const rows::MatchValue& value, const std::string& name);

  Shared& shared_;
  std::optional<std::uint32_t> defined_;
  rows::MatchFormula& formula_;
  Navigation navigation_;
  bool in_aggregate_ = false;
  /// The variable that the aggregate's arguments refer to; empty before the first reference.
  std::vector<std::optional<std::uint32_t>> aggregated_;
};

}  // namespace weir::sql
