// A filter, and columns that are computed of the rows that pass it: WHERE and the list of a SELECT. A result that is just a column of the
// input keeps all that is known about it.
#pragma once

#include <string>
#include <vector>

#include <weir/sql/relation.hpp>

namespace weir::sql {

/// The rows for which the condition is TRUE. Offers its conjuncts to absorb(), also through the Calcs in between.
RelationPtr filtered(RelationPtr input, const Expression& condition, const Place& place);

/// A column for each result. Where a name is missing or empty, a column keeps its own and anything else is called by its text.
RelationPtr projected(RelationPtr input, Expressions results, std::vector<std::string> names, const Place& place);
/// These columns, in this order; the input itself if they are all of its own.
RelationPtr with_columns(RelationPtr input, const ColumnList& columns);

/// A relation that has some values as columns.
struct Extended {
  RelationPtr relation;  // the input's columns, then the values that were no columns yet, each once
  ColumnList columns;    // for each value
};
Extended extended(RelationPtr input, const Expressions& values, const Place& place);

class Calc final : public Relation {
 public:
  struct Spec {
    Expression condition;
    Expressions results;
    std::vector<std::string> names;
  };

  Calc(const RelationPtr& input, Spec spec, const Place& place);

  const Expression& condition() const { return spec_.condition; }
  const Expressions& results() const { return spec_.results; }
  const Spec& spec() const { return spec_; }
  /// An expression over its columns as one over its input's. Empty if that would compute again what is not deterministic, or grow large.
  std::optional<Expression> below(const Expression& expression) const;

  std::string identity() const override;
  std::vector<ColumnList> needs(const ColumnList& wanted) const override;
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  std::optional<Absorbed> absorb(const Expressions& conjuncts) const override;
  std::vector<InputFilter> filters_below(const Expression& conjunct) const override;
  RelationPtr as_upserts(const ColumnList& key) const override;
  Description describe() const override;
  RowStream build(GraphBuilder& builder) const override;

 private:
  /// Whether it must remember its results, since it could not compute them again for a row that is taken back.
  bool remembers() const;
  RowStream build_remembering(GraphBuilder& builder) const;

  Spec spec_;
};

}  // namespace weir::sql
