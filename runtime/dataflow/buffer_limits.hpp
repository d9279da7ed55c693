// Lets an operator that buffers rows, such as a sink that waits for a checkpoint, respect the memory limit of its process.
#pragma once

#include <cstddef>

namespace weir {

/// Implemented by a task's contexts. Call it on the task's thread.
class BufferLimits {
 public:
  virtual ~BufferLimits() = default;
  /// Returns the buffer size to use: `wanted_bytes`, or less under a memory limit. It changes as other operators claim buffers.
  virtual std::size_t buffer_limit(std::size_t wanted_bytes) = 0;
  /// True if a full buffer should accept no input at all for now.
  virtual bool lacks_memory() = 0;
};

}  // namespace weir
