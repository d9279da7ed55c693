#include <weir/actors/preemption.hpp>

#include <algorithm>
#include <ctime>
#include <utility>

#include <sys/resource.h>

namespace weir {

std::int64_t take_thread_preemption_ns(std::int64_t now_ns) {
  constexpr std::int64_t kBetweenReadingsNs = 2'000'000;
  struct Reading {
    std::int64_t at_ns = 0;
    std::int64_t ran_ns = 0;
    std::int64_t sleeps = -1;
  };
  static thread_local Reading last;
  if (now_ns - last.at_ns < kBetweenReadingsNs) return 0;
  timespec ran{};
  rusage usage{};
  if (::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &ran) != 0 || ::getrusage(RUSAGE_THREAD, &usage) != 0) return 0;
  const Reading before = std::exchange(last, {now_ns, ran.tv_sec * 1'000'000'000 + ran.tv_nsec, usage.ru_nvcsw});
  return last.sleeps == before.sleeps ? std::max<std::int64_t>(0, (last.at_ns - before.at_ns) - (last.ran_ns - before.ran_ns)) : 0;
}

}  // namespace weir
