// The statements, streams and functions that a pipeline has given to its Sql, and after add_to() their plan.
#pragma once

#include <weir/bridge/stream_connector.hpp>
#include <weir/graph/job_script.hpp>
#include <weir/rows/native_function.hpp>
#include <weir/shell/script_comparison.hpp>

namespace weir::bridge {

class PipelineScript final : public JobScript {
 public:
  /// The semicolon gets its own line, since the statements may end in a comment.
  void append(const std::string& statements) { text_ += statements + "\n;\n"; }
  StreamConnector& streams() { return *streams_; }
  rows::NativeFunctions& functions() { return functions_; }

  void add_to(JobGraph& graph) override;
  std::string encoded() const override;
  PlanEffects effects_on(const std::string& earlier) const override;

 private:
  sql::Script script(const std::string& job) const;

  std::string text_;
  std::shared_ptr<StreamConnector> streams_ = std::make_shared<StreamConnector>();  // shared with the plan
  rows::NativeFunctions functions_;
  sql::PlannedScript planned_;
  std::optional<shell::CurrentScript> current_;  // empty if the script has no job
};

}  // namespace weir::bridge
