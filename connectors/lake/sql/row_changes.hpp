// The ChangeMerger for SQL's rows. A row that is both removed and added cancels out. The remaining retractions come first, except that one
// whose key is added again directly precedes the new row, which makes the two an update.
#pragma once

#include <weir/lake/row_decoder.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

/// `key` has indexes into the plan's columns, and may be empty. The plan must outlive the result.
std::unique_ptr<lake::ChangeMerger> row_change_merger(const ReadPlan& plan, ColumnList key, lake::ChangeMerger::Options options);

/// `signs` is empty if all rows are insertions.
lake::DecodedRows decoded_rows(std::vector<std::int64_t> positions, Vectors columns, std::vector<Sign> signs = {});

}  // namespace weir::rows
