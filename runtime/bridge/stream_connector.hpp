// The connector 'stream', whose tables are the typed streams of a pipeline. To the planner they are ordinary sources and sinks, without
// operators. splice() then copies the planned graph into the pipeline's, and turns them into conversions.
#pragma once

#include <weir/bridge/conversions.hpp>
#include <weir/sql/job_planner.hpp>

namespace weir::bridge {

class StreamConnector final : public rows::TableConnector {
 public:
  /// `edge` lacks its receiver. `node` is the query's place in the pipeline. Both throw Failure if the name is taken.
  void add_input(const BridgedStream& stream, const GraphEdge& edge, const GraphNode& sender);
  void add_output(const BridgedStream& stream, NodeId node);

  /// `planned` is the graph of `job`, whose operators may have been wrapped. Throws Failure if a query does not fit its records.
  void splice(JobGraph planned, const sql::PlannedJob& job, JobGraph& pipeline) const;

  rows::SourceProperties reading(const rows::TableSpec& table) const override;
  GraphNode source(const rows::TableSpec& table, const rows::ReadPlan& plan) const override;
  rows::SinkProperties writing(const rows::TableSpec& /*table*/) const override { return {.takes = rows::RowChanges::Changes}; }
  GraphNode sink(const rows::TableSpec& table, const rows::WritePlan& plan) const override;
  rows::OptionRules options(const rows::TableSpec& /*table*/) const override { return rows::option_group("stream"); }

 private:
  struct Input {
    BridgedStream stream;
    GraphEdge edge;
    std::optional<std::uint32_t> parallelism;
  };
  struct Output {
    BridgedStream stream;
    NodeId node;
  };

  void require_free(const std::string& name) const;
  NodeId place(GraphNode node, JobGraph& pipeline) const;
  void check_event_times(const sql::PlannedJob& job) const;

  std::map<std::string, Input> inputs_;
  std::map<std::string, Output> outputs_;
};

}  // namespace weir::bridge
