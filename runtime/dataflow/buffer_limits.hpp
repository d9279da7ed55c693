// An operator that buffers rows, as a sink does until their checkpoint is complete, shares the memory of its process with all others.
#pragma once

#include <cstddef>

namespace weir {

/// Implemented by a task's contexts. In the task's thread.
class BufferLimits {
 public:
  virtual ~BufferLimits() = default;
  /// The most that the operator should buffer: `wanted_bytes`, or less where the process has a limit. It changes as others ask too.
  virtual std::size_t buffer_limit(std::size_t wanted_bytes) = 0;
  /// Whether a full buffer should take nothing at all for now.
  virtual bool lacks_memory() = 0;
};

}  // namespace weir
