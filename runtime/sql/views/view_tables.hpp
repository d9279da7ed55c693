// The two connectors of a query over views: one asks for pages of rows as the plan reads on, and the other collects the result as text.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/tables/table_connector.hpp>

namespace weir::sql {

/// Each call gives a page, as operators/rows/views/view_rows.hpp has them, and nothing after the last. What it throws ends the query.
using NextPage = std::function<std::optional<std::string>()>;
using TextRow = std::vector<std::optional<std::string>>;

/// A table that a query may read. A value.
struct QueriedView {
  std::string database;  // empty: the default one
  std::string name;
  rows::Fields fields;
  /// Called for each scan, when the query runs. The pages may leave out rows that do not pass the filter.
  std::function<NextPage(const std::string& filter)> pages = {};
  std::string refusal = {};  // if not empty, why it cannot be read
  std::string catalog = {};  // empty: the default one
};

/// What the connectors share with their query, which outlives them. One thread.
struct QueryTables {
  std::map<std::string, QueriedView> views;  // by the name that messages use
  rows::Fields result_fields;
  std::vector<TextRow> result;
  std::size_t result_bytes = 0;
};

/// 'view', and 'print' for the result. There are no others, so a query can reach nothing else.
rows::TableConnectors query_connectors(QueryTables& tables);

}  // namespace weir::sql
