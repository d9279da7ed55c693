// Data that a task's actor shares with the threads that measure the task, in addition to its metrics.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>

namespace weir {

/// Records which thread is running a task. That thread writes, and any thread may read.
class RunCell {
 public:
  void begin();
  void end() { current_.store(0, std::memory_order_release); }

  /// Returns an id that differs between runs, or 0 while the task is not running.
  std::uint64_t current() const { return current_.load(std::memory_order_acquire); }
  /// Returns the operating system's thread id.
  static int thread_of(std::uint64_t run) { return static_cast<int>(run >> 32); }

 private:
  std::atomic<std::uint64_t> current_{0};
  std::uint32_t runs_ = 0;
};

/// Asks a task to update the metrics that only its own thread can compute. Each reader triggers the update for the next read, so idle tasks
/// stay current, and a job that nobody monitors measures nothing. Thread-safe.
class MeasureBell {
 public:
  /// `ring` makes the task call answer() and measure.
  void connect(std::function<void()> ring);
  /// Does nothing if a request is pending or was made very recently.
  void ring(std::int64_t now_ns);
  void answer();

 private:
  std::mutex mutex_;
  std::function<void()> ring_;
  std::int64_t next_ns_ = 0;
  bool unanswered_ = false;
};

}  // namespace weir
