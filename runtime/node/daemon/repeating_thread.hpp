// Runs a function on a dedicated thread, immediately and again after each pause. The destructor waits for the current call.
#pragma once

#include <functional>
#include <future>
#include <thread>
#include <utility>

#include <weir/base/time.hpp>

namespace weir {

class RepeatingThread {
 public:
  /// `work` must not throw.
  RepeatingThread(Duration pause, std::function<void()> work) : pause_(pause), work_(std::move(work)), thread_([this] { loop(); }) {}
  ~RepeatingThread() {
    stop_.set_value();
    thread_.join();
  }
  RepeatingThread(const RepeatingThread&) = delete;
  RepeatingThread& operator=(const RepeatingThread&) = delete;

 private:
  void loop() {
    do {
      work_();
    } while (stopped_.wait_for(pause_) == std::future_status::timeout);
  }

  Duration pause_;
  std::function<void()> work_;
  std::promise<void> stop_;
  std::future<void> stopped_ = stop_.get_future();
  std::thread thread_;
};

}  // namespace weir
