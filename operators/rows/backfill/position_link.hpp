// Passes the positions of a live source's task to the task that replays the same splits. Both have the same index, and so run in the same
// process. At a barrier the live task publishes a cut, and the replay does not see later positions until it has passed that barrier too.
// Thread-safe.
#pragma once

#include <map>
#include <mutex>
#include <utility>

#include <weir/dataflow/source.hpp>

namespace weir::rows {

struct SplitTarget {
  SplitPosition position = {};
  ReadResult at_position = ReadResult::cannot_read();  // what the replay reports when it has arrived there
  std::uint64_t content = 0;                           // a hash of the first and last bytes of a file up to the position, or 0
  std::uint64_t stamp = 0;                             // see TaskSplits::stamp_of()
};
using SplitTargets = std::map<std::string, SplitTarget>;

class PositionLink {
 public:
  struct Cut {
    CheckpointId checkpoint = 0;  // 0 for the positions at which the source was opened
    SplitTargets all = {};
    std::string lost = {};  // a split that the live source has read and that is gone
  };
  struct News {
    std::optional<Cut> cut = {};
    SplitTargets changed = {};  // since the cut
    bool ended = false;         // no position will change any more
  };

  void publish(Cut cut) {
    update([&] {
      newest_cut_ = cut.checkpoint;
      news_.cut = std::move(cut);
      news_.changed.clear();
    });
  }
  void publish(const std::string& split, const SplitTarget& target) {
    update([&] { news_.changed[split] = target; });
  }
  void end() {
    update([&] { news_.ended = true; });
  }

  /// `passed` is the last barrier that the replay has emitted. `waker` is called once, when there is more.
  News take(CheckpointId passed, const Waker& waker) {
    const std::lock_guard lock(mutex_);
    if (!waker_) waker_ = waker;
    if (newest_cut_ > passed) return {std::exchange(news_.cut, std::nullopt)};
    return std::exchange(news_, {});
  }

 private:
  template <class Change>
  void update(const Change& change) {
    std::unique_lock lock(mutex_);
    change();
    const Waker waker = std::exchange(waker_, nullptr);
    lock.unlock();
    if (waker) waker();
  }

  std::mutex mutex_;
  News news_;
  CheckpointId newest_cut_ = 0;
  Waker waker_;
};

}  // namespace weir::rows
