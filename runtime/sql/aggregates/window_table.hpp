// A window table function (TUMBLE, HOP, CUMULATE, SESSION). It emits each input row once for each of its windows, followed by the three
// window columns. A GROUP BY directly above it normally replaces it (group_planner.hpp).
#pragma once

#include <weir/sql/windowing.hpp>

namespace weir::sql {

class WindowTable final : public Relation {
 public:
  /// `partition` is empty except for SESSION.
  WindowTable(const RelationPtr& input, Windowing windowing, ColumnList partition, const Location& location);

  const Windowing& windowing() const { return windowing_; }
  const ColumnList& partition() const { return partition_; }
  bool has_sessions() const { return windowing_.shape.kind == WindowShape::Kind::Session; }

  std::string identity() const override;
  RelationFingerprint fingerprint(const Fingerprinter& plan) const override;
  std::vector<ColumnList> needs(const ColumnList& wanted) const override;
  Rebuilt rebuilt(const ColumnList& wanted, const std::vector<Rebuilt>& inputs) const override;
  std::vector<InputFilter> filters_below(const Expression& conjunct) const override;
  Description describe() const override;
  RowStream build(GraphBuilder& builder) const override;

 private:
  RowStream build_sessions(GraphBuilder& builder) const;

  Windowing windowing_;
  ColumnList partition_;
};

}  // namespace weir::sql
