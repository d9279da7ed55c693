// A window table function by itself: the input's rows, each once for each of its windows, with the window's three columns behind their
// own. A GROUP BY above it mostly takes its place (grouped.hpp).
#pragma once

#include <weir/sql/windowing.hpp>

namespace weir::sql {

class WindowTable final : public Relation {
 public:
  /// Only sessions have a partition.
  WindowTable(const RelationPtr& input, Windowing windowing, ColumnList partition, const Place& place);

  const Windowing& windowing() const { return windowing_; }
  const ColumnList& partition() const { return partition_; }
  bool has_sessions() const { return windowing_.shape.kind == WindowShape::Kind::Session; }

  std::string identity() const override;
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
