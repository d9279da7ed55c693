// The interfaces through which a backfill keeps a second reader of a source at the positions of the first. They are called on the task's
// thread.
#pragma once

#include <weir/dataflow/checkpoint_listener.hpp>
#include <weir/dataflow/source.hpp>

namespace weir {

/// Observes and limits the reads of a source operator.
class SplitControl {
 public:
  virtual ~SplitControl() = default;

  /// If the split must not be read now, returns the result that takes the place of the read.
  virtual std::optional<ReadResult> withhold(const std::string& /*split*/, const SplitPosition& /*at*/) { return std::nullopt; }
  /// Returns how many records the next read may take, at least one.
  virtual std::size_t limit(const std::string& /*split*/, const SplitPosition& /*at*/, std::size_t wanted) { return wanted; }
  virtual void on_read(const std::string& split, const SplitPosition& reached, const ReadResult& result) = 0;
  virtual void on_rows(std::size_t /*emitted*/) {}
  /// False if the source must not commit its positions to its server.
  virtual bool commits() const { return true; }
};

/// Implemented by a source whose own state depends on its positions. Unlike a CheckpointListener, it is also called if it must not commit.
class PositionState {
 public:
  virtual ~PositionState() = default;

  /// Brings that state up to date, before it is frozen with these positions.
  virtual void store_with(const SplitPositions& positions) = 0;
};

/// Implemented by a source operator that reads on to a certain position before it emits a barrier.
class BarrierDelay {
 public:
  virtual ~BarrierDelay() = default;

  /// Asked again after every poll and timer. The delay must be bounded.
  virtual bool delays(CheckpointId checkpoint) = 0;
};

}  // namespace weir
