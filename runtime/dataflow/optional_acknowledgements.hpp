// A job that uploads its checkpoints ends only after the last upload if it has a CheckpointListener (uploaded_checkpoints.hpp). A listener
// that acknowledges input only with some options also implements this interface, so that it can otherwise stop while the store is down.
#pragma once

namespace weir {

class OptionalAcknowledgements {
 public:
  virtual ~OptionalAcknowledgements() = default;
  /// While this is false, on_complete() is not called.
  virtual bool acknowledges_checkpoints() const = 0;
};

}  // namespace weir
