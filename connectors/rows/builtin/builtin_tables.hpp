// The connectors that every program has.
#pragma once

#include <algorithm>

#include <weir/tables/table_connector.hpp>

namespace weir::rows {

TableConnectorPtr filesystem_connector();
TableConnectorPtr datagen_connector();
TableConnectorPtr faker_connector();
TableConnectorPtr nexmark_connector();
TableConnectorPtr savepoint_connector();
TableConnectorPtr socket_connector();
TableConnectorPtr print_connector();
TableConnectorPtr blackhole_connector();

// In the generated tables, split s of S makes the rows with the numbers s, s + S, s + 2 S, …; a task has all its splits open.

/// The lower of two rates, where 0 is no limit.
inline double slower_rate(double a, double b) { return a == 0 || b == 0 ? a + b : std::min(a, b); }

}  // namespace weir::rows
