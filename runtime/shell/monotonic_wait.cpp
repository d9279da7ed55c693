// librdkafka times all its waits with C11's cnd_timedwait(), whose deadline is on the wall clock. After a step back, its heartbeats, retries
// and polls would sleep for as long as the step. So the binary exports a replacement that waits on the monotonic clock for the time that is
// left. It relies on glibc, in which the C11 types are those of POSIX threads.
#include <algorithm>
#include <cerrno>
#include <chrono>
#include <ctime>

#include <pthread.h>
#include <threads.h>

// Weak, because a build with ThreadSanitizer has its own.
// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): glibc's names are reserved
extern "C" [[gnu::weak, gnu::visibility("default")]] int cnd_timedwait(cnd_t* condition, mtx_t* mutex, const timespec* until) {
  using namespace std::chrono;
  constexpr seconds kCentury = years(100);  // keeps the nanoseconds in range
  timespec wall{};
  ::clock_gettime(CLOCK_REALTIME, &wall);
  const nanoseconds left = std::min(seconds(until->tv_sec - wall.tv_sec), kCentury) + nanoseconds(until->tv_nsec - wall.tv_nsec);
  const nanoseconds due = steady_clock::now().time_since_epoch() + std::max(left, nanoseconds(0));
  const timespec deadline{due / seconds(1), (due % seconds(1)).count()};
  const int error = ::pthread_cond_clockwait(reinterpret_cast<pthread_cond_t*>(condition), reinterpret_cast<pthread_mutex_t*>(mutex),
                                             CLOCK_MONOTONIC, &deadline);
  if (error == ETIMEDOUT) return thrd_timedout;
  return error == 0 ? thrd_success : thrd_error;
}
