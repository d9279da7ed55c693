// Divides the scan of a `jdbc` table into splits, for any database. Each split is one query.
#pragma once

#include <weir/dataflow/source.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

struct JdbcSplits {
  /// Returns a column of the script as the server's SQL names it.
  std::function<std::string(std::string_view column)> quote;
  /// Opens the query with this WHERE condition. The reader may borrow what the function holds.
  std::function<std::unique_ptr<AnySplitReader>(const std::string& condition, const SplitPosition& from, OperatorContext& context)> open;
  std::function<void()> check_input = {};  // as in FixedSplits
};

/// A source with one split, or one for each range of 'scan.partition.*'. Throws TableError.
GraphNode jdbc_scan_node(const TableSpec& table, const ReadPlan& plan, const JdbcSplits& splits);

}  // namespace weir::rows
