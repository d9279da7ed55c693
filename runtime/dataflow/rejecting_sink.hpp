// A sink whose bad rows are a stream of their own has an output, and its task must still treat it as a sink: what it gets counts as
// written. Its finish() is also called when the job is restored after its end, since restored rows may yet be refused.
#pragma once

namespace weir {

/// A second base of such an operator. It emits on port 1 only.
class RejectingSinkOperator {
 public:
  virtual ~RejectingSinkOperator() = default;
};

}  // namespace weir
