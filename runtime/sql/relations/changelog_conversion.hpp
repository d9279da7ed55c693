// The relations that turn the changes of an updating table into append-only rows, and back.
#pragma once

#include <set>

#include <weir/rows/change_codes.hpp>
#include <weir/sql/graph_builder.hpp>

namespace weir::sql {

/// Returns one row for each change: the input's columns, and then the kind of the change. See rows::label_changes() for `key`.
RelationPtr to_changelog(const RelationPtr& input, std::optional<ColumnList> key, const Location& location);
/// Adds the operator of that relation.
RowStream add_change_labels(GraphBuilder& builder, const RowStream& changes, const std::optional<ColumnList>& key);

/// Reads append-only rows as changes. Its columns are those of its input, without the last, which has the operation codes.
class FromChangelog final : public Relation {
 public:
  struct Spec {
    rows::ChangeCodes codes;
    ColumnList upsert_key = {};  // not empty if the rows are upserts
    bool batch = false;
    std::optional<Duration> time_to_live = {};
  };

  FromChangelog(const RelationPtr& input, Spec spec, const Location& location);

  std::string identity() const override;
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override;
  std::vector<ColumnList> needs(const ColumnList& wanted) const override;
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  Description describe() const override;
  RowStream build(GraphBuilder& builder) const override;

 private:
  Spec spec_;
};

/// Returns the scans whose rows become changes in the order in which they are read.
std::set<const Relation*> scans_read_as_changes(const Relations& roots);

}  // namespace weir::sql
