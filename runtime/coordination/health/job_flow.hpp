// Converts a JobPicture to API records and to a history step. A sum is reported only if all of its tasks have metrics. Pure.
#pragma once

#include <vector>

#include <weir/coordination/job_history.hpp>
#include <weir/coordination/job_picture.hpp>

namespace weir::diagnosis {

struct JobFlow {
  api::JobRates rates = {};
  api::FlowInfo graph = {};
  std::vector<api::TaskFlow> tasks = {};
};

JobFlow flow_of(const JobPicture& picture);

/// Returns the lag of all sources. It is absent if no source can report lag, or if some have no metrics.
std::optional<api::LagInfo> lag_of(const JobPicture& picture);

/// Fills in a step's vertices and values.
void put_values(HistoryStep& step, const JobFlow& flow, const JobObservation& job);

/// The name of a kind of operator in the HTTP API.
inline std::string kind_name(GraphNode::Kind kind) {
  return kind == GraphNode::Kind::Source ? "source" : kind == GraphNode::Kind::Sink ? "sink" : "operator";
}

}  // namespace weir::diagnosis
