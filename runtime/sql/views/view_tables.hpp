// The two connectors of a query over views: one reads pages of rows from memory, and the other collects the result as text.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/tables/table_connector.hpp>

namespace weir::sql {

/// As operators/rows/views/view_rows.hpp has them.
using ViewPages = std::vector<std::string>;
using TextRow = std::vector<std::optional<std::string>>;

/// A table that a query may read. A value.
struct QueriedView {
  std::string database;  // empty: the default one
  std::string name;
  rows::Fields fields;
  /// Called at most once, when the query runs. What it throws ends the query.
  std::function<ViewPages()> pages = {};
  std::string refusal = {};  // if not empty, why it cannot be read
};

/// What the connectors share with their query, which outlives them. One thread.
struct QueryTables {
  std::map<std::string, QueriedView> views;  // by the name that messages use
  std::map<std::string, ViewPages> pages;    // of those that the plan reads
  rows::Fields result_fields;
  std::vector<TextRow> result;
  std::size_t result_bytes = 0;
};

/// 'view', and 'print' for the result. There are no others, so a query can reach nothing else.
rows::TableConnectors query_connectors(QueryTables& tables);

}  // namespace weir::sql
