// The relation for an inner join of three or more append-only inputs on one key. The optimiser makes it from adjacent regular joins, after
// columns have been pruned (join_order/join_merging.hpp).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/sql/relation.hpp>

namespace weir::sql {

class MultiwayJoin final : public Relation {
 public:
  struct Input {
    RelationPtr relation;
    Expressions key;  // over the relation's own columns; the values at the same position are equal in all inputs
    std::optional<Duration> time_to_live = {};
  };

  /// `rest` and `results` number the columns of all inputs consecutively.
  struct Spec {
    std::vector<Input> inputs;
    Expressions rest = {};  // the residual conjuncts
    ColumnList results = {};

    /// Returns the index of an input's first column, or the number of all columns for the index after the last input.
    std::uint32_t first_column(std::size_t input) const;
    std::size_t key_size() const { return inputs.front().key.size(); }
    /// Formats the expression with the origins of its columns.
    std::string text_of(const Expression& expression) const;
    /// Returns a text such as "a.x = b.x = c.x" for each position of the key.
    std::vector<std::string> key_texts() const;
    /// Reorders the key of each input, so that position i gets the value from position order[i].
    void permute_key(const ColumnList& order);
    /// Sorts the key by its texts, so that the state does not depend on the written order of the equalities.
    void sort_key();
  };

  /// The properties are those of the topmost join that it replaces.
  MultiwayJoin(Spec spec, Properties properties, const Location& location);

  const Spec& spec() const { return spec_; }

  std::string identity() const override;
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override;
  std::vector<ColumnList> needs(const ColumnList& wanted) const override;
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  Description describe() const override;
  RowStream build(GraphBuilder& builder) const override;

 private:
  Spec spec_;
};

}  // namespace weir::sql
