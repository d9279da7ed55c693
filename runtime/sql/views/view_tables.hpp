// The two connectors of a query over views. One fetches pages of rows on demand, and the other collects the result.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/rows/view_requests.hpp>
#include <weir/sql/result_values.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::sql {

/// Returns the next page in the format of operators/rows/views/view_requests.hpp, or nullopt after the last one. An exception ends the query.
using NextPage = std::function<std::optional<std::string>()>;
using TextRow = std::vector<std::optional<std::string>>;

/// A table that a query may read. A value type.
struct QueriedView {
  std::string database = {};  // empty: the default one
  std::string name;
  rows::Fields fields = {};
  /// Called for each scan when the query runs. The pages have the scan's columns, and may omit rows that fail its tests.
  std::function<NextPage(const rows::ViewScan& scan)> pages = {};
  std::string refusal = {};       // if not empty, why it cannot be read
  std::string refusal_code = {};  // the name of its ErrorCode
  std::string catalog = {};       // empty: the default one
  std::uint64_t job = 0;          // 0 for a catalog view
  std::string notice = {};        // for those who read it by this name
};

struct ResultOptions {
  ValueFormat format = ValueFormat::Text;
  /// Takes each full page of the result. Without it, the size of the result is limited.
  std::function<void(const std::string& rows)> on_page = {};
};

/// The data that the connectors share with their query, which outlives them. Not thread-safe.
struct QueryTables {
  std::map<std::string, QueriedView> views;  // by the name that messages use
  rows::Fields result_fields;
  std::vector<const QueriedView*> read;  // the views that the query names
  ResultOptions options;
  std::string result;           // the rows that have not been passed on as a page
  std::size_t result_rows = 0;  // all so far
};

/// Applies a scan to a page of whole rows.
std::string scanned_page(std::string_view page, const rows::ViewScan& scan, const rows::Fields& fields);

/// Returns only the connectors 'view' and 'print' (for the result), so that a query can access nothing else.
rows::TableConnectors query_connectors(QueryTables& tables);

}  // namespace weir::sql
