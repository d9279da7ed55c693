// A paused source is not polled. One that needs to know about the pause implements this interface in addition to SourceOperator
// or Source<T>.
#pragma once

namespace weir {

class PauseListener {
 public:
  virtual ~PauseListener() = default;
  /// Called in place of poll() while the source is paused.
  virtual void on_paused() = 0;
};

}  // namespace weir
