// How far all tasks of a job have published its checkpoints. If those are temporary, sources acknowledge their input only that far. A value.
#pragma once

#include <algorithm>
#include <vector>

#include <weir/actors/messages.hpp>

namespace weir {

class PublishedCheckpoints {
 public:
  void begin_attempt(std::size_t tasks) { tasks_.assign(tasks, by_all_); }

  /// Returns true if by_all() has advanced.
  bool add(const message::Completed& completed) {
    message::Published& task = tasks_.at(completed.task);
    task = {std::max(task.checkpoint, completed.checkpoint), std::max(task.flushed, completed.flushed)};
    const message::Published before = by_all_;
    by_all_.checkpoint = std::ranges::min(tasks_, {}, &message::Published::checkpoint).checkpoint;
    by_all_.flushed = std::ranges::min(tasks_, {}, &message::Published::flushed).flushed;
    return by_all_.checkpoint != before.checkpoint || by_all_.flushed != before.flushed;
  }

  const message::Published& by_all() const { return by_all_; }

 private:
  std::vector<message::Published> tasks_;
  message::Published by_all_;
};

}  // namespace weir
