// Wakes a task when a socket that the task itself reads has data, so that it need not poll. The socket must outlive this object.
#pragma once

#include <array>
#include <cerrno>
#include <condition_variable>
#include <mutex>
#include <thread>

#include <poll.h>

#include <weir/connectors/tcp_socket.hpp>
#include <weir/dataflow/operator.hpp>

namespace weir {

class ReadableWatch {
 public:
  ReadableWatch(int descriptor, Waker waker) : thread_([this, descriptor, wake = std::move(waker)] { watch(descriptor, wake); }) {}
  ~ReadableWatch() {
    stop_.raise();
    wake_once();
    thread_.join();
  }
  ReadableWatch(const ReadableWatch&) = delete;
  ReadableWatch& operator=(const ReadableWatch&) = delete;

  /// Call it after a read has found nothing.
  void wake_once() {
    const std::lock_guard lock(mutex_);
    is_wanted_ = true;
    wanted_.notify_one();
  }

 private:
  void watch(int descriptor, const Waker& wake) {
    for (std::array<pollfd, 2> watched{{{descriptor, POLLIN, 0}, {stop_.descriptor(), POLLIN, 0}}}; watched.back().revents == 0; wake()) {
      std::unique_lock lock(mutex_);
      wanted_.wait(lock, [this] { return std::exchange(is_wanted_, false); });
      lock.unlock();
      while (::poll(watched.data(), watched.size(), -1) < 0 && errno == EINTR) {}
    }
  }

  StopSignal stop_;
  std::mutex mutex_;
  std::condition_variable wanted_;
  bool is_wanted_ = false;
  std::thread thread_;
};

}  // namespace weir
