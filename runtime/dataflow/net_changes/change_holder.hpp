// A sink that holds changes back passes them on before a consistent barrier. They may exceed the memory, so its task holds the barrier and
// lets the sink work in steps. Called on the task's thread.
#pragma once

#include <cstdint>

namespace weir {

/// A second base of such an operator. Its state may spill to disk whatever the job's state backend is.
class ChangeHolder {
 public:
  enum class Release : std::uint8_t {
    Done,
    More,
    Blocked,  // by the sink's backpressure; the task is woken when that ends
    Full,     // only a checkpoint makes room in the sink
  };

  virtual ~ChangeHolder() = default;

  /// The input so far has both halves of every update.
  virtual void on_consistent_barrier() = 0;
  virtual Release release_some() = 0;
  virtual bool holds_changes() const = 0;
};

}  // namespace weir
