// A Calc is a filter followed by a projection: WHERE and the select list. A result that is a plain input column keeps all properties of
// that column.
#pragma once

#include <string>
#include <vector>

#include <weir/sql/relation.hpp>

namespace weir::sql {

/// Returns the rows for which the condition is TRUE. First offers the conjuncts to the input's absorb(), also through Calcs in between.
RelationPtr filtered(RelationPtr input, const Expression& condition, const Location& location);

/// Returns one column per result. Where a name is missing or empty, a plain column keeps its name and an expression is named by its text.
RelationPtr projected(RelationPtr input, Expressions results, std::vector<std::string> names, const Location& location);
/// Returns these columns in this order, or the input itself if that changes nothing.
RelationPtr with_columns(RelationPtr input, const ColumnList& columns);

/// A relation that was extended so that some expressions are available as columns.
struct Extended {
  RelationPtr relation;  // the input's columns, then each distinct value that was not a column yet
  ColumnList columns;    // the column of each value
};
Extended extended(RelationPtr input, const Expressions& values, const Location& location);

class Calc final : public Relation {
 public:
  struct Spec {
    Expression condition;
    Expressions results;
    std::vector<std::string> names;
  };

  Calc(const RelationPtr& input, Spec spec, const Location& location);

  const Expression& condition() const { return spec_.condition; }
  const Expressions& results() const { return spec_.results; }
  const Spec& spec() const { return spec_; }
  /// Rewrites an expression over this Calc's columns into one over its input's. Returns nullopt if that would evaluate a non-deterministic
  /// result a second time, or make the expression too large.
  std::optional<Expression> below(const Expression& expression) const;

  std::string identity() const override;
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override;
  std::vector<ColumnList> needs(const ColumnList& wanted) const override;
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  std::optional<Absorbed> absorb(const Expressions& conjuncts) const override;
  std::vector<InputFilter> filters_below(const Expression& conjunct) const override;
  RelationPtr as_upserts(const ColumnList& key) const override;
  Description describe() const override;
  RowStream build(GraphBuilder& builder) const override;

 private:
  /// Returns true if the results must be kept in state, because they are non-deterministic and a retraction must carry the original values.
  bool stores_results() const;
  RowStream build_stateful(GraphBuilder& builder) const;

  Spec spec_;
};

}  // namespace weir::sql
