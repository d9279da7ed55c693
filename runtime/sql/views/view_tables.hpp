// The two connectors of a query over views. One fetches pages of rows on demand, and the other collects the result as text.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/tables/table_connector.hpp>

namespace weir::sql {

/// Returns the next page in the format of operators/rows/views/view_rows.hpp, or nullopt after the last one. An exception ends the query.
using NextPage = std::function<std::optional<std::string>()>;
using TextRow = std::vector<std::optional<std::string>>;

/// A table that a query may read. A value type.
struct QueriedView {
  std::string database;  // empty: the default one
  std::string name;
  rows::Fields fields;
  /// Called for each scan when the query runs. The pages may omit rows that do not pass the filter.
  std::function<NextPage(const std::string& filter)> pages = {};
  std::string refusal = {};  // if not empty, why it cannot be read
  std::string catalog = {};  // empty: the default one
};

/// The data that the connectors share with their query, which outlives them. Not thread-safe.
struct QueryTables {
  std::map<std::string, QueriedView> views;  // by the name that messages use
  rows::Fields result_fields;
  std::vector<TextRow> result;
  std::size_t result_bytes = 0;
};

/// Returns only the connectors 'view' and 'print' (for the result), so that a query can access nothing else.
rows::TableConnectors query_connectors(QueryTables& tables);

}  // namespace weir::sql
