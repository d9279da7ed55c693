// What a CheckpointListener will acknowledge for each of its snapshots. Many snapshots may be taken before it hears of one, because uploads
// lag behind checkpoints and skip some. A value of bounded size.
#pragma once

#include <iterator>
#include <map>
#include <optional>
#include <utility>

#include <weir/dataflow/element.hpp>

namespace weir {

template <class Position>
class PendingSnapshots {
 public:
  void add(CheckpointId checkpoint, Position position) {
    if (positions_.size() == kMost) positions_.erase(std::prev(positions_.end()));
    positions_.insert_or_assign(checkpoint, std::move(position));
  }

  /// Removes the positions that the checkpoint covers, and returns the newest of them.
  std::optional<Position> take(CheckpointId checkpoint) {
    const auto end = positions_.upper_bound(checkpoint);
    if (end == positions_.begin()) return std::nullopt;
    std::optional<Position> newest = std::move(std::prev(end)->second);
    positions_.erase(positions_.begin(), end);
    return newest;
  }

 private:
  static constexpr std::size_t kMost = 64;  // omitting a position only delays its acknowledgement

  std::map<CheckpointId, Position> positions_;
};

}  // namespace weir
