// 'connector' = 'python': rows that a job in Python has brought along, results that its program collects, and its own sources and sinks.
// Only such jobs have it, and the planner finds the host of their functions here.
#pragma once

#include <weir/rows/python_channel.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::rows {

class PythonConnector final : public TableConnector {
 public:
  /// The program serves the tables; on a cluster both are one.
  PythonConnector(std::shared_ptr<PythonHost> functions, std::shared_ptr<PythonHost> program);

  const std::shared_ptr<PythonHost>& functions() const { return functions_; }

  OptionRules options(const TableSpec& table) const override;
  SourceProperties reading(const TableSpec& table) const override;
  void check_trial(const TableSpec& /*table*/) const override {}
  GraphNode source(const TableSpec& table, const ReadPlan& plan) const override;
  SinkProperties writing(const TableSpec& table) const override;
  GraphNode sink(const TableSpec& table, const WritePlan& plan) const override;

 private:
  std::shared_ptr<PythonHost> functions_;  // both are owned with the operators
  std::shared_ptr<PythonHost> program_;
};

}  // namespace weir::rows
