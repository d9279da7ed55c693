// A table with one row per primary key receives only the net change of each key (dataflow/net_changes.hpp). Its connector passes the node of
// its sink through keyed_sink().
#pragma once

#include <functional>
#include <string>

#include <weir/tables/table_connector.hpp>

namespace weir::rows {

struct KeyedTarget {
  bool publishes_at_once = false;  // between checkpoints
  /// Appends the index or topic of a row, if the same key can exist in several. Each task has a copy.
  std::function<void(std::string& key, const RowBatch& batch, std::size_t row)> append_location = {};
};

/// Returns the node unchanged if its input is append-only.
GraphNode keyed_sink(GraphNode node, const TableSpec& table, const WritePlan& plan, const KeyedTarget& target = {});

}  // namespace weir::rows
