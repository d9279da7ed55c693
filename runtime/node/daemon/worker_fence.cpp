#include <weir/node/worker_fence.hpp>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <memory>
#include <thread>

#include <dlfcn.h>
#include <sys/syscall.h>

#include <weir/base/parse_whole.hpp>
#include <weir/base/process_memory.hpp>
#include <weir/base/result.hpp>
#include <weir/node/shared_lease.hpp>

namespace weir {
namespace {

Descriptor inherited_descriptor(const char* variable) {
  const char* const number = std::getenv(variable);
  return Descriptor(number != nullptr ? parse_whole<int>(number).value_or(-1) : -1);
}

/// Makes the system calls directly, because libraries that shift the wall clock also shift the times of all timers.
void kill_at_lease_deadline(std::unique_ptr<SharedLease> lease) {
  sigevent event{};
  event.sigev_notify = SIGEV_SIGNAL;
  event.sigev_signo = SIGKILL;
  int timer = 0;
  if (::syscall(SYS_timer_create, CLOCK_BOOTTIME, &event, &timer) != 0)
    throw Failure(std::string("cannot enforce the worker's lease: ") + std::strerror(errno));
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

WorkerFence::WorkerFence()
    : children_{inherited_descriptor(GroupKillPipe::kReadVariable), inherited_descriptor(GroupKillPipe::kWriteVariable)} {
  if (Descriptor lease = inherited_descriptor(kLeaseVariable); lease.valid())
    kill_at_lease_deadline(std::make_unique<SharedLease>(std::move(lease)));
  expect(WorkerExit::Abortive);
}

void WorkerFence::expect(WorkerExit exit) const {
  const bool aborts = exit == WorkerExit::Abortive;
  aborts ? children_.arm() : children_.disarm();
  static const auto discard = reinterpret_cast<void (*)(bool)>(::dlsym(RTLD_DEFAULT, "weir_discard_unsent_data"));
  if (discard != nullptr) discard(aborts);
}

}  // namespace weir
