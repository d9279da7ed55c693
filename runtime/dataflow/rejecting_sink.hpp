// Marks a sink that emits its bad rows as a stream. Although it has an output, its task counts its input as written. Its finish() is also
// called when the job is restored after its end, because restored rows may still be rejected.
#pragma once

namespace weir {

/// A second base of such an operator. It emits on port 1 only.
class RejectingSinkOperator {
 public:
  virtual ~RejectingSinkOperator() = default;
};

}  // namespace weir
