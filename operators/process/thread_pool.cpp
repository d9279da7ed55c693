#include <weir/operators/thread_pool.hpp>

#include <string>
#include <system_error>
#include <utility>

#include <weir/base/result.hpp>

namespace weir {

// The constructor delegates, so that the destructor joins the running threads if another one cannot start.
ThreadPool::ThreadPool(std::size_t threads) : ThreadPool() {
  try {
    for (std::size_t i = 0; i < threads; ++i) threads_.emplace_back([this] { work(); });
  } catch (const std::system_error& error) {
    throw Failure("cannot start the threads for blocking calls; use fewer, or raise --worker-memory, which includes their stacks: " +
                  std::to_string(threads_.size()) + " of " + std::to_string(threads) + " started: " + error.what());
  }
}

ThreadPool::~ThreadPool() {
  std::deque<Job> dropped;  // destroyed outside the lock: a job's end may call back
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    dropped.swap(jobs_);
  }
  changed_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

void ThreadPool::run(Job job) {
  {
    const std::lock_guard lock(mutex_);
    jobs_.push_back(std::move(job));
  }
  changed_.notify_one();
}

void ThreadPool::work() {
  for (;;) {
    Job job;
    {
      std::unique_lock lock(mutex_);
      changed_.wait(lock, [this] { return stopping_ || !jobs_.empty(); });
      if (stopping_) return;
      job = std::move(jobs_.front());
      jobs_.pop_front();
    }
    job();
  }
}

}  // namespace weir
