// A source may not block, and a connection does. A Feed is a thread that reads from the server, and a bounded queue from it to the task.
// The thread begins its work anew after each Failure, for as long as the server is away.
#pragma once

#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>

#include <weir/connectors/server_wait.hpp>

namespace weir::postgres {

template <class Item>
class Feed {
 public:
  /// `work` runs on the thread; when it returns, the feed has ended. Declare a feed behind all that its work uses.
  Feed(OperatorContext& context, std::function<void(Feed&)> work)
      : waker_(context.waker()), wait_(context), may_wait_(!is_first_start(context)), work_(std::move(work)), thread_([this] { run(); }) {}
  ~Feed() {
    stop_.raise();
    {
      const std::lock_guard lock(mutex_);
      stopping_ = true;
    }
    room_.notify_one();
    thread_.join();
  }
  Feed(const Feed&) = delete;
  Feed& operator=(const Feed&) = delete;

  // For the thread.
  const StopSignal& stop() const { return stop_; }
  /// The server works. From now on a failure is waited out.
  void reached() {
    may_wait_ = true;
    wait_.end();
  }
  /// Waits for room, and calls `meanwhile` each second until there is some.
  void push(Item item, std::size_t bytes, const std::function<void()>& meanwhile = {}) {
    std::unique_lock lock(mutex_);
    while (!room_.wait_for(lock, std::chrono::seconds(1), [&] { return stopping_ || bytes_ < kQueueBytes; })) {
      lock.unlock();
      if (meanwhile) meanwhile();
      lock.lock();
    }
    if (stopping_) throw Failure("the task ends");
    bytes_ += bytes + sizeof(Item);
    queued_.push_back(std::move(item));
    if (queued_.size() == 1) waker_();
  }

  // For the task.
  /// Valid until the next call. Null when there is none now; the task is woken when there is. Behind the last item it throws what has ended
  /// the work.
  const Item* next() {
    if (!taken_.empty()) taken_.pop_front();
    if (taken_.empty()) {
      const std::lock_guard lock(mutex_);
      if (queued_.empty() && failure_) std::rethrow_exception(failure_);
      ended_ = queued_.empty() && done_;
      if (queued_.empty()) return nullptr;
      taken_.swap(queued_);
      bytes_ = 0;
      room_.notify_one();
    }
    return &taken_.front();
  }
  /// Once next() was null: whether it will stay so.
  bool ended() const { return ended_; }

 private:
  static constexpr std::size_t kQueueBytes = 1 << 20;  // several batches

  void run() {
    const auto work = [this] { work_(*this); };
    std::exception_ptr failure = wait_.keep_trying(stop_, work, [this] { return may_wait_; });
    const std::lock_guard lock(mutex_);
    failure_ = std::move(failure);
    done_ = true;
    waker_();
  }

  std::deque<Item> taken_;
  bool ended_ = false;

  std::mutex mutex_;
  std::condition_variable room_;
  std::deque<Item> queued_;
  std::size_t bytes_ = 0;
  std::exception_ptr failure_;
  bool done_ = false;
  bool stopping_ = false;

  const Waker waker_;
  StopSignal stop_;
  ServerWait wait_;
  bool may_wait_;
  std::function<void(Feed&)> work_;
  std::thread thread_;
};

}  // namespace weir::postgres
