// Builds one page of a ViewScan. It uses a hash index, a sorted index or neither, and ends the page after a bounded amount of work, so that
// the task can go on with its records. A page has its rows in the order of their slots.
#pragma once

#include <optional>
#include <string>

#include <weir/rows/view_history.hpp>

namespace weir::rows {

/// One task's rows at a snapshot. It borrows all parts.
struct ScannedRows {
  const RowTable& table;
  const Fields& fields;
  const ViewHistory& history;
  ViewHistory::Snapshot snapshot;
  ViewIndexes& indexes;
  ProcessingTime now;
};

struct ScannedPage {
  std::string rows;
  std::optional<Slot> next;  // where the next page begins, unless this is the last
};

ScannedPage scan_view_page(const ScannedRows& rows, const ViewScan& scan, Slot first);

}  // namespace weir::rows
