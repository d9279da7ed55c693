// Debian's RocksDB reads one block after the other, and a disk gives several times as much when it is asked for many at once. So the reads of a
// batch are shared among threads. Any thread may call run().
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <latch>
#include <mutex>
#include <thread>
#include <vector>

namespace weir::rocks {

class ReadPool {
 public:
  static constexpr std::size_t kThreads = 8;  // beside the caller's

  /// They start now, since near a limit on memory there would be no room for their stacks.
  ReadPool() {
    while (threads_.size() < kThreads) threads_.emplace_back([this](const std::stop_token& stop) { serve(stop); });
  }
  ReadPool(const ReadPool&) = delete;
  ReadPool& operator=(const ReadPool&) = delete;

  /// Calls work(part) for all parts below `parts`, and returns when they are done. It must not throw.
  void run(std::size_t parts, const std::function<void(std::size_t)>& work) {
    std::latch done(static_cast<std::ptrdiff_t>(parts) - 1);
    {
      const std::lock_guard lock(mutex_);
      for (std::size_t part = 1; part < parts; ++part) {
        waiting_.emplace_back([&, part] {
          work(part);
          done.count_down();
        });
      }
    }
    woken_.notify_all();
    work(0);
    done.wait();
  }

 private:
  void serve(const std::stop_token& stop) {
    std::unique_lock lock(mutex_);
    while (woken_.wait(lock, stop, [this] { return !waiting_.empty(); })) {
      const std::function<void()> next = std::move(waiting_.front());
      waiting_.pop_front();
      lock.unlock();
      next();
      lock.lock();
    }
  }

  std::mutex mutex_;
  std::condition_variable_any woken_;
  std::deque<std::function<void()>> waiting_;
  std::vector<std::jthread> threads_;  // last, so that they end first
};

}  // namespace weir::rocks
