// Records can accumulate without causing backpressure: at a source's server, in the queue of an asynchronous operator, or in a sink's
// buffer. These rules report such a bottleneck. Pure.
#pragma once

#include <weir/coordination/finding.hpp>
#include <weir/coordination/job_picture.hpp>

namespace weir::diagnosis {

/// Skips operators that `findings` already reports as a bottleneck.
void find_backlogs(const JobPicture& picture, Findings& findings);

}  // namespace weir::diagnosis
