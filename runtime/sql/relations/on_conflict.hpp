// ON CONFLICT DO NOTHING and DO ERROR: the relation in front of a sink that leaves one row for each primary key. See key_conflicts.hpp.
#pragma once

#include <weir/sql/relation.hpp>

namespace weir::sql {

class OnConflict final : public Relation {
 public:
  struct Spec {
    std::string table;
    ColumnList key;
    bool fails = false;
    std::optional<Duration> time_to_live = {};
    bool upserts = false;
  };

  OnConflict(const RelationPtr& input, Spec spec, const Location& location);

  std::string identity() const override;
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override;
  std::vector<ColumnList> needs(const ColumnList& /*wanted*/) const override { return {first_columns(width())}; }
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  RelationPtr as_upserts(const ColumnList& key) const override;
  Description describe() const override;
  RowStream build(GraphBuilder& builder) const override;

 private:
  Spec spec_;
};

}  // namespace weir::sql
