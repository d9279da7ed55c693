// A job that is restored from a savepoint or from an uploaded checkpoint may repeat changes that its sink has already published. A row that
// looks new can then exist in the target, so its deletion must not be omitted. The sink cannot tell where the repetition ends, but the
// earlier run cannot have worked for longer than the checkpoint's age. The window lasts a multiple of that age, in which pauses of the input
// do not count. A value.
#pragma once

#include <algorithm>
#include <utility>

#include <weir/base/time.hpp>

namespace weir {

class ReplayWindow {
 public:
  static constexpr int kSlowdown = 10;          // by which the restored job may be slower than the earlier run
  static constexpr Duration kLongestGap{1000};  // between two batches; the rest is a pause

  ReplayWindow() = default;
  ReplayWindow(Duration length, ProcessingTime now) : left_(length), last_input_(now) {}

  Duration left() const { return left_; }
  /// Returns whether the batch that arrives now may be a repetition.
  bool on_input(ProcessingTime now) {
    if (left_ <= Duration(0)) return false;
    left_ -= std::clamp(now - std::exchange(last_input_, now), Duration(0), kLongestGap);
    return true;
  }

 private:
  Duration left_{0};
  ProcessingTime last_input_;
};

}  // namespace weir
