// Runs a function on a dedicated thread, immediately and again after each pause. The destructor waits for the current call.
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>
#include <utility>

#include <weir/base/time.hpp>

namespace weir {

class RepeatingThread {
 public:
  /// `work` must not throw.
  RepeatingThread(Duration pause, std::function<void()> work) : pause_(pause), work_(std::move(work)), thread_([this] { loop(); }) {}
  ~RepeatingThread() {
    {
      const std::lock_guard lock(mutex_);
      stopped_ = true;
    }
    woken_.notify_all();
    thread_.join();
  }
  RepeatingThread(const RepeatingThread&) = delete;
  RepeatingThread& operator=(const RepeatingThread&) = delete;

 private:
  void loop() {
    for (;;) {
      work_();
      std::unique_lock lock(mutex_);
      if (woken_.wait_for(lock, pause_, [this] { return stopped_; })) return;
    }
  }

  Duration pause_;
  std::function<void()> work_;
  std::mutex mutex_;
  std::condition_variable woken_;
  bool stopped_ = false;
  std::thread thread_;
};

}  // namespace weir
