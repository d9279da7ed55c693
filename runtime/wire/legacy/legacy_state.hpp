// A worker of Weir 0.21 refuses a checkpoint in which a keyed sink holds changes (dataflow/net_changes), and the job fails. These functions
// keep such a job on newer nodes during a rolling upgrade. Pure.
#pragma once

#include <cstdint>
#include <string_view>

#include <weir/graph/job_graph.hpp>
#include <weir/state/manifest.hpp>

namespace weir::wire::legacy {

/// For the leader: whether a node of this series can restore the checkpoint.
bool can_restore(std::string_view series, const Manifest& manifest);

/// For a running worker: an older leader does not make that check, so the worker must report that its code needs its own series.
bool must_pin_series(const JobGraph& graph, std::uint32_t leader_protocol);

}  // namespace weir::wire::legacy
