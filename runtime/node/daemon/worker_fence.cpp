#include <weir/node/worker_fence.hpp>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <memory>
#include <thread>

#include <dlfcn.h>
#include <fcntl.h>
#include <sys/syscall.h>

#include <weir/base/parse_whole.hpp>
#include <weir/base/process_memory.hpp>
#include <weir/base/result.hpp>
#include <weir/node/shared_lease.hpp>

namespace weir {
namespace {

void check_fence_call(long result) {
  if (result < 0) throw Failure(std::string("cannot enforce the worker's lease: ") + std::strerror(errno));
}

/// Makes the system calls directly, because libraries that shift the wall clock also shift the times of all timers.
void kill_at_lease_deadline(std::unique_ptr<SharedLease> lease) {
  sigevent event{};
  event.sigev_notify = SIGEV_SIGNAL;
  event.sigev_signo = SIGKILL;
  int timer = 0;
  check_fence_call(::syscall(SYS_timer_create, CLOCK_BOOTTIME, &event, &timer));
  const auto arm = [timer](SharedLease::Deadline deadline) {
    itimerspec time{};
    if (deadline) time.it_value = {deadline->ms / 1000, deadline->ms % 1000 * 1'000'000};
    ::syscall(SYS_timer_settime, timer, TIMER_ABSTIME, &time, nullptr);
  };
  lease->enforce(arm);  // before any code of the job runs
  make_room_for_stacks(1);
  std::thread([lease = std::move(lease), arm] {
    for (;;) lease->await_change(lease->enforce(arm));
  }).detach();
}

}  // namespace

WorkerFence::WorkerFence() {
  const char* const descriptor = std::getenv(kLeaseVariable);
  if (descriptor == nullptr) return;
  kill_at_lease_deadline(std::make_unique<SharedLease>(Descriptor(parse_whole<int>(descriptor).value_or(-1))));
  std::array<int, 2> ends{};
  check_fence_call(::pipe2(ends.data(), O_CLOEXEC));
  pipe_ = {Descriptor(ends[0]), Descriptor(ends[1])};
  for (const int end : ends) {
    ::fcntl(end, F_SETSIG, SIGKILL);
    ::fcntl(end, F_SETOWN, -::getpid());
  }
  expect(WorkerExit::Abortive);
}

void WorkerFence::expect(WorkerExit exit) const {
  const bool aborts = exit == WorkerExit::Abortive;
  for (const Descriptor& end : pipe_) ::fcntl(end.get(), F_SETFL, aborts ? O_ASYNC : 0);
  static const auto discard = reinterpret_cast<void (*)(bool)>(::dlsym(RTLD_DEFAULT, "weir_discard_unsent_data"));
  if (discard != nullptr) discard(aborts);
}

}  // namespace weir
