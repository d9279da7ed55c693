// Decides how a planned job continues a stopped Flink job. It asks the servers of the job's tables, and changes nothing there.
#pragma once

#include <weir/sql/flink_savepoint.hpp>
#include <weir/sql/takeover_methods.hpp>

namespace weir::sql {

struct TakeoverPlan {
  TakeoverRecord record;
  std::vector<std::string> report = {};  // a line for each sink, table, warning and accepted risk
};

struct TakeoverServers {
  const rows::TableConnectors& connectors;
  /// Returns a key column of a table without virtual columns, if its server may store a value of it in another form.
  std::function<std::optional<std::string>(const rows::TableSpec&)> converted_key_column;
};

/// The job must have been planned with superseding_slots(). Throws Failure with the reason if the takeover would not be exact.
TakeoverPlan plan_takeover(const ScriptVersion& job, const FlinkSavepoint& savepoint, const TakeoverServers& servers,
                           TakeoverConsents consents);

}  // namespace weir::sql
