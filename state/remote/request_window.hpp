// An object store is fast only with several requests in flight. This runs each on a thread, and passes the results in order to a callback
// on the caller's thread, which also gets their exceptions. The destructor waits for running requests and drops their results.
#pragma once

#include <deque>
#include <functional>
#include <future>

namespace weir {

inline constexpr std::size_t kParallelStoreRequests = 4;

template <class T>
class RequestWindow {
 public:
  explicit RequestWindow(std::function<void(T)> take) : take_(std::move(take)) {}

  /// Returns when there is room for another request.
  void start(std::function<T()> request) {
    running_.push_back(std::async(std::launch::async, std::move(request)));
    if (running_.size() == kParallelStoreRequests) take_oldest();
  }
  void finish() {
    while (!running_.empty()) take_oldest();
  }

 private:
  void take_oldest() {
    take_(running_.front().get());
    running_.pop_front();
  }

  std::function<void(T)> take_;
  std::deque<std::future<T>> running_;
};

}  // namespace weir
