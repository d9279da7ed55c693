// Debian's RocksDB reads one block after the other, and a disk gives several times as much when it is asked for many at once. So the reads of a
// batch are shared among threads, which start when they are first needed. Any thread may call run().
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
  static constexpr std::size_t kThreads = 8;  // beside the caller's; each has a stack, which a limit on memory counts

  ReadPool() = default;
  ReadPool(const ReadPool&) = delete;
  ReadPool& operator=(const ReadPool&) = delete;
  ~ReadPool() {
    {
      const std::lock_guard lock(mutex_);
      is_stopped_ = true;
    }
    woken_.notify_all();
  }

  /// Calls work(part) for all parts below `parts`, and returns when they are done. It must not throw.
  void run(std::size_t parts, const std::function<void(std::size_t)>& work) {
    std::latch done(static_cast<std::ptrdiff_t>(parts) - 1);
    {
      const std::lock_guard lock(mutex_);
      while (threads_.size() < kThreads) threads_.emplace_back([this] { serve(); });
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
  void serve() {
    std::unique_lock lock(mutex_);
    for (;;) {
      woken_.wait(lock, [this] { return is_stopped_ || !waiting_.empty(); });
      if (is_stopped_) return;
      const std::function<void()> next = std::move(waiting_.front());
      waiting_.pop_front();
      lock.unlock();
      next();
      lock.lock();
    }
  }

  std::mutex mutex_;
  std::condition_variable woken_;
  std::deque<std::function<void()>> waiting_;
  bool is_stopped_ = false;
  std::vector<std::jthread> threads_;  // last, so that they end first
};

}  // namespace weir::rocks
