// A job that keeps up may still have tables that are held, or rows that differ from their source. These rules read the gauges of
// dataflow/drift_gauges.hpp. Pure.
#pragma once

#include <weir/coordination/finding.hpp>
#include <weir/coordination/job_picture.hpp>

namespace weir::diagnosis {

void find_drift(const JobPicture& picture, Findings& findings);

}  // namespace weir::diagnosis
