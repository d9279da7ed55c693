// A thread that sleeps during an operator's call is reported as blocked in user code. A connector can declare the real reason:
//
//   const WaitScope waiting(SleepCause::Disk);
//   ::fsync(descriptor);
//
// It costs two stores, and does nothing on a thread that runs no task.
#pragma once

#include <atomic>
#include <cstdint>

namespace weir {

enum class SleepCause : std::uint8_t { OwnCode, Disk, Server };

/// What a running task is doing. Its thread writes it, and a sampler reads it.
struct TaskActivity {
  std::atomic<std::uint32_t> node{0};  // of its chain
  std::atomic<SleepCause> cause{SleepCause::OwnCode};
};

/// Associates the current thread with a task for the lifetime of this object.
class ActivityScope {
 public:
  explicit ActivityScope(TaskActivity& activity);
  ~ActivityScope();
  ActivityScope(const ActivityScope&) = delete;
  ActivityScope& operator=(const ActivityScope&) = delete;

 private:
  TaskActivity* before_;
};

class WaitScope {
 public:
  explicit WaitScope(SleepCause cause);
  ~WaitScope();
  WaitScope(const WaitScope&) = delete;
  WaitScope& operator=(const WaitScope&) = delete;

 private:
  TaskActivity* activity_;
  SleepCause before_ = SleepCause::OwnCode;
};

}  // namespace weir
