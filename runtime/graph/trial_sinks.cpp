#include <weir/graph/trial_sinks.hpp>

#include <algorithm>

#include <weir/dataflow/kept_view.hpp>
#include <weir/graph/sink_committers.hpp>

namespace weir {
namespace {

constexpr std::string_view kTrialSinkSuffix = " (trial sink)";

bool is_trial_sink(const std::string& name) { return name.ends_with(kTrialSinkSuffix); }

}  // namespace

std::vector<std::string> rename_trial_sinks(JobGraph& graph) {
  std::vector<std::string> replaced;
  for (GraphNode& node : graph.nodes) {
    if (node.kind != GraphNode::Kind::Sink || node.name.starts_with(kViewPrefix)) continue;
    replaced.push_back(node.name);
    replaced.push_back(committer_name(node.name));
    node.name += kTrialSinkSuffix;
  }
  return replaced;
}

void refuse_state_of_trial(const std::string& stored_operator, const JobGraph& job) {
  if (!is_trial_sink(stored_operator) || std::ranges::any_of(job.nodes, is_trial_sink, &GraphNode::name)) return;
  throw PermanentFailure(
      "the checkpoint is from a trial run with --rows-to, whose rows have not reached the real sinks; start the job without it");
}

}  // namespace weir
