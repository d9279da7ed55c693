// A source that is paused is not polled, and could not tell that from having nothing to do. One that must know implements this beside
// SourceOperator.
#pragma once

namespace weir {

class PauseListener {
 public:
  virtual ~PauseListener() = default;
  /// Called in place of poll() while the source is paused.
  virtual void on_paused() = 0;
};

}  // namespace weir
