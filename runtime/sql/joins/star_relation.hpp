// The relation for a chain of inner and left joins that runs as one operator. The optimiser makes it after columns have been pruned
// (join_order/star_merging.hpp), so it keeps all of its columns and needs all of its inputs'.
#pragma once

#include <weir/rows/star_join.hpp>
#include <weir/sql/relation.hpp>

namespace weir::sql {

class StarJoin final : public Relation {
 public:
  struct Spec {
    std::vector<rows::StarLink> links;  // by input
    ColumnList results;                 // numbers the columns of all inputs consecutively
    /// The results pass through a mini-batch by the key of the first input, whose columns must be among those that results may use.
    bool consolidates = false;
  };

  /// The properties are those of the topmost join that it replaces.
  StarJoin(Relations inputs, Spec spec, const Relation& replaced);

  const Spec& spec() const { return spec_; }

  std::string identity() const override;
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override;
  std::vector<ColumnList> needs(const ColumnList& wanted) const override;
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  Description describe() const override;
  RowStream build(GraphBuilder& builder) const override;

 private:
  std::string text_of_links() const;
  std::string table_name(std::uint32_t number) const;
  RowStream add_consolidation(GraphBuilder& builder, const RowStream& changes, const ColumnList& key) const;

  Spec spec_;
};

}  // namespace weir::sql
