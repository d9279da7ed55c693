// Converts the filters that the optimizer has pushed to a scan into the tests that a view's tasks evaluate.
#pragma once

#include <weir/rows/view_requests.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::sql {

/// The scan's columns are ascending. Its tests may pass more rows than the filters, which the plan applies again.
rows::ViewScan view_scan_of(const rows::ReadPlan& plan);

}  // namespace weir::sql
