// An option of jobs that upload their checkpoints.
#pragma once

#include <cstdint>

namespace weir {

/// When sinks publish the output that a checkpoint covers. Sources always wait for the upload before they acknowledge their input.
enum class PublishAfter : std::uint8_t { Checkpoint, Upload };

}  // namespace weir
