// A left-deep chain of joins as a tree of its inputs, in which the key of each join comes from one earlier input, its parent. A value type
// that borrows the joins.
#pragma once

#include <weir/sql/join.hpp>

namespace weir::sql {

class StarShape {
 public:
  /// A letter for each join, which says how its right input is distributed. The text is stored in the plan record.
  using Distribution = std::string;
  static constexpr char kPartitioned = 'p';
  static constexpr char kBroadcast = 'b';

  /// Returns the relation if it is a join of a kind that a star join can compute, and otherwise null.
  static const Join* as_member(const Relation& relation);

  /// Adds the join whose left side is the previous one. Returns false, and changes nothing, if its key has no parent.
  bool add(const Join& join);
  std::size_t joins() const { return joins_.size(); }
  /// Identifies the joins in the plan record.
  std::string key() const;

  /// Returns the distribution under which the first input is partitioned by the key of this join. It is empty if that is not its key.
  Distribution partitioned_as(std::size_t join) const;
  /// Returns null if the joins cannot be distributed in this way.
  RelationPtr relation(const Distribution& distribution) const;

 private:
  struct Input {
    RelationPtr relation;
    std::uint32_t parent = 0;
    Expressions parent_key = {};
    Expressions key = {};
    bool is_outer = false;
  };
  struct Source {
    std::uint32_t input = 0;
    std::uint32_t column = 0;
  };

  bool may_compute_early(const Expression& value, std::uint32_t parent) const;
  static Distribution align_keys(std::vector<Input>& inputs, std::size_t join);

  std::vector<const Join*> joins_;
  std::vector<Input> inputs_;
  std::vector<Source> results_;  // of the last join
};

}  // namespace weir::sql
