// A view whose query has failed is suspended, so that the other views of its job can continue. Its query is replaced by an input that never
// has a row. Its sink keeps its state, whose name and partitioning depend on the former plan and are therefore recorded:
//
//   layout := (column ","?)* ";" the name of the state
#pragma once

#include <string>

#include <weir/graph/catalog_links.hpp>
#include <weir/sql/relation.hpp>

namespace weir::sql {

struct ViewLayout {
  ColumnList partitioned_by;
  std::string table;

  std::string text() const { return identity_of(partitioned_by) + ";" + table; }
};

/// Returns the text with which the job's health explains why the view's source waits.
std::string suspension_reason(const std::string& view, const std::string& failure);

/// Returns the input of a view that has a `failure`, a `layout` and columns. Throws SqlError.
RelationPtr suspended_rows(const CatalogObject& view, const Location& location);

/// Returns null unless the relation is such an input, or the sink above one.
const ViewLayout* suspended_layout(const Relation& relation);

}  // namespace weir::sql
