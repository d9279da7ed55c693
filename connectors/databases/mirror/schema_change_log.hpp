// Applies the policy to the schema changes that a sink's thread is about to publish, and passes reports about them to the sink's task, which
// sends them to the admin actor. Any thread.
#pragma once

#include <mutex>
#include <set>

#include <weir/connectors/mirror_policy.hpp>
#include <weir/connectors/source_schema.hpp>
#include <weir/dataflow/change_report.hpp>

namespace weir::databases {

class SchemaChangeLog {
 public:
  explicit SchemaChangeLog(SchemaChangePolicy policy) : policy_(std::move(policy)) {}

  SchemaChangeBehavior behavior() const { return policy_.behavior(); }
  /// If the behavior holds the change, reports that and returns the report.
  std::optional<std::string> reason_to_hold(const SchemaChange& change, SchemaChangeBehavior behavior);
  /// Throws that reason as a Failure, so that the whole sink waits and tries again.
  void admit(const SchemaChange& change, SchemaChangeBehavior behavior);
  /// Reports the changes of a committed transaction. Its new tables share one report, so that they do not flood the history.
  void published(const std::vector<SchemaChange>& changes, SchemaChangeBehavior behavior);
  /// Reports a new state of a table. The text begins with its name.
  void report_table(SchemaVersion table, const std::string& text);
  std::vector<ChangeReport> take_reports();

 private:
  const SchemaChangePolicy policy_;
  std::mutex mutex_;
  std::vector<ChangeReport> reports_;
  std::set<SchemaVersion> held_;  // that were reported
};

}  // namespace weir::databases
